#include "core/handlers/typed_handlers.hpp"

#include "core/handlers/code_route_test.hpp"

#include <boost/asio/post.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/describe/class.hpp>

#include <doctest/doctest.h>

#include <atomic>
#include <stdexcept>
#include <thread>

using namespace mqb::core;

namespace {

using lines = std::vector<std::string>;

struct order_placed {
    std::uint64_t order_id = 0;
    double amount = 0;
};
BOOST_DESCRIBE_STRUCT(order_placed, (), (order_id, amount))

struct invoice {
    std::uint64_t order_id = 0;
    std::string total;
};
BOOST_DESCRIBE_STRUCT(invoice, (), (order_id, total))

struct order_cancelled {
    std::uint64_t order_id = 0;
};
BOOST_DESCRIBE_STRUCT(order_cancelled, (), (order_id))

// Why one message of this kind and payload stopped its route.
std::string cause_of(const typed_handlers& all, std::string_view kind, std::string_view payload) {
    code_route r{all.handler()};
    r.add(payload, kind);
    const route_snapshot end = r.run();
    CHECK(end.state == route_state::failed);
    CHECK(r.settled.empty());
    return end.cause;
}

bool says(const std::string& all, std::string_view text) { return all.find(text) != std::string::npos; }

typed_handlers orders() {
    typed_handlers all;
    all.on<order_placed>("order_placed", [](const order_placed& o) { return invoice{o.order_id, std::to_string(o.amount)}; });
    all.on<order_cancelled>("order_cancelled", [](order_cancelled, const message_view& m) {
        if (!m.metadata("reason")) return handled::acknowledge(became::discarded);
        return handled::publish(owned_message{*m.metadata("reason")}, owned_message{m.id_text()});
    });
    return all;
}

}  // namespace

TEST_CASE("a function gets the payload of its kind as a value; what it returns is published as JSON, or is its answer") {
    std::vector<std::uint64_t> seen;
    typed_handlers all = orders();
    all.on<order_placed>("order_seen", [&](order_placed o) { seen.push_back(o.order_id); });
    code_route r{all.handler()};
    r.add(R"({"order_id": 42, "amount": 19.5})", "order_placed");
    r.add(R"({"order_id": 18446744073709551615, "amount": 1})", "order_seen");
    r.add(R"({"order_id": 2})", "order_cancelled");
    r.add(R"({"order_id": 3})", "order_cancelled").set("reason", "too late");
    const route_snapshot end = r.run();
    CHECK(end.state == route_state::completed);
    CHECK(r.payloads() == lines{R"({"order_id":42,"total":"19.500000"})", "too late", "00000000000000000000000000000004"});
    CHECK(r.out.at(0).kind.empty());
    CHECK(r.out.at(0).id == "00000000000000000000000000000001");
    CHECK(seen == std::vector<std::uint64_t>{UINT64_MAX});
    CHECK(end.totals.filtered == 1);
    CHECK(end.totals.discarded == 1);
}

TEST_CASE("no kind and an unknown one are refused, with the nearest that there is, unless somebody takes them") {
    CHECK(
        says(cause_of(orders(), "order_place", "{}"), "handler: no handler for the kind \"order_place\"; did you mean \"order_placed\"?"));
    CHECK(says(cause_of(orders(), "zebra", "{}"), "handler: no handler for the kind \"zebra\""));
    CHECK_FALSE(says(cause_of(orders(), "zebra", "{}"), "mean"));
    CHECK(says(cause_of(orders(), "", "{}"), "handler: the message has no \"kind\" metadata"));
    typed_handlers all = orders();
    all.otherwise([](const message_view& m) { return owned_message{"other " + std::string{m.payload()}}; });
    code_route r{all.handler()};
    r.add("a", "zebra");
    r.add("b", {});
    CHECK(r.run().state == route_state::completed);
    CHECK(r.payloads() == lines{"other a", "other b"});
}

TEST_CASE("a payload that is not of the type is refused, with the place") {
    CHECK(says(cause_of(orders(), "order_placed", R"({"order_id": 1})"), "handler: Deserialization failed: \"/amount\" is missing"));
    CHECK(says(cause_of(orders(), "order_placed", R"({"order_id": -1, "amount": 1})"),
               "Deserialization failed: \"/order_id\" is -1, which is outside the range"));
    CHECK(
        says(cause_of(orders(), "order_placed", R"({"order_id": "1", "amount": 1})"), "Deserialization failed: \"/order_id\" is a string"));
    CHECK(says(cause_of(orders(), "order_placed", "{"), "Deserialization failed: the payload is not valid JSON"));
}

TEST_CASE("consecutive messages of one kind are one run, and the order of the batch is kept") {
    lines runs;
    const auto note = [&](const char* kind) {
        return [&runs, kind](std::span<const message_view> run) {
            std::string text = kind;
            handled_list out;
            for (const message_view& m : run) {
                text += m.payload();
                out.push_back(owned_message{m.payload()});
            }
            runs.push_back(text);
            return out;
        };
    };
    typed_handlers all;
    all.on_run("a", note("a:")).on_run("b", note("b:")).on<int>("n", [](int n) { return n + 1; });
    code_route r{all.handler()};
    for (const auto& [payload, kind] : std::vector<std::pair<std::string, std::string>>{
             {"1", "a"}, {"2", "a"}, {"3", "b"}, {"4", "n"}, {"5", "n"}, {"6", "a"}, {"7", "b"}, {"8", "b"}})
        r.add(payload, kind);
    CHECK(r.run().state == route_state::completed);
    CHECK(runs == lines{"a:12", "b:3", "a:6", "b:78"});
    CHECK(r.payloads() == lines{"1", "2", "3", "5", "6", "6", "7", "8"});
}

TEST_CASE("a run with another number of results is refused, and what throws fails its own messages alone") {
    typed_handlers short_of;
    short_of.on_run("a", [](std::span<const message_view>) { return handled_list(3); });
    CHECK(says(cause_of(short_of, "a", "x"), "handler: returned 3 results for 1 message"));

    std::atomic<int> throws{0}, calls{0};
    typed_handlers all;
    all.on_run("a", [&](std::span<const message_view> run) { return ++calls, handled_list(run.size()); }).on<int>("n", [&](int) {
        if (++throws < 3) throw std::runtime_error("it slipped");
    });
    code_route r{all.handler()};
    r.add("1", "a");
    r.add("2", "n");
    r.add("3", "a");
    const route_snapshot end = r.run();
    CHECK(end.state == route_state::completed);
    CHECK(end.totals.filtered == 3);
    CHECK(throws == 3);
}

TEST_CASE("functions of kinds may be coroutines, beside others") {
    typed_handlers all;
    all.on<int>("later",
                [](int n, const message_view& m) -> boost::asio::awaitable<invoice> {
                    co_await boost::asio::post(boost::asio::use_awaitable);
                    co_return invoice{static_cast<std::uint64_t>(n), m.id_text().substr(30)};
                })
        .on<int>("nothing", [](int) -> boost::asio::awaitable<void> { co_await boost::asio::post(boost::asio::use_awaitable); })
        .on<int>("now", [](int n) { return n; });
    for (const bool with_runs : {false, true}) {
        typed_handlers these = all;
        if (with_runs) these.on_run("run", [](std::span<const message_view> run) { return handled_list(run.size()); });
        code_route r{these.handler()};
        r.add("1", "later");
        r.add("2", "now");
        r.add("3", "nothing");
        r.add("4", "later");
        const route_snapshot end = r.run();
        CHECK(end.state == route_state::completed);
        CHECK(r.payloads() == lines{R"({"order_id":1,"total":"01"})", "2", R"({"order_id":4,"total":"04"})"});
        CHECK(end.totals.filtered == 1);
    }
    code_route wrong{all.handler()};
    wrong.add("x", "later");
    CHECK(says(wrong.run().cause, "Deserialization failed"));
}

TEST_CASE("typed handlers may block on threads of the application, unless one is a coroutine; a kind has one function") {
    boost::asio::thread_pool threads{1};
    std::atomic<bool> elsewhere{false};
    std::thread::id of_pool;
    boost::asio::post(threads, [&] { of_pool = std::this_thread::get_id(); });
    typed_handlers all;
    all.on<int>("n", [&](int n) {
        elsewhere = std::this_thread::get_id() == of_pool;
        return n;
    });
    code_route r{all.blocking_handler(threads.get_executor())};
    r.add("7", "n");
    CHECK(r.run().state == route_state::completed);
    CHECK(r.payloads() == lines{"7"});
    CHECK(elsewhere);
    CHECK_THROWS_AS(all.on<int>("n", [](int) {}), std::invalid_argument);
    all.on<int>("m", [](int) -> boost::asio::awaitable<void> { co_return; });
    CHECK_THROWS_AS((void)all.blocking_handler(threads.get_executor()), std::invalid_argument);
}
