// function_errand: what the function of a handler has, while the route goes on.
#pragma once

#include "core/handlers/handler_function.hpp"
#include "core/mailbox.hpp"

#include <boost/asio/cancellation_signal.hpp>

#include <functional>
#include <memory>
#include <mutex>
#include <vector>

namespace mqb::core {

// Shared with the function that runs, and so outlives the route where that does. start and give_up: by the route, once each at most.
class function_errand final : public mail, public std::enable_shared_from_this<function_errand> {
public:
    // on_answered: delivered through the box when it has its answers, unless it is given up before.
    function_errand(std::shared_ptr<const handler_function> function, message_list messages, mailbox& box,
                    std::function<void(function_errand&)> on_answered);

    // strand: where a function that suspends runs.
    void start(const boost::asio::any_io_executor& strand);
    // Nobody waits for it any more; a coroutine is cancelled. False: its answers are already in the box.
    [[nodiscard]] bool give_up(const boost::asio::any_io_executor& strand);
    [[nodiscard]] const handled_list& answers() const noexcept { return answers_; }
    [[nodiscard]] std::uint32_t size() const noexcept { return static_cast<std::uint32_t>(views_.size()); }

private:
    static boost::asio::awaitable<handled_list> run(std::shared_ptr<function_errand> self);
    void answered(handled_list answers);
    void threw(const std::exception_ptr& thrown);

    const std::shared_ptr<const handler_function> function_;
    const std::function<void(function_errand&)> on_answered_;
    std::vector<owned_message> messages_;
    std::vector<message_view> views_;
    boost::asio::cancellation_signal stop_;  // used on the strand
    std::mutex mutex_;                       // an answer and a giving up meet here
    mailbox* box_;                           // null: nobody waits, or the answers are in it
    handled_list answers_;
};

}  // namespace mqb::core
