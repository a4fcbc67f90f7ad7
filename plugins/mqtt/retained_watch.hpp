// Finds the moment at which an MQTT 3.1.1 input has delivered the retained messages of its filters. The protocol sends them again after
// each SUBSCRIBE, and does not mark their end. They may be skipped only after that moment, or an interrupted first run would lose some.
#pragma once

#include <mqb/sdk/broker/endpoint.hpp>

namespace mqb::mqtt {

// The broker sends the next retained messages as soon as it has the acknowledgements of the last, so a pause means the end. Threads: one.
class retained_watch {
public:
    void note_retained() noexcept { has_unacknowledged_ = true; }
    // All messages that were read have been acknowledged.
    void note_acknowledgement() noexcept {
        if (std::exchange(has_unacknowledged_, false)) quiet_.restart();
    }
    void restart() noexcept { quiet_.restart(); }
    // Ask only while no message is waiting.
    bool has_ended() noexcept { return !has_unacknowledged_ && quiet_.is_due(pause); }

private:
    static constexpr std::chrono::milliseconds pause{300};

    bool has_unacknowledged_ = false;
    sdk::broker::pace quiet_;
};

}  // namespace mqb::mqtt
