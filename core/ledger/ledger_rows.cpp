// ledger_rows: counts the dead letters that follow one another in the source, for stop_after.
//
// A delivered message breaks a row, and so does one that may still be delivered. Others, such as filtered ones, neither count nor break
// it. A row is measured whenever one of its messages dies, so a route without failures only keeps the ends of its released batches.
#include "core/ledger/ledger.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace mqb::core {

namespace {

dead_row_ends row_ends_of_entry(const ledger_batch& batch, std::uint32_t index) noexcept {
    const bool has_failed = !batch.redeliveries.empty() && batch.redeliveries[index];
    if (has_failed && batch.redeliveries[index]->counts_as_dead) return {.leading = 1, .trailing = 1};
    const entry_state state = batch.states[index];
    if (state == entry_state::burying) return {};
    if (is_undecided(state) || state == entry_state::replying) return {.is_broken = true};
    return {.is_broken = batch.fates[index] == fate::delivered || batch.fates[index] == fate::replied};
}

// Of the entries from `first` to before `end`. Those between the outermost breaks are not looked at.
dead_row_ends row_ends_of(const ledger_batch& batch, std::uint32_t first, std::uint32_t end) noexcept {
    dead_row_ends ends;
    while (first < end && !ends.is_broken) ends.append(row_ends_of_entry(batch, first++));
    while (first < end) {
        const dead_row_ends last = row_ends_of_entry(batch, --end);
        if (last.is_broken) break;
        ends.trailing += last.trailing;
    }
    return ends;
}

// With the released batches behind it.
dead_row_ends row_ends_from(const ledger_batch& batch, std::uint32_t first) noexcept {
    dead_row_ends ends = row_ends_of(batch, first, batch.messages.count);
    ends.append(batch.released_behind);
    return ends;
}

bool follows_directly(const entry_place& before, const entry_place& place) noexcept {
    return before.batch == place.batch && before.index + 1 == place.index;
}

}  // namespace

void ledger::measure_dead_rows(std::span<const entry_place> dying) {
    if (policy_.stop_after == 0) return;
    entry_place previous;
    for (const entry_place& place : dying) {
        if (follows_directly(std::exchange(previous, place), place)) continue;  // the same row
        const auto own = std::ranges::lower_bound(batches_, place.batch->sequence, {}, [](const auto& batch) { return batch->sequence; });
        dead_row_ends before = row_ends_of(*place.batch, 0, place.index);
        for (auto earlier = own; !before.is_broken && earlier != batches_.begin();) {
            const dead_row_ends later = std::exchange(before, row_ends_from(**--earlier, 0));
            before.append(later);
        }
        if (!before.is_broken) before.trailing += released_rows_.trailing;
        dead_row_ends behind = row_ends_from(*place.batch, place.index);
        for (auto next = std::next(own); !behind.is_broken && next != batches_.end(); ++next) behind.append(row_ends_from(**next, 0));
        longest_dead_row_ = std::max(longest_dead_row_, before.trailing + behind.leading);
    }
}

// `released` is a position in `batches_`.
void ledger::keep_dead_row_ends(std::size_t released) {
    if (policy_.stop_after == 0) return;
    dead_row_ends& before = released == 0 ? released_rows_ : batches_[released - 1]->released_behind;
    before.append(row_ends_from(*batches_[released], 0));
}

void ledger::forget_dead_rows() {
    longest_dead_row_ = 0;
    released_rows_ = {};
    for (const auto& batch : batches_) {
        batch->released_behind.leading = batch->released_behind.trailing = 0;
        for (const auto& failed : batch->redeliveries)
            if (failed) failed->counts_as_dead = false;
    }
}

}  // namespace mqb::core
