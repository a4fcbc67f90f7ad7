#include "embedding/one_by_one.hpp"

#include <boost/asio/associated_executor.hpp>
#include <boost/asio/async_result.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <atomic>
#include <exception>
#include <memory>
#include <string>
#include <utility>

namespace mqb::embedding {

namespace {

using boost::asio::awaitable;

// What several coroutines work on; each message and its outcome belong to the one that took its number.
struct joint_send {
    send_function send;
    std::vector<message> messages;
    std::vector<sent> outcomes;
    std::atomic<std::size_t> next{0};
    std::atomic<std::size_t> workers{0};
    std::function<void()> on_done;
};

sent failed(std::string why) { return {core::send_result::again, core::became::delivered, std::move(why), {}}; }

awaitable<sent> send_one(joint_send& all, std::size_t i) {
    try {
        auto sending = all.send(std::move(all.messages[i]));
        co_return co_await std::move(sending);
    } catch (const std::exception& e) { co_return failed(e.what()); } catch (...) {
        co_return failed("threw something that is not a std::exception");
    }
}

awaitable<void> work(std::shared_ptr<joint_send> all) {
    for (std::size_t i = all->next++; i < all->messages.size(); i = all->next++) {
        auto sending = send_one(*all, i);
        all->outcomes[i] = co_await std::move(sending);
    }
    if (--all->workers != 0) co_return;
    const auto tell = std::move(all->on_done);
    tell();
}

awaitable<void> join_work(std::shared_ptr<joint_send> all) {
    const boost::asio::any_io_executor executor = co_await boost::asio::this_coro::executor;
    auto start = [all, executor]<class Handler>(Handler handler) {
        struct waiter {
            explicit waiter(Handler h) : handler(std::move(h)), work(boost::asio::get_associated_executor(handler)) {}
            Handler handler;
            boost::asio::executor_work_guard<boost::asio::associated_executor_t<Handler>> work;
        };
        auto waits = std::make_shared<waiter>(std::move(handler));
        all->on_done = [waits] { boost::asio::post(waits->work.get_executor(), [waits] { std::move(waits->handler)(); }); };
        const std::size_t count = std::min(all->messages.size(), most_sends_at_once);
        all->workers = count;
        for (std::size_t i = 0; i < count; ++i) boost::asio::co_spawn(executor, work(all), boost::asio::detached);
    };
    auto waiting = boost::asio::async_initiate<const boost::asio::use_awaitable_t<>, void()>(std::move(start), boost::asio::use_awaitable);
    co_await std::move(waiting);
}

awaitable<void> commit_first(batch_commit_function of_batch, verdict what) {
    std::vector<verdict> all;
    all.push_back(std::move(what));
    auto committing = of_batch(std::move(all));
    co_await std::move(committing);
}

awaitable<void> commit_each(commit_function of_one, std::vector<verdict> all) {
    for (verdict& v : all) {
        auto committing = of_one(std::move(v));
        co_await std::move(committing);
    }
}

}  // namespace

awaitable<std::vector<sent>> send_batch_helper(send_function send, std::vector<message> messages, send_order order) {
    auto all = std::make_shared<joint_send>();
    all->send = std::move(send);
    all->outcomes.resize(messages.size());
    all->messages = std::move(messages);
    if (order == send_order::any && all->messages.size() > 1) {
        auto joining = join_work(all);
        co_await std::move(joining);
        co_return std::move(all->outcomes);
    }
    for (std::size_t i = 0; i < all->messages.size(); ++i) {
        auto sending = send_one(*all, i);
        all->outcomes[i] = co_await std::move(sending);
        const core::send_result r = all->outcomes[i].result;
        if (r != core::send_result::done && r != core::send_result::refused) break;  // the rest stays unsent
    }
    co_return std::move(all->outcomes);
}

awaitable<received_many> receive_batch_helper(receive_function receive) {
    auto receiving = receive();
    received_one one = co_await std::move(receiving);
    received_many out;
    out.is_end = one.is_end;
    if (one.is_end) co_return out;
    out.messages.push_back(std::move(one.what));
    out.commit = into_batch_commit_func(std::move(one.commit));
    co_return out;
}

commit_function into_commit_func(batch_commit_function of_batch) {
    return [of_batch = std::move(of_batch)](verdict what) { return commit_first(of_batch, std::move(what)); };
}

batch_commit_function into_batch_commit_func(commit_function of_one) {
    return [of_one = std::move(of_one)](std::vector<verdict> all) { return commit_each(of_one, std::move(all)); };
}

}  // namespace mqb::embedding
