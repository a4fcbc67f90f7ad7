#include "payload/step_runner.hpp"

#include "payload/markers.hpp"

#include <algorithm>
#include <utility>

namespace mqb::payload {

step_runner::step_runner(const sdk::context& context, step_factory factory)
    : host_(context.host()), factory_(std::move(factory)),
      table_(factory_ ? context.table_of<mqb_stateless>("", MQB_STATELESS_ID) : nullptr),
      max_bytes_(std::max<std::uint64_t>(context.byte_budget() / 4, 64 << 10)) {
    if (factory_) primary_ = factory_({.warn = [host = host_](const std::string& text) { host.warning(text); }});
}

void step_runner::begin_batch(const mqb_list& messages) noexcept {
    messages_ = messages;
    window_.clear();
    window_begin_ = 0;
    window_end_ = 0;
}

step_result step_runner::take(std::uint32_t index) {
    if (table_ && has_accepted_ && index >= window_end_) compute_window(index);
    mqb_message message;
    mqb_message_copy(&messages_, index, &message);
    step_result result;
    const std::size_t offset = index - window_begin_;
    if (index >= window_begin_ && offset < window_.size() && window_[offset]) {
        result = std::move(*window_[offset]);
        window_[offset].reset();
    } else if (primary_) {
        primary_->apply(message, result);
    }
    if (index + 1 == messages_.count) decltype(window_)().swap(window_);  // an idle route keeps no slots
    has_accepted_ = has_accepted_ || !result.error;
    taken_payload_bytes_ += message.payload.size;
    taken_result_bytes_ += result.bytes();
    return result;
}

// It expects results to be a little larger than the last ones, and never smaller than their payloads.
std::uint32_t step_runner::end_of_window(std::uint32_t first) const noexcept {
    const std::uint64_t growth = 1 + (taken_result_bytes_ + taken_result_bytes_ / 4) / (taken_payload_bytes_ + 1);
    const std::uint64_t max_payload_bytes = max_bytes_ / growth;
    std::uint64_t payload_bytes = 0;
    std::uint32_t end = first;
    for (; end < messages_.count; ++end) {
        payload_bytes += mqb_message_at(&messages_, end)->payload.size;
        if (payload_bytes > max_payload_bytes) break;
    }
    return end;
}

void step_runner::compute_window(std::uint32_t first) {
    window_.clear();
    window_begin_ = first;
    window_end_ = end_of_window(first);
    taken_payload_bytes_ = 0;
    taken_result_bytes_ = 0;
    const std::uint32_t count = window_end_ - first;
    if (count < 2) return;
    window_bytes_ = 0;
    window_.resize(count);
    helpers_.resize(table_->max_workers(host_.raw()));
    const auto work = [](void* self, std::uint32_t worker, std::uint32_t begin, std::uint32_t end) {
        static_cast<step_runner*>(self)->compute_range(worker, begin, end);
    };
    (void)table_->run(host_.raw(), count, work, this);
}

void step_runner::compute_range(std::uint32_t worker, std::uint32_t begin, std::uint32_t end) noexcept {
    constexpr std::uint64_t max_uncounted_bytes = 16 << 10;  // so that workers rarely write to the same cache line
    const bool is_shared = end - begin != window_.size();
    std::uint64_t uncounted_bytes = 0;
    bool is_full = window_bytes_ >= max_bytes_;
    for (std::uint32_t offset = begin; offset < end && !is_full; ++offset) {
        mqb_message message;
        mqb_message_copy(&messages_, window_begin_ + offset, &message);
        if (!message.payload.data || is_marker(message)) continue;
        std::optional<step_result>& slot = window_[offset];
        try {
            if (is_shared)
                apply_helper(worker, message, slot);
            else
                primary_->apply(message, slot.emplace());
        } catch (...) {
            slot.reset();
            break;
        }
        if (slot) uncounted_bytes += slot->bytes();
        if (uncounted_bytes < max_uncounted_bytes) continue;
        window_bytes_ += std::exchange(uncounted_bytes, 0);
        is_full = window_bytes_ >= max_bytes_;
    }
    window_bytes_ += uncounted_bytes;
}

void step_runner::apply_helper(std::uint32_t worker, const mqb_message& message, std::optional<step_result>& slot) {
    constexpr std::uint64_t min_result_limit = 1 << 20;
    if (!helpers_[worker]) {
        auto created = std::make_unique<helper>();
        const auto warn = [target = created.get()](const std::string&) { target->has_warned = true; };
        created->step = factory_({warn, std::max(max_bytes_ / helpers_.size(), min_result_limit)});
        helpers_[worker] = std::move(created);
    }
    helper& own = *helpers_[worker];
    own.step->apply(message, slot.emplace());
    if (!own.has_warned) return;
    own.has_warned = false;
    slot.reset();
}

}  // namespace mqb::payload
