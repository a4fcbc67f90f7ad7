// How far a mirror has followed one log.
#pragma once

#include "change_place.hpp"

#include <mqb/sdk/position_witness.hpp>

namespace mqb::sqlx {

// Invariant: (generation, end, messages) rises with each written message, so a target with a lower one has lost commits.
//
//   encoding := hex(generation:u64 messages:u64 newest-seconds:u64 origin:u128 end:u128 committed_set)
struct mirror_progress {
    // Nothing: the text is damaged.
    static std::optional<mirror_progress> decode(std::string_view text);
    [[nodiscard]] std::string encode() const;

    // A change that is not written may be a repeat, and never moves the position back.
    void add(change_place::extent change, bool is_written);
    // Without the names of the log.
    [[nodiscard]] sdk::commit_mark mark() const;
    [[nodiscard]] std::optional<sdk::mark_loss> loss_of(const sdk::commit_mark& mark) const;
    // The log has not gone back between this state and the mark.
    [[nodiscard]] bool leads_to(const sdk::commit_mark& mark) const;

    std::uint64_t generation = 0;  // counts the changes that lay behind their predecessor
    std::uint64_t messages = 0;    // that end at `end`; 0 if the target has no record of the log
    std::uint64_t newest_seconds = 0;
    sdk::log_position origin;  // below every change
    sdk::log_position end;     // of the last change
    sdk::committed_set passed;
};

}  // namespace mqb::sqlx
