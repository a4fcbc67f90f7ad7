#include "core/points/point_boundary.hpp"

namespace mqb::core {

void point_boundary::on_received(const receive_call& completed) {
    const std::uint64_t entered_at = on_messages(completed.messages);
    if (later || (earlier && earlier->is_step())) batches_[completed.batch] = {completed.messages, entered_at};
}

void point_boundary::begin_settle(const settle_call& request) {
    if (batches_.empty()) return;
    const auto found = batches_.find(request.batch);
    if (found == batches_.end()) return;
    find_removals(request, found->second.messages.count, removals_);
    report_removals(found->second);
    if (earlier) earlier->is_relaying = !removals_.empty();
}

void point_boundary::on_sent(const send_call& completed, std::uint64_t entered_at) {
    if (!earlier && !later) return;
    const bool is_complete_delivery = is_all_delivered(completed);
    if (later) later->on_sent(completed, is_complete_delivery);
    if (is_complete_delivery) return;
    find_removals(completed, removals_);
    report_removals({completed.messages, entered_at});
}

void point_boundary::report_removals(const open_batch& batch) {
    if (removals_.empty()) return;
    if (later) later->on_removals(batch.messages, removals_, batch.entered_at);
    if (earlier && earlier->is_step()) earlier->on_later_removals(batch.messages, removals_);
}

}  // namespace mqb::core
