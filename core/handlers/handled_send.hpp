// handled_send: one send on its way through a handler: what the handler answered, and what became of that at the output.
#pragma once

#include "core/call.hpp"
#include "core/metadata_edit.hpp"
#include "core/owned_message.hpp"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <vector>

namespace mqb::core {

class handling_publisher;

// Used again and again.
struct handled_send {
    enum class stage { free, waits, is_asked, is_ready, is_sent };
    struct part : send_call {
        handled_send* of = nullptr;
    };

    // Asks for what `c` has.
    void take(send_call& c);
    void forget() noexcept;  // for the next one

    void add_answer(std::uint32_t index, const message& response);
    // Tells what the handler has decided, and makes `onward` of what it publishes. keeps_order: what is behind a message that does not go
    // through in its lane stays unsent. goes_on: false: what would be published stays unsent.
    void publish(bool keeps_order, bool goes_on);
    // Tells what became of `onward`.
    void collect();
    void pass_up_response(std::uint32_t k, const message& response);

    [[nodiscard]] bool is_flush() const noexcept { return upper->messages.empty(); }
    void add_broken(std::uint64_t lane) {
        if (std::ranges::find(broken, lane) == broken.end()) broken.push_back(lane);
    }

    handling_publisher* self = nullptr;
    send_call* upper = nullptr;
    std::uint64_t number = 0;  // in the order in which they were started
    stage at = stage::free;
    bool is_cancelled = false;
    status handler_said = status::ok;
    part asked;                         // the handler's
    part onward;                        // the output's
    std::vector<std::uint64_t> broken;  // lanes of which nothing may go on behind what is here

private:
    struct published {
        std::uint32_t index;
        owned_message what;
    };
    [[nodiscard]] message outgoing(const published& from, std::uint32_t which);

    std::vector<outcome> handled_;
    std::vector<published> answers_;
    std::vector<counted_block> edited_;
    std::vector<message> messages_;     // of `onward`
    std::vector<std::uint32_t> index_;  // which message each of these comes from
    std::vector<outcome> came_;
    std::vector<bool> has_response_;  // a message has one at most
};

}  // namespace mqb::core
