// What an application does through <mqbridge.hpp>.
#include <mqbridge.hpp>

#include "embedding/opened_test.hpp"
#include "embedding/own_types_test.hpp"

#include <doctest/doctest.h>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/use_future.hpp>

#include <atomic>
#include <future>
#include <thread>

namespace mqbridge::application_test {

namespace own = mqb::embedding::own;
using namespace std::chrono_literals;
using texts = std::vector<std::string>;

struct order {
    int id;
    double amount;
};
BOOST_DESCRIBE_STRUCT(order, (), (id, amount))

namespace {

endpoint topic(const std::string& name) { return endpoint{"memory"}.set("topic", name); }

// Each as "KIND:PAYLOAD".
texts take(consumer& from, std::size_t count) {
    texts all;
    while (all.size() < count) {
        received_batch batch = from.receive_batch(count, own::long_enough).value();
        REQUIRE_FALSE(batch.empty());
        for (const message& one : batch.messages) all.push_back(std::string{one.get("kind")} + ':' + std::string{one.payload()});
        batch.commit_all().value();
    }
    return all;
}

// Sends on one thread to a route between two channels, and then receives.
texts pass_through(route handling, const std::vector<message>& messages, std::size_t results) {
    bridge hub = own::opened(own::with_plugins());
    const deployment running = hub.deploy(handling.input(topic("handled_in")).output(topic("handled_out"))).value();
    publisher to = hub.open_publisher(topic("handled_in")).value();
    consumer from = hub.open_consumer(topic("handled_out")).value();
    for (const sent& outcome : to.send_batch(messages)) REQUIRE_MESSAGE(outcome.is_done(), outcome.text);
    return take(from, results);
}

constexpr auto beyond_grace = 1500ms;
constexpr std::string_view unsettled =
    "timed out waiting for memory to confirm the message: no reader has settled it; to send without waiting for one, set ack: false";

// The text of a send that cannot complete. On a busy machine, one can time out before it has reached the output.
std::string timeout_of(publisher& to, std::chrono::milliseconds timeout = 100ms) {
    while (!to.is_connected()) std::this_thread::yield();
    for (;;) {
        const sent outcome = to.send_batch({message{"late"}}, timeout).front();
        REQUIRE_FALSE(outcome.is_done());
        if (outcome.text != "timed out before it was sent") return outcome.text;
    }
}

boost::asio::awaitable<message> echo_later(const message& received) {
    const auto executor = co_await boost::asio::this_coro::executor;
    auto pause = boost::asio::post(executor, boost::asio::use_awaitable);
    co_await std::move(pause);
    co_return received;
}

}  // namespace

TEST_CASE("one thread sends to a channel and then receives from it") {
    for (const endpoint& channel : {topic("memory://direct"), endpoint{topic("subscribed").set("subscribe_mode", true)}}) {
        std::atomic<int> warnings = 0;
        bridge_options options = own::with_plugins();
        options.log = [&](log_level, std::string_view, std::string_view, std::string_view text) {
            if (text.find("only the sending thread receives") != std::string_view::npos) ++warnings;
        };
        bridge hub = own::opened(options);
        publisher to = hub.open_publisher(channel).value();
        consumer from = hub.open_consumer(channel).value();
        REQUIRE(to.send(message{"a"}).is_done());
        REQUIRE(to.send(message{"b"}).is_done());
        CHECK(from.receive(own::long_enough).value().commit({verdict::nack()}).has_value());
        CHECK(take(from, 2) == texts{":a", ":b"});
        to.close();
        CHECK(warnings == 1);
    }
}

TEST_CASE("a publisher gets the responses of its output") {
    bridge hub = own::opened(own::with_plugins());
    const sent outcome = hub.open_publisher(endpoint{"response"}).value().send(message{"a"});
    REQUIRE(outcome.answer.has_value());
    CHECK(outcome.answer.value().payload() == "a");
}

TEST_CASE("a send waits for routes that are deployed after its publisher is opened") {
    std::atomic<int> total = 0;
    bridge hub = own::opened(own::with_plugins());
    publisher to = hub.open_publisher(topic("start")).value();
    const auto add = [&](const order& placed) { total += placed.id; };
    const deployment last = hub.deploy(route{"last"}.input(topic("end")).on<order>("order", add).output(endpoint{"null"})).value();
    const deployment first = hub.deploy(route{"first"}.input(topic("memory://start")).output(topic("end"))).value();
    for (int count = 1; count <= 100; ++count) {
        REQUIRE(to.send(message::of(order{1, 0}, "order")).is_done());
        REQUIRE(total == count);
    }
    to.close();  // a stopping route waits for the writers of its channel
}

TEST_CASE("a send waits for a consumer on another thread") {
    bridge hub = own::opened(own::with_plugins());
    consumer from = hub.open_consumer(topic("shared")).value();
    publisher to = hub.open_publisher(topic("shared")).value();
    CHECK(timeout_of(to) == unsettled);  // the consumer may be on its way to a new thread
    std::thread{[&] { CHECK(from.receive(0ms).value().empty()); }}.join();
    CHECK(timeout_of(to, beyond_grace) == unsettled);
    auto taken = std::async(std::launch::async, [&] { return take(from, 1); });
    CHECK(to.send(message{"a"}).is_done());
    CHECK(taken.get() == texts{":a"});
}

TEST_CASE("a send waits for the route if its message does not reach the sender's consumer") {
    std::atomic<int> total = 0;
    bridge hub = own::opened(own::with_plugins());
    const route sorting =
        route{"sort"}.on<int>("keep", [&](int number) { total += number; }).handler([](const message& other) { return other; });
    const deployment running = hub.deploy(route{sorting}.input(topic("mixed")).output(topic("others"))).value();
    publisher to = hub.open_publisher(topic("mixed")).value();
    consumer from = hub.open_consumer(topic("others")).value();
    REQUIRE(to.send(message{"a"}).is_done());
    CHECK(take(from, 1) == texts{":a"});
    for (int count = 1; count <= 100; ++count) {
        REQUIRE(to.send(message::of(1, "keep")).is_done());
        REQUIRE(total == count);
    }
}

TEST_CASE("a send waits for its own thread's consumer if it is asynchronous or sets ack") {
    bridge hub = own::opened(own::with_plugins());
    consumer from = hub.open_consumer(topic("own")).value();
    publisher insisting = hub.open_publisher(topic("own").set("ack", true)).value();
    CHECK(timeout_of(insisting, beyond_grace) == unsettled);

    publisher to = hub.open_publisher(topic("own")).value();
    boost::asio::io_context executor;
    auto outcomes = boost::asio::co_spawn(executor, to.async_send_batch({message{"a"}}), boost::asio::use_future);
    executor.run_for(beyond_grace);
    CHECK(outcomes.wait_for(0s) == std::future_status::timeout);
    CHECK(take(from, 1) == texts{":a"});
    executor.run();
    CHECK(outcomes.get().front().is_done());
}

TEST_CASE("a send that times out says what it waited for") {
    bridge hub = own::opened(own::with_plugins());
    publisher waiting = hub.open_publisher(topic("unread")).value();
    CHECK(timeout_of(waiting, beyond_grace) == unsettled);

    const endpoint small = topic("full").set("capacity", 1);
    publisher filling = hub.open_publisher(endpoint{small}.set("ack", false)).value();
    publisher confirming = hub.open_publisher(small).value();
    const consumer from = hub.open_consumer(small).value();
    REQUIRE(filling.send(message{"first"}).is_done());
    CHECK(timeout_of(filling) == "timed out waiting for memory to confirm the message: the channel is full");
    CHECK(timeout_of(confirming, beyond_grace) == "timed out waiting for memory to confirm the message: the channel is full");
}

TEST_CASE("a handler takes and returns the type of message that is sent and received") {
    const auto mark = [](message received) {
        received.set_payload("processed " + std::string{received.payload()});
        return received;
    };
    CHECK(pass_through(route{"r"}.handler(mark), {message::of(7, "n")}, 1) == texts{"n:processed 7"});
    CHECK(pass_through(route{"r"}.handler(&echo_later), {message{"a"}, message{"b"}}, 2) == texts{":a", ":b"});
    const auto twice = [](const message& received) { return publish({received, received}); };
    CHECK(pass_through(route{"r"}.handler(twice), {message{"a"}}, 2) == texts{":a", ":a"});
}

TEST_CASE("typed functions get their kinds, and a plain one gets the rest") {
    const route handling = route{"r"}
                               .on<order>("order", [](const order& placed) { return message::of(placed.amount, "bill"); })
                               .handler([](const message& other) { return message::of(std::string{other.payload()}, "other"); })
                               .on<int>("number", [](int number) {
                                   return order{number, 0.5};
                               });
    CHECK(pass_through(handling, {message::of(order{1, 2.5}, "order"), message{"x"}, message::of(3, "number")}, 3) ==
          texts{"bill:2.5", R"(other:"x")", R"(:{"id":3,"amount":0.5})"});
}

TEST_CASE("a copy of a message does not change with the original") {
    message original = message::of(order{1, 2}, "order");
    message copy;
    copy = original;
    original.set_payload("other");
    original.set("kind", "changed");
    CHECK(from_json<order>(copy.payload()).amount == 2);
    CHECK(copy.get("kind") == "order");
    CHECK(copy.raw().id == original.raw().id);
}

TEST_CASE("options are written from values") {
    const endpoint written = endpoint{"a", R"({"first": 1})"}
                                 .set("text", "replaced")
                                 .set("text", "\"x\"")
                                 .set("path", std::filesystem::path{"/a b"})
                                 .set("wait", 2s)
                                 .set("list", texts{"b", "c"})
                                 .set("map", option_map{}.set("on", true).set("size", std::size_t{3}))
                                 .step(middleware{"b"}.set("rate", 0.5));
    CHECK(written.json() == R"({"a": {"first": 1, "text": "\"x\"", "path": "/a b", "wait": "2000ms", "list": ["b","c"], )"
                            R"("map": {"on": true, "size": 3}}, "steps": [{"b": {"rate": 0.5}}]})");
    const route timed = route{"r"}.input(topic("a")).output(topic("b")).set("shutdown_timeout", 2s).set("require", texts{"at_least_once"});
    CHECK_NOTHROW(own::opened(own::with_plugins()).check(timed).value());
}

}  // namespace mqbridge::application_test
