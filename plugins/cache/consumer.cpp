#include "consumer.hpp"

namespace mqb::cache {

using sdk::status;

consumer::consumer(const sdk::context& context, const config& settings)
    : input_middleware(context, "cache"), processor_(host(), context.store_child(settings.store.path), settings, [this] { wake(); }) {}

void consumer::on_batch(void* batch, const mqb_list& messages) {
    batch_.reset(batch, [this](void* finished) { free_inner(finished); });
    messages_ = messages;
    next_ = 0;
}

status consumer::advance(const sdk::receive_call& call) {
    for (int turn = 0; turn < max_reads_per_turn; ++turn) {
        if (is_cancelled()) cancel_read();
        if (is_reading()) return status::pending;
        if (const auto read_status = take_read_status(call)) return *read_status;
        if (!batch_) {
            if (is_cancelled()) return status::cancelled;
            start_read(call);
            continue;
        }
        if (processor_.is_idle()) processor_.begin(messages_, next_, call.max_messages());
        std::vector<item> items;
        const status result = processor_.run(items);
        if (is_cancelled()) processor_.cancel();
        if (result != status::done || deliver(call, std::move(items))) return result;
    }
    wake_at(0);
    return status::pending;
}

bool consumer::deliver(const sdk::receive_call& call, std::vector<item> items) {
    auto part = std::make_unique<slice>();
    part->inner_batch = batch_;
    next_ += static_cast<std::uint32_t>(items.size());
    if (next_ == messages_.count) batch_.reset();
    std::vector<stateful::settlement> removed;
    for (const item& current : items) {
        if (current.result == verdict::filter) removed.push_back({current.index, MQB_ACK, "filtered"});
        if (current.result == verdict::fail) removed.push_back({current.index, MQB_REJECT, current.error});
    }
    settle_messages(part->inner_batch.get(), removed);
    std::erase_if(items, [](const item& current) { return current.result != verdict::forward; });
    if (items.empty()) return false;
    part->items = std::move(items);
    part->messages.reserve(part->items.size());
    for (const item& current : part->items) part->messages.push_back(current.message());
    const mqb_list list = mqb_list_of(part->messages.data(), static_cast<std::uint32_t>(part->messages.size()), sizeof(mqb_message));
    call.give(list, part.release());
    return true;
}

status consumer::settle(sdk::settle_call& call) {
    const slice& part = *static_cast<slice*>(call.batch());
    std::vector<mqb_entry> entries(call.size());
    for (std::uint32_t i = 0; i < call.size(); ++i) {
        const item& current = part.items.at(call[i].index());
        entries[i] = *mqb_entry_at(&call.raw().entries, i);
        entries[i].index = current.index;
        if (entries[i].disposition == MQB_NACK) processor_.expect_retry(current);
    }
    settle_inner(part.inner_batch.get(), mqb_list_of(entries.data(), call.size(), sizeof(mqb_entry)), call.raw().outcomes);
    return status::done;
}

void consumer::free_batch(void* batch) { delete static_cast<slice*>(batch); }

// Without lanes, the route has ended. Messages of a revoked lane need no action, because they leave with the next slice.
void consumer::lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t /*deadline_ns*/) {
    if (!lanes.empty() || is_receiving()) return;
    processor_.abandon();
    batch_.reset();
}

}  // namespace mqb::cache
