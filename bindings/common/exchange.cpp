#include "bindings/common/exchange.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <utility>

namespace mqb::bindings {

namespace {

packet closed() { return {{{"closed", true}, {"error", "the application is exiting"}}}; }

}  // namespace

exchange::job::job(std::shared_ptr<exchange> with, packet request) : with_(std::move(with)) {
    const std::lock_guard lock{with_->mutex_};
    request.header["job"] = id_ = ++with_->last_id_;
    with_->jobs_.emplace(id_, this);
    with_->deliver_ ? with_->deliver_(std::move(request)) : void(result_ = closed());
}

exchange::job::~job() {
    const std::lock_guard lock{with_->mutex_};
    with_->jobs_.erase(id_);
}

boost::asio::awaitable<std::optional<packet>> exchange::job::result(std::chrono::seconds timeout) {
    const auto timer = std::make_shared<boost::asio::steady_timer>(co_await boost::asio::this_coro::executor, timeout);
    {
        const std::lock_guard lock{with_->mutex_};
        if (result_) co_return std::move(result_);
        wake_ = [timer] { boost::asio::post(timer->get_executor(), [timer] { timer->cancel(); }); };
    }
    auto waiting = timer->async_wait(boost::asio::as_tuple(boost::asio::use_awaitable));
    co_await std::move(waiting);
    const std::lock_guard lock{with_->mutex_};
    wake_ = nullptr;
    co_return std::move(result_);
}

void exchange::notify(packet what) {
    const std::lock_guard lock{mutex_};
    if (deliver_) deliver_(std::move(what));
}

void exchange::finish(packet result) {
    const std::lock_guard lock{mutex_};
    const auto found = jobs_.extract(result.number("job"));
    if (!found) return;
    found.mapped()->result_ = std::move(result);
    if (found.mapped()->wake_) found.mapped()->wake_();
}

void exchange::close() {
    const std::lock_guard lock{mutex_};
    deliver_ = nullptr;
    for (const auto& [id, waiting] : std::exchange(jobs_, {})) {
        waiting->result_ = closed();
        if (waiting->wake_) waiting->wake_();
    }
}

}  // namespace mqb::bindings
