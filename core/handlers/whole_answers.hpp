// whole_answers: a handler whose answers come at the end of the send, and only to what it is done with. A handler that loses its connection
// half-way is asked again from where it was, and says the same answers again.
#pragma once

#include "core/call_pool.hpp"
#include "core/owned_message.hpp"
#include "core/publisher.hpp"

#include <cstdint>
#include <memory>
#include <vector>

namespace mqb::core {

// Owns the handler; used by one route. most_bytes: what the answers of one send may hold, payload and metadata with 128 bytes each; a message
// with which that is passed is refused.
class whole_answers final : public publisher {
public:
    whole_answers(std::unique_ptr<publisher> handler, std::uint64_t most_bytes) : handler_(std::move(handler)), most_bytes_(most_bytes) {}

    status connect(call& c) override { return handler_->connect(c); }
    status send(send_call& c) override;
    status control(control_call& c) override { return handler_->control(c); }
    void cancel(call& c) override;
    status close(call& c) override { return handler_->close(c); }
    void listen(event_sink* sink) override { handler_->listen(sink); }

private:
    struct answer_to {
        std::uint32_t index;
        owned_message what;
    };
    struct one_send : send_call {
        whole_answers* self = nullptr;
        send_call* upper = nullptr;  // null: not in use
        std::vector<answer_to> answers;
        std::vector<std::uint32_t> too_much;  // messages with more answers than there is room for
        std::uint64_t bytes = 0;
    };
    one_send& take(send_call& c);
    void add(one_send& s, std::uint32_t index, const message& response);
    // To the caller, and free again.
    void bring_up(one_send& s);

    const std::unique_ptr<publisher> handler_;
    const std::uint64_t most_bytes_;
    call_pool<one_send> sends_;
};

}  // namespace mqb::core
