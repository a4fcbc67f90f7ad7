#include "http_pages/record_queue.hpp"

#include <algorithm>

namespace mqb::http_pages {

void record_queue::push(record added) {
    waiting_bytes_ += bytes_of(added);
    records_.push_back(std::move(added));
}

void record_queue::mark(const std::shared_ptr<const position>& place) {
    if (records_.empty()) {
        settled_ = *place;
        return;
    }
    records_.back().resume = place;
    records_.back().read = place->read;
}

sdk::status record_queue::give(sdk::receive_call& call) {
    auto batch = batches_.open();
    batch->extra = next_;
    for (; next_ - first_ < records_.size(); ++next_) {
        const record& entry = records_[next_ - first_];
        if (!batch->takes(call, entry.payload.size())) break;
        batch->add(entry.payload).metadata(entry.metadata.view());
        waiting_bytes_ -= bytes_of(entry);
    }
    if (!is_acknowledged_) settle_before(next_);
    return batch.give(call);
}

void record_queue::settle(const sdk::settle_call& call) {
    std::uint64_t end = first_;
    for (const sdk::settle_entry entry : call) end = std::max(end, batch_pool::of(call)->extra + entry.index() + 1);
    const bool was_requeued = end > next_;
    if (!was_requeued) settle_before(end);
}

void record_queue::settle_before(std::uint64_t end) {
    if (end == first_) return;
    const record& last = records_[end - first_ - 1];
    settled_ = *last.resume;
    settled_.read = last.read;
    for (; first_ < end; ++first_) records_.pop_front();
}

record_queue::range record_queue::release(void* batch) {
    const std::uint64_t begin = batch_pool::of(batch)->extra;
    const range released{begin, begin + batch_pool::of(batch)->size()};
    batch_pool::recycle(batch);
    return released;
}

void record_queue::requeue(range released) noexcept {
    if (released.end <= first_) return;
    while (next_ > std::max(released.begin, first_)) {
        --next_;
        waiting_bytes_ += bytes_of(records_[next_ - first_]);
    }
}

}  // namespace mqb::http_pages
