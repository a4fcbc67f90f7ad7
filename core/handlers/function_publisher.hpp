// function_publisher: puts the messages of a send to a function of the application.
#pragma once

#include "core/call_pool.hpp"
#include "core/callbacks.hpp"
#include "core/handlers/function_errand.hpp"
#include "core/publisher.hpp"

#include <boost/asio/any_io_executor.hpp>

#include <cstdint>
#include <deque>
#include <memory>
#include <vector>

namespace mqb::core {

// Used by one route. A function that is called inside the route has answered when `send` returns. What one that suspends or blocks has when its
// send is cancelled is uncertain: the send ends without it, the function for itself.
class function_publisher final : public publisher {
public:
    // most: calls of a function that suspends or blocks at a time.
    function_publisher(std::shared_ptr<const handler_function> function, std::uint32_t most, const boost::asio::any_io_executor& executor,
                       mailbox& box);
    ~function_publisher() override;

    status connect(call&) override { return status::ok; }
    status send(send_call& c) override;
    void cancel(call& c) override;
    status close(call&) override { return status::ok; }
    void listen(event_sink*) override {}

private:
    struct one_send {
        send_call* upper = nullptr;  // null: not in use
        std::uint32_t next = 0;      // the first message that the function has not got
        std::uint32_t running = 0;
        bool is_cancelled = false;
    };
    struct running {
        std::shared_ptr<function_errand> what;
        one_send* of;
        std::uint32_t first;
    };
    [[nodiscard]] std::uint32_t unit(const send_call& c) const noexcept { return function_->takes_batches ? c.messages.count : 1; }
    void ask_inside(send_call& c);
    void start_more();
    void came(function_errand& m);
    void finish(one_send& s);
    // Answers what was cancelled and is not with the function any more.
    void end_cancelled();

    const std::shared_ptr<const handler_function> function_;
    const std::uint32_t most_;
    const boost::asio::any_io_executor strand_;
    mailbox& box_;
    posted_callback turn_{box_, [this] { end_cancelled(); }};
    call_pool<one_send> sends_;
    std::deque<one_send*> line_;  // what the function has not got all of
    std::vector<running> running_;
    std::vector<message_view> views_;  // of a call inside the route
};

}  // namespace mqb::core
