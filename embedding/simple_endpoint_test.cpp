#include "embedding/simple_endpoint.hpp"

#include "embedding/opened_test.hpp"
#include "embedding/own_types_test.hpp"

#include <doctest/doctest.h>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <deque>
#include <memory>
#include <mutex>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

using namespace mqb;
using namespace mqb::embedding;
using boost::asio::awaitable;
using own::alone;
using own::opened;

namespace {

std::vector<message> numbered(int count) {
    std::vector<message> out;
    for (int i = 0; i < count; ++i) out.emplace_back(std::to_string(i));
    return out;
}

// Runs it to its end, on this thread.
template <class Value>
Value result_of(awaitable<Value> what) {
    boost::asio::io_context here;
    std::optional<Value> out;
    boost::asio::co_spawn(here, std::move(what), [&](std::exception_ptr thrown, Value value) {
        REQUIRE_FALSE(thrown);
        out.emplace(std::move(value));
    });
    here.run();
    REQUIRE(out.has_value());
    return std::move(*out);
}

// Waits until others had a turn, the earlier ones longer, so that sends end in another order than they began.
struct slow_sends {
    int in_flight = 0;
    int most = 0;
    std::vector<std::string> ended;
};
awaitable<sent> send_slowly(slow_sends& to, message m) {
    const int number = std::stoi(std::string{m.payload()});
    to.most = std::max(to.most, ++to.in_flight);
    const auto executor = co_await boost::asio::this_coro::executor;
    for (int turns = 300 - number; turns > 0; --turns) {
        auto turn = boost::asio::post(executor, boost::asio::use_awaitable);
        co_await std::move(turn);
    }
    --to.in_flight;
    to.ended.emplace_back(m.payload());
    if (number == 7) throw std::runtime_error("seven");
    sent out;
    out.result = core::send_result::done;
    out.answer.emplace(m.payload());
    co_return out;
}

// A queue of the application, as an endpoint.
struct queue {
    std::mutex mutex;
    std::deque<message> waiting;
    std::vector<std::string> acknowledged;
    std::vector<std::string> given_back;
    std::vector<std::string> arrived;
    int throws = 0;
};

awaitable<void> settle(std::shared_ptr<queue> of, std::shared_ptr<message> m, verdict what) {
    std::lock_guard lock{of->mutex};
    if (of->throws > 0 && of->throws--) throw std::runtime_error("not now");
    (what.what == core::disposition::nack ? of->given_back : of->acknowledged).emplace_back(m->payload());
    co_return;
}

awaitable<received_one> take(std::shared_ptr<queue> of) {
    std::lock_guard lock{of->mutex};
    received_one out;
    out.is_end = of->waiting.empty();
    if (out.is_end) co_return out;
    out.what = std::move(of->waiting.front());
    of->waiting.pop_front();
    const auto kept = std::make_shared<message>(out.what.copy());
    out.commit = [of, kept](verdict what) { return settle(of, kept, std::move(what)); };
    co_return out;
}

awaitable<void> settle_many(std::shared_ptr<queue> of, std::size_t count, std::vector<verdict> all) {
    std::lock_guard lock{of->mutex};
    CHECK(all.size() == count);
    for (const verdict& v : all) (v.what == core::disposition::nack ? of->given_back : of->acknowledged).emplace_back("batch");
    co_return;
}

awaitable<received_many> take_many(std::shared_ptr<queue> of, std::size_t most) {
    std::lock_guard lock{of->mutex};
    received_many out;
    for (; !of->waiting.empty() && out.messages.size() < most; of->waiting.pop_front())
        out.messages.push_back(std::move(of->waiting.front()));
    out.is_end = out.messages.empty();
    const std::size_t count = out.messages.size();
    out.commit = [of, count](std::vector<verdict> all) { return settle_many(of, count, std::move(all)); };
    co_return out;
}

awaitable<sent> put(std::shared_ptr<queue> to, message m) {
    std::lock_guard lock{to->mutex};
    if (to->throws > 0 && to->throws--) throw std::runtime_error("not now");
    to->arrived.emplace_back(m.payload());
    sent out;
    out.result = core::send_result::done;
    co_return out;
}

std::shared_ptr<core::endpoint_factory> endpoint_of(const std::shared_ptr<queue>& q) {
    simple_functions of;
    of.schema = R"({"type": "object", "properties": {"name": {"type": "string", "default": "q"}}, "additionalProperties": false})";
    of.keeps_order = true;
    of.receive = [q](const std::string& options) {
        CHECK(options == R"({"name":"q"})");
        return [q] { return take(q); };
    };
    of.send = [q](const std::string&) { return [q](message m) { return put(q, std::move(m)); }; };
    return simple_endpoint(std::move(of));
}

std::vector<std::string> numbers(int count) {
    std::vector<std::string> out;
    for (int i = 0; i < count; ++i) out.push_back(std::to_string(i));
    return out;
}

}  // namespace

TEST_CASE("messages are sent singly, many at a time, and their outcomes are in the order of the messages") {
    slow_sends to;
    const auto all = result_of(send_batch_helper([&](message m) { return send_slowly(to, std::move(m)); }, numbered(200)));
    REQUIRE(all.size() == 200);
    CHECK(to.most == 128);
    CHECK(to.ended.front() != "0");
    for (std::size_t i = 0; i < 200; ++i) {
        if (i == 7) continue;
        REQUIRE(all[i].is_done());
        REQUIRE(all[i].answer->payload() == std::to_string(i));
    }
    CHECK(all[7].result == core::send_result::again);
    CHECK(all[7].text == "seven");
    CHECK(result_of(send_batch_helper([&](message m) { return send_slowly(to, std::move(m)); }, {})).empty());
}

TEST_CASE("where order is kept one is sent at a time, and nothing overtakes what has failed") {
    slow_sends to;
    const auto all = result_of(send_batch_helper([&](message m) { return send_slowly(to, std::move(m)); }, numbered(10), send_order::kept));
    CHECK(to.most == 1);
    CHECK(to.ended == numbers(8));
    CHECK(all[6].is_done());
    CHECK(all[7].result == core::send_result::again);
    CHECK(all[8].result == core::send_result::unsent);
    CHECK(all[9].result == core::send_result::unsent);
}

TEST_CASE("a receive of one is a batch of one, and commits of one and of a batch become each other") {
    const auto q = std::make_shared<queue>();
    q->waiting.emplace_back("a");
    received_many batch = result_of(receive_batch_helper([q] { return take(q); }));
    REQUIRE(batch.messages.size() == 1);
    CHECK(batch.messages[0].payload() == "a");
    const auto run = [](awaitable<void> what) {
        boost::asio::io_context here;
        boost::asio::co_spawn(here, std::move(what), boost::asio::detached);
        here.run();
    };
    run(into_commit_func(batch.commit)(verdict::ack()));
    CHECK(q->acknowledged == std::vector<std::string>{"a"});
    run(into_batch_commit_func(into_commit_func(batch.commit))(std::vector<verdict>(2)));
    CHECK(q->acknowledged.size() == 3);
    CHECK(result_of(receive_batch_helper([q] { return take(q); })).is_end);
}

TEST_CASE("a queue of the application is an endpoint of routes, on both sides, also where its functions throw now and then") {
    for (const int throws : {0, 3}) {
        CAPTURE(throws);
        bridge b = opened(alone());
        const auto from = std::make_shared<queue>(), to = std::make_shared<queue>();
        for (message& m : numbered(500)) from->waiting.push_back(std::move(m));
        to->throws = throws;
        REQUIRE(b.add_endpoint("from", endpoint_of(from)).has_value());
        REQUIRE(b.add_endpoint("to", endpoint_of(to)).has_value());
        const auto end = b.run(route{"orders"}
                                   .input(endpoint{"from"})
                                   .output(endpoint{"to"})
                                   .set("exit_on_empty", true)
                                   .set_json("require", R"(["ordered"])"));
        REQUIRE_MESSAGE(end.has_value(), (end ? std::string{} : end.error().text));
        CHECK(end->state == core::route_state::completed);
        CHECK(end->totals.delivered == 500);
        CHECK(to->arrived == numbers(500));
        std::vector<std::string> done = from->acknowledged;
        std::ranges::sort(done, {}, [](const std::string& n) { return std::stoi(n); });
        CHECK(done == numbers(500));
        CHECK(from->given_back.empty());
    }
}

TEST_CASE("batches are committed as a whole, and one that is not used is given back as a whole") {
    bridge b = opened(alone());
    const auto q = std::make_shared<queue>();
    for (message& m : numbered(30)) q->waiting.push_back(std::move(m));
    simple_functions of;
    of.receive_batch = [q](const std::string&) { return [q](std::size_t most) { return take_many(q, most); }; };
    REQUIRE(b.add_endpoint("many", simple_endpoint(std::move(of))).has_value());
    CHECK(b.open_publisher(endpoint{"many"}).has_error());
    auto from = b.open_consumer(endpoint{"many"});
    REQUIRE(from.has_value());
    auto first = from->receive_batch(10, own::long_enough);
    REQUIRE(first.has_value());
    REQUIRE(first->messages.size() == 10);
    CHECK(first->commit(std::vector<verdict>(4)).has_value());
    CHECK(q->acknowledged.empty());
    CHECK(first->commit(std::vector<verdict>(6)).has_value());
    CHECK(q->acknowledged.size() == 10);
    const auto second = from->receive_batch(10, own::long_enough);
    REQUIRE(second->messages.size() == 10);
    from->close();
    CHECK(q->acknowledged.size() == 10);
    CHECK(q->given_back.size() == 10);
}
