#include "core/points/point.hpp"

namespace mqb::core {

void point::add(const point_counts& more) noexcept {
    if (more.received != 0) received_.fetch_add(more.received, std::memory_order_relaxed);
    if (more.passed != 0) passed_.fetch_add(more.passed, std::memory_order_relaxed);
    if (more.skipped != 0) skipped_.fetch_add(more.skipped, std::memory_order_relaxed);
    if (more.dropped != 0) dropped_.fetch_add(more.dropped, std::memory_order_relaxed);
    if (more.failed != 0) failed_.fetch_add(more.failed, std::memory_order_relaxed);
}

point_counts point::counts() const noexcept { return {received_, passed_, skipped_, dropped_, failed_}; }

void point::subscribe(std::size_t listener, point_event_kinds kinds) noexcept {
    const std::size_t shift = 8 * listener;
    const std::uint64_t changes = ((subscriptions_ >> shift) & 0xff) ^ kinds;
    if (changes != 0) subscriptions_ ^= changes << shift;
}

void point::report(const point_event& event) const noexcept {
    std::uint64_t remaining = subscriptions_.load(std::memory_order_relaxed);
    for (std::size_t listener = 0; remaining != 0; ++listener) {
        if ((remaining & kinds_of(event.kind)) != 0) listeners_[listener]->on_event(event);
        remaining >>= 8;
    }
}

void point::report_each(point_event_kind kind, const message_list& messages) const noexcept {
    for (std::uint32_t i = 0; i < messages.count && wants(kinds_of(kind)); ++i) report({*this, kind, messages.copy(i)});
}

void point::note_skipped(const message& subject) noexcept {
    add({.skipped = 1});
    report({*this, point_event_kind::skipped, subject});
}

void point::note_passed_failure(const message& subject, std::string_view reason) noexcept {
    add({.failed = 1});
    report({.where = *this, .kind = point_event_kind::failed, .subject = subject, .reason = reason, .continues = true});
}

}  // namespace mqb::core
