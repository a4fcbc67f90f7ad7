#include "written_positions.hpp"

#include <mqb/sdk/broker/values.hpp>

#include <algorithm>
#include <iterator>

namespace mqb::files {

std::optional<written_range> written_range::parse(std::string_view name, std::int64_t modified_ms) {
    constexpr std::int64_t time_resolution_ms = 1000;  // of S3 and of some file systems
    if (name.size() < range_text_size || name[position_digits] != '-') return std::nullopt;
    const auto first = sdk::broker::number_in<std::uint64_t>(name.substr(0, position_digits));
    const auto last = sdk::broker::number_in<std::uint64_t>(name.substr(position_digits + 1, position_digits));
    if (!first || !last || *first > *last) return std::nullopt;
    return written_range{*first, *last, std::max<std::int64_t>(modified_ms, 0) + time_resolution_ms};
}

std::string padded_position(std::uint64_t position) {
    const std::string digits = std::to_string(position);
    return std::string(position_digits - digits.size(), '0') + digits;
}

std::string range_text(std::uint64_t first, std::uint64_t last) { return padded_position(first) + '-' + padded_position(last); }

void written_positions::add(const written_range& range) {
    split_before(range.first);
    if (range.last != UINT64_MAX) split_before(range.last + 1);
    // Each existing span now lies wholly inside or outside the range.
    for (std::uint64_t position = range.first;;) {
        auto span = spans_.lower_bound(position);
        if (span == spans_.end() || span->first > position) {
            const std::uint64_t last = span == spans_.end() ? range.last : std::min(range.last, span->first - 1);
            span = spans_.emplace_hint(span, position, written_range{position, last, range.newest_ms});
        }
        span->second.newest_ms = std::max(span->second.newest_ms, range.newest_ms);
        if (span->second.last == range.last) break;
        position = span->second.last + 1;
    }
    if (spans_.size() > max_spans_) coarsen();
}

bool written_positions::holds(std::uint64_t position, std::int64_t created_ms) const {
    const written_range* const span = find(position);
    return span != nullptr && span->holds(position, created_ms);
}

bool written_positions::is_reused(std::uint64_t position, std::int64_t created_ms) const {
    const written_range* const span = find(position);
    return span != nullptr && !span->holds(position, created_ms);
}

const written_range* written_positions::find(std::uint64_t position) const {
    const auto after = spans_.upper_bound(position);
    if (after == spans_.begin()) return nullptr;
    const written_range& span = std::prev(after)->second;
    return position <= span.last ? &span : nullptr;
}

void written_positions::split_before(std::uint64_t position) {
    const written_range* const span = find(position);
    if (span == nullptr || span->first == position) return;
    spans_.emplace(position, written_range{position, span->last, span->newest_ms});
    spans_.at(span->first).last = position - 1;
}

// Gaps cannot be merged. The limit then grows, so that this stays rare.
void written_positions::coarsen() {
    constexpr std::int64_t first_period_ms = 1000;
    constexpr std::int64_t last_period_ms = first_period_ms << 24U;  // half a year
    constexpr std::int64_t growth = 4;
    for (std::int64_t period = first_period_ms; period <= last_period_ms && spans_.size() > exact_spans / 2; period *= growth)
        merge_within(period);
    max_spans_ = std::max(exact_spans, 2 * spans_.size());
}

void written_positions::merge_within(std::int64_t period_ms) {
    for (auto span = spans_.begin(); span != spans_.end(); ++span) {
        while (span != spans_.begin()) {
            written_range& lower = std::prev(span)->second;
            const written_range& upper = span->second;
            const bool is_same_period = lower.newest_ms / period_ms == upper.newest_ms / period_ms;
            if (lower.last + 1 != upper.first || lower.newest_ms > upper.newest_ms || !is_same_period) break;
            lower.last = upper.last;
            lower.newest_ms = upper.newest_ms;
            span = std::prev(spans_.erase(span));
        }
    }
}

}  // namespace mqb::files
