#include "core/waiting/stored_shelf.hpp"

#include "core/ledger/branch_receipts.hpp"

#include <list>

namespace mqb::core {

namespace {

// The messages of one call to take_due.
struct claimed_batch {
    struct queue {
        std::uint32_t first = 0;
        std::uint32_t count = 0;
        std::uint32_t open = 0;
        bool is_blocked = false;  // one of its messages stays in the store
    };

    std::vector<waiting_message> stored;
    std::vector<message> messages;
    std::vector<waiting_change> changes;
    std::vector<std::uint32_t> queue_of;  // by message
    std::vector<queue> queues;
};

struct claimed_place {
    claimed_batch* batch;
    std::uint32_t index;

    [[nodiscard]] claimed_batch::queue& queue() const { return batch->queues[batch->queue_of[index]]; }
};

// `place` is in a batch that the ledger has presented.
claimed_place claim_at(const batch_place& place) {
    const presentation& presented = *static_cast<const presentation*>(place.batch);
    const entry_place entry = presented.whole != nullptr ? entry_place{presented.whole, place.index} : presented.places[place.index];
    return {static_cast<claimed_batch*>(entry.batch->leaf), entry.index};
}

}  // namespace

// The claimed messages as a consumer. The changes of a queue go to the store when all its messages are settled, or its batch is freed.
class stored_shelf::claims final : public consumer {
public:
    claims(route_context& context, store_client& client) : context_(context), client_(client) {}

    status connect(call& /*request*/) override { return status::ok; }
    void cancel(call& /*request*/) override {}
    status close(call& /*request*/) override { return status::ok; }
    void listen(event_sink* /*sink*/) override {}

    status receive(receive_call& request) override {
        std::vector<waiting_message> stored = client_.take_claimed();
        if (stored.empty()) return status::ok;
        claimed_batch& batch = batches_.emplace_back();
        batch.stored = std::move(stored);
        for (const waiting_message& due : batch.stored) append(batch, due);
        request.messages = message_list{std::span<const message>{batch.messages}};
        request.batch = &batch;
        return status::ok;
    }

    status settle(settle_call& request) override {
        for (std::uint32_t position = 0; position < request.entries.count; ++position) {
            const settle_entry& entry = request.entries[position];
            const claimed_place place{static_cast<claimed_batch*>(request.batch), entry.index};
            if (fate_of(entry) != fate::postponed) place.batch->changes[place.index].what = waiting_change::kind::remove;
            if (--place.queue().open == 0) finish(*place.batch, place.queue());
            request.outcomes[position].set(settle_result::ok);
        }
        return status::ok;
    }

    void free_batch(void* freed) override {
        auto& batch = *static_cast<claimed_batch*>(freed);
        for (const claimed_batch::queue& queue : batch.queues)
            if (queue.open != 0) finish(batch, queue);
        batches_.remove_if([freed](const claimed_batch& one) { return &one == freed; });
    }

private:
    void append(claimed_batch& batch, const waiting_message& due) const {
        const auto index = static_cast<std::uint32_t>(batch.messages.size());
        if (index == 0 || !due.key || due.key != batch.changes.back().key) batch.queues.push_back({.first = index});
        claimed_batch::queue& queue = batch.queues.back();
        queue.open = ++queue.count;
        batch.queue_of.push_back(static_cast<std::uint32_t>(batch.queues.size() - 1));
        batch.changes.push_back({.id = due.id, .key = due.key});
        message& subject = batch.messages.emplace_back(due.content.get());
        subject.lane = batch.messages[queue.first].lane;
        subject.delivery_count = context_.notes->restore(subject.id, due.resume, due.due_at == 0 ? UINT64_MAX : due.due_at);
        if (context_.links.receipts) context_.links.receipts->restore(subject.id, due.note.receipts);
    }

    void finish(claimed_batch& batch, const claimed_batch::queue& queue) {
        client_.finish(std::span{batch.changes}.subspan(queue.first, queue.count));
    }

    route_context& context_;
    store_client& client_;
    std::list<claimed_batch> batches_;
};

stored_shelf::stored_shelf(route_context& context, std::unique_ptr<waiting_store> store, held_batches& source, failure_policy policy)
    : context_(context), client_(context, std::move(store), source) {
    auto leaf = std::make_unique<claims>(context, client_);
    const promises promised{.flags = promises::acknowledges, .dispositions = bit(disposition::ack)};
    book_ = std::make_unique<ledger>(std::move(leaf), promised, context.counters_of_stored, context.box, *context.clock);
    policy.counts_source_deliveries = true;
    policy.discards_unstored = false;
    policy.stop_after = 0;  // this ledger never sees the good messages between those that die
    policy.is_past_input_steps = !context.definition.input.middlewares.empty();
    policy.watcher = context.observer != nullptr ? context.observer->watcher_of_stored() : nullptr;
    book_->set_policy(std::move(policy));
}

void stored_shelf::note_lanes(const message_list& received) {
    constexpr std::size_t max_remembered = 1U << 16U;
    if (!context_.definition.order_by || (!known_lanes_.empty() && !client_.is_shared())) return;
    if (known_lanes_.size() > max_remembered) known_lanes_.clear();
    for (std::uint32_t index = 0; index < received.count; ++index) {
        const bool continues_run = index != 0 && received[index].lane == received[index - 1].lane;
        if (!continues_run && known_lanes_.insert(received[index].lane).second) client_.load_keys();
    }
}

bool stored_shelf::blocks(const batch_place& place, const message& /*subject*/, std::uint64_t key) const {
    return owns(place.batch) ? claim_at(place).queue().is_blocked : client_.has_key(key);
}

std::uint64_t stored_shelf::first_failed_at(const batch_place& place) const {
    const claimed_place claim = claim_at(place);
    const failure_note& note = claim.batch->stored[claim.index].note;
    return note.attempts != 0 ? note.first_at : 0;
}

void stored_shelf::put(const batch_place& place, const message& subject, waiting_message waiting) {
    waiting.note.is_past_input_steps = !context_.definition.input.middlewares.empty();
    if (context_.links.receipts) waiting.note.receipts = context_.links.receipts->saved(subject.id);
    if (!owns(place.batch)) {
        waiting.content = owned_message{subject};
        return client_.add(place, std::move(waiting));
    }
    const claimed_place claim = claim_at(place);
    claim.queue().is_blocked = true;
    const waiting_message& before = claim.batch->stored[claim.index];
    waiting_change& change = claim.batch->changes[claim.index];
    if (waiting.note.attempts != 0 || waiting.note.receipts != before.note.receipts || waiting.resume != before.resume) {
        change.what = waiting_change::kind::reschedule;
        change.due_at = waiting.due_at;
        change.note = std::move(waiting.note);
        change.resume = std::move(waiting.resume);
    }
    constexpr std::string_view reason = "postponed";
    const settle_entry entry{.index = place.index, .reason = {reason.data(), reason.size()}};
    outcome answer;
    settle_call request;
    request.batch = place.batch;
    request.entries = list<const settle_entry>{std::span{&entry, 1}};
    request.outcomes = list<outcome>{std::span{&answer, 1}};
    settle(request);
}

// A receive completes at once while the ledger has room.
std::optional<due_batch> stored_shelf::take_due() {
    const route_definition& route = context_.definition;
    const bool is_full = book_->bytes() > route.max_in_flight_bytes / 4;
    if (!book_->has_room() || (is_full && !book_->has_due())) return std::nullopt;
    receive_call request;
    request.max_messages = route.batch_size;
    request.max_bytes = route.batch_bytes;
    if (book_->receive(request) != status::ok || request.batch == nullptr) return std::nullopt;
    lent_.insert(request.batch);
    return due_batch{request.batch, request.messages};
}

void stored_shelf::free_batch(void* batch) {
    lent_.erase(batch);
    book_->free_batch(batch);
}

}  // namespace mqb::core
