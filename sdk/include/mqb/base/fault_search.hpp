// The rule that tells a failing message from an outage. docs/operate/dead-letters.md states it for users.
#pragma once

#include <cstdint>
#include <utility>

namespace mqb::base {

// The search for one message, the suspect, whose failure could be an outage. An error that names its message needs no search.
// The caller makes each trial with a single message, reports its result, and gets the next action. If the suspect succeeds, the search
// is over and is discarded. Otherwise it can be kept for the suspect's next failure.
//
// Invariants:
//   - The suspect is blamed only if it has failed twice, another message (the witness) has then succeeded, and it has failed again.
//     The second failure rules out a server that fails every other request, and the third an outage that has just ended.
//   - A blamed suspect needs no further witness until an outage is noted.
//   - With `keeps_order`, no witness is sent, so nothing is blamed.
//
// Threads: one. It does no I/O and reads no clock.
class fault_search {
public:
    enum class action : std::uint8_t {
        send_suspect,
        send_witness,  // a different one each time; a caller that has none waits
        blame,         // the failure uses an attempt of the suspect
        wait,          // the failure counts as an outage, and uses no attempt
    };
    // For each failure of the suspect. A witness can fail for a fault of its own, but a real outage must stay cheap.
    static constexpr int max_witnesses = 3;

    // Set `keeps_order` if no later message may be sent ahead, as in an ordered or exactly-once route.
    explicit fault_search(bool keeps_order) noexcept : keeps_order_(keeps_order) {}

    [[nodiscard]] action suspect_failed() noexcept {
        const bool is_repeat = std::exchange(has_failed_, true);
        if (keeps_order_) return action::wait;
        if (has_witness_) {
            if (!is_proven()) ++blames_;
            return action::blame;
        }
        witnesses_left_ = max_witnesses;
        return is_repeat ? action::send_witness : action::send_suspect;
    }

    [[nodiscard]] action witness_succeeded() noexcept {
        has_witness_ = true;
        return action::send_suspect;
    }

    [[nodiscard]] action witness_failed() noexcept {
        --witnesses_left_;
        return witnesses_left_ > 0 ? action::send_witness : action::wait;
    }

    // The server has failed as a whole, so earlier witnesses say nothing about the suspect's next failure.
    void note_outage() noexcept {
        has_witness_ = false;
        blames_ = 0;
    }

    [[nodiscard]] bool has_failed() const noexcept { return has_failed_; }
    [[nodiscard]] bool is_blamed() const noexcept { return blames_ > 0; }
    // It has been blamed so often that its failure may count as permanent.
    [[nodiscard]] bool is_proven() const noexcept { return blames_ == blames_for_proof; }

private:
    static constexpr int blames_for_proof = 3;

    bool keeps_order_;
    bool has_failed_ = false;
    bool has_witness_ = false;
    int witnesses_left_ = 0;
    int blames_ = 0;
};

}  // namespace mqb::base
