// Observes one instance of an endpoint or a step from outside, through the probes next to it.
#pragma once

#include "core/points/point.hpp"
#include "core/points/removals.hpp"

#include <deque>
#include <unordered_set>

namespace mqb::core {

// Drops and failures travel back through every earlier step, which must not count them. A removal that comes out of a step is its own
// if no later point has removed anything for that cause since the message entered. Otherwise it is inherited if:
//  - a later point has removed a message with that id, or has last failed with that reason;
//  - the step is just being given such a removal; or
//  - no id has ever matched, as in a step that splits or merges messages.
//
// Threads: the coroutine that runs the instance.
class point_watch {
public:
    explicit point_watch(point& subject) : point_(subject) {}

    [[nodiscard]] bool is_step() const noexcept { return point_.role == point_role::step; }

    // Returns `entered_at` for on_removals.
    std::uint64_t on_entered(const message_list& messages) noexcept;
    void on_left(const message_list& messages) noexcept;
    void on_sent(const send_call& completed, bool is_complete_delivery) noexcept;
    void on_removals(const message_list& entered, std::span<const removal> removals, std::uint64_t entered_at);
    void on_later_removals(const message_list& left, std::span<const removal> removals);

    bool is_relaying = false;  // the step is inside the call that brings it the latest of the later removals

private:
    [[nodiscard]] bool is_inherited_under_other_id(const removal& what, std::uint64_t entered_at) const noexcept;
    [[nodiscard]] bool take_later_removal(std::uint64_t key);

    point& point_;
    std::uint64_t clock_ = 0;                                 // counts the calls of on_later_removals
    std::array<std::uint64_t, removal_causes> removed_at_{};  // by a later point
    std::string later_failure_;
    // The keys of later removals. Most come back in order, and are never hashed.
    std::deque<std::uint64_t> in_order_;
    std::unordered_multiset<std::uint64_t> out_of_order_;
    bool keeps_ids_ = false;
    std::vector<removal> unmatched_;  // only valid in on_removals
};

}  // namespace mqb::core
