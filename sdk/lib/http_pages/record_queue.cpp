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
    for (; next_ - first_ < records_.size(); ++next_) {
        const record& entry = records_[next_ - first_];
        if (!batch->takes(call, entry.payload.size())) break;
        batch->add(entry.payload).metadata(entry.metadata.view()).lane(generation_);
        waiting_bytes_ -= bytes_of(entry);
    }
    batch->extra = {next_ - batch->size(), next_, generation_};
    if (!is_acknowledged_) settle_before(next_);
    return batch.give(call);
}

bool record_queue::settle(const sdk::settle_call& call) {
    const range& given = batch_pool::of(call)->extra;
    if (given.generation != generation_) return false;
    std::uint64_t end = first_;
    for (const sdk::settle_entry entry : call) end = std::max(end, given.begin + entry.index() + 1);
    settle_before(end);
    return true;
}

void record_queue::settle_before(std::uint64_t end) {
    if (end == first_) return;
    const record& last = records_[end - first_ - 1];
    settled_ = *last.resume;
    settled_.read = last.read;
    for (; first_ < end; ++first_) records_.pop_front();
}

record_queue::range record_queue::release(void* batch) {
    const range released = batch_pool::of(batch)->extra;
    batch_pool::recycle(batch);
    return released;
}

void record_queue::requeue(range released) noexcept {
    if (released.end <= first_ || released.generation != generation_) return;
    ++generation_;
    while (next_ > first_) {
        --next_;
        waiting_bytes_ += bytes_of(records_[next_ - first_]);
    }
}

}  // namespace mqb::http_pages
