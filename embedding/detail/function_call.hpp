// function_call: a coroutine of an application's function, whose end goes through the mailbox of the route that has started it. Private.
#pragma once

#include "core/mailbox.hpp"

#include <boost/asio/awaitable.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/strand.hpp>
#include <boost/system/system_error.hpp>

#include <exception>
#include <functional>
#include <memory>
#include <string>
#include <utility>

namespace mqb::embedding {

// start: by the route, once. on_end is called by the route, later, with the value in place or the text of what was thrown.
template <class Value>
class function_call : public std::enable_shared_from_this<function_call<Value>> {
public:
    function_call(boost::asio::any_io_executor executor, core::mailbox& box)
        : strand_(boost::asio::make_strand(std::move(executor))), box_(box) {
        mail_.deliver = [](core::mail& m) noexcept {
            function_call& self = *static_cast<end_mail&>(m).self;
            const auto kept = std::exchange(self.me_, nullptr);
            std::exchange(self.on_end_, nullptr)();
        };
        mail_.self = this;
    }

    void start(boost::asio::awaitable<Value> what, std::function<void()> on_end) {
        on_end_ = std::move(on_end);
        me_ = this->shared_from_this();
        boost::asio::co_spawn(strand_, std::move(what),
                              boost::asio::bind_cancellation_slot(signal_.slot(), [self = me_](std::exception_ptr what_thrown, Value made) {
                                  self->ended(std::move(what_thrown), std::move(made));
                              }));
    }
    void cancel() {
        boost::asio::post(strand_, [self = this->shared_from_this()] { self->signal_.emit(boost::asio::cancellation_type::terminal); });
    }

    Value value{};
    std::string thrown;  // empty: nothing was
    bool was_aborted = false;

private:
    struct end_mail : core::mail {
        function_call* self = nullptr;
    };
    void ended(std::exception_ptr what, Value made) {
        try {
            if (what) std::rethrow_exception(what);
            value = std::move(made);
        } catch (const boost::system::system_error& e) {
            was_aborted = e.code() == boost::asio::error::operation_aborted;
            thrown = e.what();
        } catch (const std::exception& e) { thrown = e.what(); } catch (...) {
            thrown = "threw something that is not a std::exception";
        }
        if (what && thrown.empty()) thrown = "failed without an error message";
        box_.put(mail_);
    }

    boost::asio::strand<boost::asio::any_io_executor> strand_;
    core::mailbox& box_;
    boost::asio::cancellation_signal signal_;
    end_mail mail_;
    std::function<void()> on_end_;
    std::shared_ptr<function_call> me_;  // until its end is delivered
};

}  // namespace mqb::embedding
