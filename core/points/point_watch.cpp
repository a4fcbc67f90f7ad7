#include "core/points/point_watch.hpp"

#include "core/text/quotations.hpp"

namespace mqb::core {

namespace {

// A retry or a split does not hand every removal back.
constexpr std::size_t max_later_removals = 16384;

std::uint64_t removal_key(const message& subject, removal_cause cause) noexcept {
    constexpr std::uint64_t multiplier = 0x9e3779b97f4a7c15;
    std::array<std::uint64_t, 2> halves{};
    std::memcpy(halves.data(), subject.id.data(), sizeof halves);
    const std::uint64_t mixed = (halves[0] ^ (halves[0] >> 32)) * multiplier;
    return (mixed ^ halves[1]) * multiplier + static_cast<std::uint64_t>(cause);
}

}  // namespace

std::uint64_t point_watch::on_entered(const message_list& messages) noexcept {
    point_.add({.received = messages.count});
    point_.report_each(point_event_kind::entered, messages);
    return clock_;
}

void point_watch::on_left(const message_list& messages) noexcept {
    point_.add({.received = is_step() ? 0 : messages.count, .passed = messages.count});
    point_.report_each(point_event_kind::left, messages);
}

void point_watch::on_sent(const send_call& completed, bool is_complete_delivery) noexcept {
    if (is_step()) return;
    if (is_complete_delivery) {
        point_.add({.passed = completed.messages.count});
        point_.report_each(point_event_kind::delivered, completed.messages);
        return;
    }
    const bool is_wanted = point_.wants(kinds_of(point_event_kind::delivered));
    point_counts counts;
    for (std::uint32_t i = 0; i < completed.messages.count; ++i) {
        if (!completed.outcomes[i].delivered()) continue;
        ++counts.passed;
        if (is_wanted) point_.report({point_, point_event_kind::delivered, completed.messages.copy(i)});
    }
    point_.add(counts);
}

void point_watch::on_removals(const message_list& entered, std::span<const removal> removals, std::uint64_t entered_at) {
    unmatched_.clear();
    for (const removal& one : removals) {
        const bool may_be_inherited = removed_at_[static_cast<std::size_t>(one.cause)] > entered_at;
        if (may_be_inherited && take_later_removal(removal_key(entered[one.index], one.cause)))
            keeps_ids_ = true;
        else
            unmatched_.push_back(one);
    }
    point_counts counts;
    for (const removal& one : unmatched_) {
        if (is_inherited_under_other_id(one, entered_at)) continue;
        const bool has_failed = one.cause == removal_cause::failed;
        ++(has_failed ? counts.failed : counts.dropped);
        const point_event_kind kind = has_failed ? point_event_kind::failed : point_event_kind::dropped;
        if (point_.wants(kinds_of(kind))) point_.report({point_, kind, entered.copy(one.index), one.reason});
    }
    point_.add(counts);
}

void point_watch::on_later_removals(const message_list& left, std::span<const removal> removals) {
    if (in_order_.size() + out_of_order_.size() > max_later_removals) {
        in_order_.clear();
        out_of_order_.clear();
    }
    ++clock_;
    for (const removal& one : removals) {
        removed_at_[static_cast<std::size_t>(one.cause)] = clock_;
        in_order_.push_back(removal_key(left[one.index], one.cause));
        if (one.cause == removal_cause::failed) later_failure_ = show_quotations(one.reason);
    }
}

bool point_watch::is_inherited_under_other_id(const removal& what, std::uint64_t entered_at) const noexcept {
    const std::uint64_t removed_at = removed_at_[static_cast<std::size_t>(what.cause)];
    if (removed_at <= entered_at) return false;
    if (!keeps_ids_ || (is_relaying && removed_at == clock_)) return true;
    if (what.cause != removal_cause::failed) return false;
    return later_failure_.empty() ? what.reason.empty() : show_quotations(what.reason).contains(later_failure_);
}

bool point_watch::take_later_removal(std::uint64_t key) {
    if (!in_order_.empty() && in_order_.front() == key) {
        in_order_.pop_front();
        return true;
    }
    out_of_order_.insert(in_order_.begin(), in_order_.end());
    in_order_.clear();
    return !out_of_order_.extract(key).empty();
}

}  // namespace mqb::core
