// awaiting: a coroutine of the application waits for a request. Private.
#pragma once

#include "embedding/detail/direct_endpoint.hpp"

#include <boost/asio/associated_cancellation_slot.hpp>
#include <boost/asio/associated_executor.hpp>
#include <boost/asio/async_result.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <memory>
#include <utility>

namespace mqb::embedding {

// Completes on the coroutine's executor when the request is done; a cancellation asks the endpoint to end it sooner. The coroutine learns of
// the cancellation by what the request has become.
inline boost::asio::awaitable<void> until_done(std::shared_ptr<direct_endpoint> by, std::shared_ptr<request> what) {
    auto start = [by, what]<class Handler>(Handler handler) {
        struct waiter {
            explicit waiter(Handler h) : handler(std::move(h)), work(boost::asio::get_associated_executor(handler)) {}
            Handler handler;
            boost::asio::executor_work_guard<boost::asio::associated_executor_t<Handler>> work;
        };
        auto slot = boost::asio::get_associated_cancellation_slot(handler);
        auto waits = std::make_shared<waiter>(std::move(handler));
        if (slot.is_connected()) slot.assign([by, what](boost::asio::cancellation_type) { by->cancel(*what); });
        what->then([waits] {
            boost::asio::post(waits->work.get_executor(), [waits] {
                boost::asio::get_associated_cancellation_slot(waits->handler).clear();
                std::move(waits->handler)();
            });
        });
    };
    auto waiting = boost::asio::async_initiate<const boost::asio::use_awaitable_t<>, void()>(std::move(start), boost::asio::use_awaitable);
    co_await std::move(waiting);
}

}  // namespace mqb::embedding
