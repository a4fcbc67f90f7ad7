// handling_publisher: puts the messages of a route to a handler, and what it answers to the output.
#pragma once

#include "core/call_pool.hpp"
#include "core/callbacks.hpp"
#include "core/handlers/handled_send.hpp"
#include "core/mailbox.hpp"
#include "core/publisher.hpp"

#include <cstdint>
#include <deque>
#include <memory>

namespace mqb::core {

// Over the output of a route; used by one route. A send is done with a message when the output has all that the handler publishes for it. The
// output gets the answers in the order of the sends, whichever of them the handler has finished first. What does not go through there
// is put to the handler again when it comes again.
class handling_publisher final : public publisher {
public:
    struct rules {
        bool handler_takes_several = false;
        bool output_takes_several = false;
        bool keeps_order = false;  // the output promises ordered_retry, and so does the whole
    };
    // handler: keeps itself connected, and answers only to what it is done with.
    handling_publisher(std::unique_ptr<publisher> handler, publisher& inner, rules how, mailbox& box);

    status connect(call& c) override;
    status send(send_call& c) override;
    status control(control_call& c) override { return inner_.control(c); }
    void cancel(call& c) override;
    status close(call& c) override;
    void listen(event_sink* sink) override { handler_->listen(sink); }

private:
    handled_send& take(send_call& c);
    [[nodiscard]] bool may_ask() const noexcept { return asked_ == 0 || how_.handler_takes_several; }
    [[nodiscard]] bool may_send() const noexcept { return sent_ == 0 || how_.output_takes_several; }
    void ask(handled_send& s);
    void answered(handled_send& s, status answer);
    status pass_on(handled_send& s);
    [[nodiscard]] status end(handled_send& s, status answer);
    void finish(handled_send& s, status answer);
    void take_turn();
    // Starts what may start now.
    void advance();
    // Answers what was cancelled and is neither at the handler nor at the output.
    void end_cancelled();
    void end_close();

    const std::unique_ptr<publisher> handler_;
    publisher& inner_;
    const rules how_;
    mailbox& box_;
    posted_callback turn_{box_, [this] { take_turn(); }};
    call_pool<handled_send> sends_;
    std::deque<handled_send*> line_;  // not at the output yet, in the order in which they were started
    std::uint64_t started_ = 0;
    std::size_t asked_ = 0;  // the handler has them
    std::size_t sent_ = 0;   // the output has them
    call* connecting_ = nullptr;
    call* closing_ = nullptr;
};

}  // namespace mqb::core
