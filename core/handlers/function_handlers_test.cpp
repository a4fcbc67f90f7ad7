#include "core/handlers/function_handlers.hpp"

#include "core/handlers/code_route_test.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <doctest/doctest.h>

#include <atomic>
#include <latch>
#include <stdexcept>

using namespace mqb::core;

namespace {

using lines = std::vector<std::string>;

lines numbers(std::size_t count) {
    lines out;
    for (std::size_t i = 0; i < count; ++i) out.push_back(std::to_string(i));
    return out;
}

// What a coroutine of a test waits for.
boost::asio::awaitable<void> pause(std::chrono::milliseconds time) {
    boost::asio::steady_timer timer{co_await boost::asio::this_coro::executor, time};
    co_await timer.async_wait(boost::asio::use_awaitable);
}

handled what_it_says(const message_view& m) {
    if (m.payload() == "ack") return handled::acknowledge();
    if (m.payload() == "duplicate") return handled::acknowledge(became::duplicate);
    if (m.payload() == "discard") return handled::acknowledge(became::discarded);
    if (m.payload() == "two") return handled::publish(owned_message{"x"}, owned_message{"y"});
    return owned_message{"processed: " + std::string{m.payload()}};
}

}  // namespace

TEST_CASE("a command publishes one message, several or none for each") {
    code_route r{command_handler(what_it_says)};
    r.add({"a", "ack", "duplicate", "discard", "two", "b"});
    const route_snapshot end = r.run();
    CHECK(end.state == route_state::completed);
    CHECK(r.payloads() == lines{"processed: a", "x", "y", "processed: b"});
    CHECK(end.totals.delivered == 3);
    CHECK(end.totals.filtered == 1);
    CHECK(end.totals.duplicate == 1);
    CHECK(end.totals.discarded == 1);
    CHECK(end.totals.is_exact());
    REQUIRE(r.settled.size() == 6);
    CHECK(r.settled[1].payload + r.settled[1].reason == "ackfiltered");
}

TEST_CASE("what is published has the id that came in, and keeps its correlation, or gets that of the message, or its id") {
    code_route r{command_handler([](const message_view& m) {
        owned_message out{m.payload()};
        out.set_id({9});  // does not count
        if (m.payload() == "own") out.set("correlation_id", "mine");
        return out;
    })};
    r.add("own", {});
    r.add("asked", {}).set("correlation_id", "q-1");
    r.add("plain", {});
    CHECK(r.run().state == route_state::completed);
    REQUIRE(r.out.size() == 3);
    CHECK(r.out[0].id == "00000000000000000000000000000001");
    CHECK(r.out[0].correlation == "mine");
    CHECK(r.out[1].id == "00000000000000000000000000000002");
    CHECK(r.out[1].correlation == "q-1");
    CHECK(r.out[2].id == "00000000000000000000000000000003");
    CHECK(r.out[2].correlation == "00000000000000000000000000000003");
}

TEST_CASE("a message that comes through as it is keeps its metadata, and what a handler sets is there") {
    code_route r{command_handler([](const message_view& m) {
        owned_message out{m};
        out.set("kind", "seen").set_payload("p");
        return out;
    })};
    r.add("a", "fresh");
    CHECK(r.run().state == route_state::completed);
    REQUIRE(r.out.size() == 1);
    CHECK(r.out[0].kind == "seen");
    CHECK(r.out[0].payload == "p");
}

TEST_CASE("what is refused is a permanent failure with its text") {
    code_route r{command_handler([](const message_view&) { return handled::rejected("not for us"); })};
    r.add({"a"});
    const route_snapshot end = r.run();
    CHECK(end.state == route_state::failed);
    CHECK(end.cause.find("handler: not for us") != std::string::npos);
    CHECK(r.settled.empty());
}

TEST_CASE("what failed for now, was given back or threw comes again to the handler, and the others are handled") {
    std::atomic<int> tries{0};
    code_route r{command_handler([&](const message_view& m) -> handled {
        if (m.payload() == "a" || tries.fetch_add(1) > 2) return owned_message{m.payload()};
        if (m.payload() == "again") return handled::again("closed", std::chrono::milliseconds{1});
        if (m.payload() == "back") return handled::give_back("somebody else", std::chrono::milliseconds{1});
        throw std::runtime_error("it slipped");
    })};
    r.add({"again", "back", "throw", "a"});
    const route_snapshot end = r.run();
    CHECK(end.state == route_state::completed);
    CHECK(end.totals.delivered == 4);
    lines all = r.payloads();
    std::ranges::sort(all);
    CHECK(all == lines{"a", "again", "back", "throw"});
    CHECK(tries == 6);
}

TEST_CASE("an event publishes nothing, whatever it returns, and fails where it fails") {
    std::atomic<int> seen{0};
    code_route silent{event_handler([&](const message_view&) { ++seen; })};
    silent.add({"a", "b"});
    const route_snapshot end = silent.run();
    CHECK(end.totals.filtered == 2);
    CHECK(seen == 2);
    code_route loud{event_handler(what_it_says)};
    loud.add({"a", "two", "duplicate"});
    const route_snapshot after = loud.run();
    CHECK(after.totals.filtered == 2);
    CHECK(after.totals.duplicate == 1);
    CHECK(loud.out.empty());
    code_route failing{event_handler([](const message_view&) { return handled::rejected("no"); })};
    failing.add({"a"});
    CHECK(failing.run().state == route_state::failed);
}

TEST_CASE("a batch function gets the whole batch") {
    std::vector<std::size_t> sizes;
    code_route r{batch_handler([&](std::span<const message_view> batch) {
        sizes.push_back(batch.size());
        handled_list out;
        for (const message_view& m : batch)
            out.push_back(m.payload() == "1" ? handled::acknowledge()
                                             : owned_message{std::to_string(batch.size()) + '-' + std::string{m.payload()}});
        return out;
    })};
    r.batch_at_most = 3;
    r.definition.send_window = 1;
    r.add(numbers(4));
    CHECK(r.run().state == route_state::completed);
    CHECK(sizes == std::vector<std::size_t>{3, 1});
    CHECK(r.payloads() == lines{"3-0", "3-2", "1-3"});
}

TEST_CASE("another number of results than of messages fails the whole batch for good") {
    for (const std::size_t count : {std::size_t{3}, std::size_t{7}, std::size_t{0}}) {
        code_route r{batch_handler([&](std::span<const message_view>) { return handled_list(count); })};
        r.add(numbers(5));
        const route_snapshot end = r.run();
        CHECK(end.state == route_state::failed);
        CHECK(end.cause.find("handler: returned " + std::to_string(count) + " results for 5 messages") != std::string::npos);
        CHECK(r.settled.empty());
        CHECK(r.out.empty());
    }
}

TEST_CASE("a batch function that throws fails the batch for now") {
    std::atomic<int> calls{0};
    code_route r{batch_handler([&](std::span<const message_view> batch) -> handled_list {
        if (++calls == 1) throw 7;
        return handled_list(batch.size());
    })};
    r.add(numbers(3));
    const route_snapshot end = r.run();
    CHECK(end.totals.filtered == 3);
    CHECK(calls == 2);
}

TEST_CASE("coroutines wait side by side, up to a bound, and their answers leave in the order of the messages") {
    std::atomic<int> now{0}, most{0};
    code_route r{command_handler(
        [&](const message_view& m) -> boost::asio::awaitable<handled> {
            const int running = ++now;
            for (int seen = most; running > seen && !most.compare_exchange_weak(seen, running);) {}
            co_await pause(std::chrono::milliseconds{5 - m.number<int>("n").value_or(0)});
            --now;
            co_return owned_message{m.payload()};
        },
        {.concurrent = true, .max_concurrent = 5})};
    const lines all = numbers(200);
    for (std::size_t i = 0; i < all.size(); ++i) r.add(all[i], {}).set("n", i % 5);
    CHECK(r.run().state == route_state::completed);
    CHECK(r.payloads() == all);
    CHECK(most == 5);
    CHECK(now == 0);
}

TEST_CASE("a coroutine that throws fails its message for now") {
    std::atomic<int> throws{0};
    code_route r{event_handler([&](const message_view& m) -> boost::asio::awaitable<void> {
        co_await pause(std::chrono::milliseconds{0});
        if (m.payload() == "1" && ++throws < 3) throw std::runtime_error("it slipped");
    })};
    r.add(numbers(3));
    const route_snapshot end = r.run();
    CHECK(end.state == route_state::completed);
    CHECK(end.totals.filtered == 3);
    CHECK(throws == 3);
}

TEST_CASE("ten thousand messages stay in order: inside the route, with coroutines and on threads, four at a time") {
    boost::asio::thread_pool threads{2};
    const auto plain = [](const message_view& m) { return owned_message{m.payload()}; };
    const auto suspending = [](const message_view& m) -> boost::asio::awaitable<handled> {
        if (m.payload().back() == '7') co_await pause(std::chrono::milliseconds{0});
        co_return owned_message{m.payload()};
    };
    const handler_options four{.concurrent = true, .max_concurrent = 4};
    const lines all = numbers(10'000);
    for (const auto& handler : {command_handler(plain, four), command_handler(suspending, four),
                                command_handler(blocking(threads.get_executor(), plain), four)}) {
        code_route r{handler};
        r.batch_at_most = 100;
        r.add(all);
        const route_snapshot end = r.run();
        CHECK(end.state == route_state::completed);
        CHECK(end.totals.delivered == 10'000);
        CHECK((r.payloads() == all));
    }
}

TEST_CASE("with workers each message is handled once, and the messages of one key stay in order") {
    code_route r{command_handler([](const message_view& m) -> boost::asio::awaitable<handled> {
        co_await pause(std::chrono::milliseconds{0});
        co_return owned_message{m.payload()};
    })};
    r.definition.concurrency = 4;
    r.definition.order_by = [](const message& m) { return static_cast<std::uint64_t>(m.payload.text().back()); };
    r.batch_at_most = 50;
    const lines all = numbers(2'000);
    r.add(all);
    CHECK(r.run().totals.delivered == 2'000);
    for (char last = '0'; last <= '9'; ++last) {
        lines came, sent;
        for (const std::string& p : r.payloads())
            if (p.back() == last) came.push_back(p);
        for (const std::string& p : all)
            if (p.back() == last) sent.push_back(p);
        CHECK((came == sent));
    }
}

TEST_CASE("a blocking function runs on threads of the application, as many at a time as there are or as it may") {
    boost::asio::thread_pool threads{3};
    std::latch together{3};
    code_route r{command_handler(blocking(threads.get_executor(), [&](const message_view& m) {
        if (m.payload() < "3") together.arrive_and_wait();  // nobody goes on before three are here
        return owned_message{m.payload()};
    }))};
    r.add(numbers(6));
    CHECK(r.run().state == route_state::completed);
    CHECK(r.payloads() == numbers(6));
}

TEST_CASE("a route stops while its function blocks: it waits for it, and what it has handled is published") {
    boost::asio::thread_pool threads{1};
    std::promise<void> is_blocked, go_on;
    code_route r{command_handler(blocking(threads.get_executor(), [&](const message_view& m) {
        if (m.payload() == "0") {
            is_blocked.set_value();
            go_on.get_future().wait();
        }
        return owned_message{m.payload()};
    }))};
    r.ends = false;
    r.definition.drain = false;
    r.add(numbers(2));
    r.start();
    is_blocked.get_future().wait();
    r.stop();
    go_on.set_value();
    const route_snapshot end = r.wait();
    CHECK(end.state == route_state::stopped);
    CHECK(end.totals.delivered == 2);
    CHECK(r.payloads() == numbers(2));
}

TEST_CASE("a function that blocks for longer than the route waits outlives it; nothing is settled, and what it says counts for nothing") {
    std::promise<void> is_blocked, go_on;
    std::atomic<bool> read{false};
    boost::asio::thread_pool threads{1};
    {
        auto r = std::make_unique<code_route>(command_handler(blocking(threads.get_executor(), [&](const message_view& m) {
            if (m.payload() == "0") {
                is_blocked.set_value();
                go_on.get_future().wait();
                read = m.payload() == "0";  // still there
            }
            return owned_message{m.payload()};
        })));
        r->ends = false;
        r->definition.drain = false;
        r->definition.shutdown_timeout = std::chrono::milliseconds{20};
        r->add(numbers(3));
        r->start();
        is_blocked.get_future().wait();
        r->stop();
        const route_snapshot end = r->wait();
        CHECK(end.state == route_state::stopped);
        CHECK_FALSE(end.abandoned);
        CHECK(end.totals.is_exact());
        CHECK(end.totals.delivered == 0);
        CHECK(r->settled.empty());
        CHECK(r->out.empty());
    }
    go_on.set_value();
    threads.join();
    CHECK(read);
}

TEST_CASE("a coroutine is cancelled when the route waits no longer") {
    std::promise<void> is_waiting, is_cancelled;
    code_route r{event_handler([&](const message_view&) -> boost::asio::awaitable<void> {
        is_waiting.set_value();
        try {
            co_await pause(std::chrono::hours{1});
        } catch (const boost::system::system_error& e) {
            if (e.code() == boost::asio::error::operation_aborted) is_cancelled.set_value();
            throw;
        }
    })};
    r.ends = false;
    r.definition.drain = false;
    r.definition.shutdown_timeout = std::chrono::milliseconds{20};
    r.add(numbers(1));
    r.start();
    is_waiting.get_future().wait();
    r.stop();
    CHECK(r.wait().state == route_state::stopped);
    CHECK(is_cancelled.get_future().wait_for(std::chrono::minutes{1}) == std::future_status::ready);
    CHECK(r.settled.empty());
}

TEST_CASE("a handler in code is found by the name that it was added with, promises what it was made with, and has nothing to configure") {
    CustomHandlerFactory all;
    CHECK(all.add("price", command_handler(what_it_says, {.concurrent = true, .idempotent = true})));
    CHECK_FALSE(all.add("price", event_handler(what_it_says)));
    const auto found = all.find("price");
    REQUIRE(found);
    CHECK(found->promise("{}")->flags == (promises::concurrent | promises::idempotent));
    CHECK(command_handler(what_it_says)->promise("{}")->flags == 0);
    CHECK(found->schema().find("additionalProperties") != std::string_view::npos);
}
