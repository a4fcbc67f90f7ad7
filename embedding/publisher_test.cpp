#include "embedding/publisher.hpp"

#include "embedding/opened_test.hpp"
#include "embedding/own_types_test.hpp"

#include <doctest/doctest.h>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>

#include <chrono>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

using namespace mqb;
using namespace mqb::embedding;
using own::alone;
using own::long_enough;
using own::opened;
using own::with_plugins;
using std::chrono::milliseconds;

namespace {

std::vector<message> numbered(int from, int to, const char* what = "m") {
    std::vector<message> out;
    for (int i = from; i < to; ++i) out.emplace_back(what + std::to_string(i));
    return out;
}

template <class T>
T got(core::result<T> made) {
    REQUIRE_MESSAGE(made.has_value(), (made ? std::string{} : made.error().text));
    return std::move(*made);
}

endpoint channel(const std::string& topic, const std::string& more = {}) {
    return endpoint{"memory", R"({"topic": ")" + topic + "\"" + more + "}"};
}

// Never connects.
class unreachable final : public core::publisher {
public:
    core::status connect(core::call& c) override { return c.texts.set(core::whole_call, "nobody is there"), core::status::disconnected; }
    core::status send(core::send_call&) override { return core::status::disconnected; }
    void cancel(core::call&) override {}
    core::status close(core::call&) override { return core::status::ok; }
    void listen(core::event_sink*) override {}
};

class unreachable_factory final : public core::endpoint_factory {
public:
    [[nodiscard]] std::uint32_t sides() const noexcept override { return core::publisher_side; }
    [[nodiscard]] std::string_view schema() const noexcept override { return R"({"type":"object"})"; }
    [[nodiscard]] core::result<core::promises> promise(std::string_view, core::side) const override { return core::promises{}; }
    boost::asio::awaitable<core::result<std::unique_ptr<core::consumer>>> make_consumer(core::instance_context, std::string) override {
        co_return core::failure{core::status::unsupported, "an output only"};
    }
    boost::asio::awaitable<core::result<std::unique_ptr<core::publisher>>> make_publisher(core::instance_context, std::string) override {
        co_return std::unique_ptr<core::publisher>{std::make_unique<unreachable>()};
    }
};

}  // namespace

TEST_CASE("a message has an id, a payload that may be missing, and metadata") {
    message m{"text"};
    CHECK(m.payload() == "text");
    CHECK(m.set("kind", "order"));
    CHECK(m.set("kind", "bill"));
    CHECK(m.set("empty", ""));
    CHECK_FALSE(m.set("", "x"));
    CHECK(m.get("kind") == "bill");
    CHECK(m.get("none").empty());
    const message same = m.copy();
    CHECK(same.payload() == "text");
    CHECK(same.get("kind") == "bill");
    CHECK(same.raw().id == m.raw().id);
    CHECK(message{"a"}.raw().id != message{"a"}.raw().id);
    CHECK(message{}.raw().payload.is_null());
    CHECK_FALSE(message{""}.raw().payload.is_null());
}

TEST_CASE("what is sent to a channel is received from it in its order, and committed") {
    bridge b = opened(with_plugins());
    publisher to = got(b.open_publisher(channel("publisher_order")));
    consumer from = got(b.open_consumer(channel("publisher_order")));
    for (int i = 0; i < 1000; i += 100)
        for (const sent& s : to.send_batch(numbered(i, i + 100))) REQUIRE_MESSAGE(s.is_done(), s.text);
    std::vector<std::string> all;
    while (all.size() < 1000) {
        received_batch batch = got(from.receive_batch(64, long_enough));
        REQUIRE(!batch.empty());
        CHECK(batch.messages.size() <= 64);
        for (const message& m : batch.messages) all.emplace_back(m.payload());
        CHECK(batch.commit_all().has_value());
    }
    for (int i = 0; i < 1000; ++i) REQUIRE(all[static_cast<std::size_t>(i)] == "m" + std::to_string(i));
    CHECK(to.is_connected());
    CHECK(b.names().empty());
}

TEST_CASE("each message of a batch has its own outcome, and an output without plugins is enough") {
    bridge b = opened(alone());
    const auto shelf = std::make_shared<own::shelf>();
    REQUIRE(b.add_endpoint("shelf", std::make_shared<own::shelf_factory>(shelf)).has_value());
    publisher to = got(b.open_publisher(endpoint{"shelf"}));
    std::vector<message> all = numbered(0, 2);
    all.emplace_back("refuse this");
    const std::vector<sent> outcomes = to.send_batch(std::move(all));
    REQUIRE(outcomes.size() == 3);
    CHECK(outcomes[0].result == core::send_result::done);
    CHECK(outcomes[1].result == core::send_result::done);
    CHECK(outcomes[2].result == core::send_result::refused);
    CHECK(shelf->texts() == std::vector<std::string>{"m0", "m1", "refuse this"});
    CHECK(to.send_batch({}).empty());
    CHECK(to.send(message{"one"}).is_done());
}

TEST_CASE("a send without a connection ends with its timeout and says what is wrong with the connection") {
    bridge b = opened(alone());
    REQUIRE(b.add_endpoint("nowhere", std::make_shared<unreachable_factory>()).has_value());
    open_options options;
    options.timeout = milliseconds{50};
    publisher to = got(b.open_publisher(endpoint{"nowhere"}, options));
    for (const sent& s : to.send_batch(numbered(0, 3))) {
        CHECK(s.result == core::send_result::unsent);
        CHECK(s.text == "not connected: nobody is there");
    }
    CHECK_FALSE(to.is_connected());
}

TEST_CASE("what never comes back from its output may have arrived, and closing gives it up") {
    bridge b = opened(alone());
    REQUIRE(b.add_endpoint("shelf", std::make_shared<own::shelf_factory>(std::make_shared<own::shelf>())).has_value());
    open_options options;
    options.timeout = options.shutdown_timeout = milliseconds{50};
    publisher to = got(b.open_publisher(endpoint{"shelf"}, options));
    const sent s = to.send(message{"stuck"});
    CHECK(s.result == core::send_result::uncertain);
    CHECK(s.text == "the output did not complete the send, even after it was cancelled");
    const sent behind = to.send(message{"behind it"});
    CHECK(behind.result == core::send_result::unsent);
    CHECK(behind.text == "timed out waiting for an earlier send to complete");
    to.close();
    CHECK(to.send(message{"after"}).result == core::send_result::unsent);
}

TEST_CASE("a publisher that is closed, or whose bridge is gone, sends nothing more and says so") {
    std::optional<publisher> left;
    {
        bridge b = opened(with_plugins());
        publisher to = got(b.open_publisher(channel("publisher_closed").set("ack", false)));
        CHECK(to.send(message{"before"}).is_done());
        to.close();
        to.close();
        const sent s = to.send(message{"after"});
        CHECK(s.result == core::send_result::unsent);
        CHECK(s.text == "the endpoint is closed");
        left.emplace(got(b.open_publisher(channel("publisher_left"))));
    }
    CHECK(left->send(message{"after"}).text == "the endpoint is closed");
    CHECK_FALSE(left->is_connected());
}

TEST_CASE("an endpoint that is opened is checked like that of a route, and has a name of its own") {
    bridge b = opened(with_plugins());
    open_options options;
    options.name = "orders";
    const auto wrong = b.open_publisher(endpoint{"memory", R"({"topc": "a"})"}, options);
    REQUIRE_FALSE(wrong.has_value());
    CHECK(wrong.error().text.find("orders.output.memory.topc: ") != std::string::npos);
    CHECK(b.open_consumer(endpoint{"memry", "{}"}).error().text.find("no plugin offers the endpoint \"memry\"; did you mean memory?") !=
          std::string::npos);
    CHECK(b.open_consumer(endpoint{"null"}).error().text.find("cannot be used on an input") != std::string::npos);
    const publisher first = got(b.open_publisher(channel("publisher_name"), options));
    CHECK(b.open_publisher(channel("publisher_name"), options).error().text.starts_with("\"orders\" is already running"));
    const publisher second = got(b.open_publisher(channel("publisher_name")));
    const publisher third = got(b.open_publisher(channel("publisher_name")));
}

TEST_CASE("a request through a channel gets the answer of whoever commits with a reply") {
    bridge b = opened(with_plugins());
    publisher to = got(b.open_publisher(channel("publisher_request", R"(, "request_reply": true)")));
    consumer from = got(b.open_consumer(channel("publisher_request")));
    std::thread answering{[&] {
        received_batch batch = got(from.receive(long_enough));
        REQUIRE(batch.messages.size() == 1);
        message answer{"answer to " + std::string{batch.messages[0].payload()}};
        std::vector<verdict> all;
        all.push_back(verdict::reply(std::move(answer)));
        CHECK(batch.commit(std::move(all)).has_value());
    }};
    const sent s = to.send(message{"question"});
    answering.join();
    REQUIRE_MESSAGE(s.is_done(), s.text);
    REQUIRE(s.answer.has_value());
    CHECK(s.answer->payload() == "answer to question");
}

TEST_CASE("several threads send through one publisher, and nothing is lost or comes twice") {
    bridge b = opened(with_plugins());
    publisher to = got(b.open_publisher(channel("publisher_threads")));
    consumer from = got(b.open_consumer(channel("publisher_threads")));
    std::vector<std::thread> all;
    for (int t = 0; t < 4; ++t)
        all.emplace_back([&to, t] {
            for (int i = 0; i < 100; ++i) CHECK(to.send(message{std::to_string(t) + "-" + std::to_string(i)}).is_done());
        });
    std::set<std::string> seen;
    std::size_t count = 0;
    while (count < 400) {
        received_batch batch = got(from.receive_batch(50, long_enough));
        REQUIRE(!batch.empty());
        count += batch.messages.size();
        for (const message& m : batch.messages) seen.emplace(m.payload());
        CHECK(batch.commit_all().has_value());
    }
    for (std::thread& t : all) t.join();
    CHECK(count == 400);
    CHECK(seen.size() == 400);
}

TEST_CASE("coroutines of any executor send, receive and commit; a cancelled one ends soon and loses nothing") {
    bridge b = opened(with_plugins());
    publisher to = got(b.open_publisher(channel("publisher_coroutine").set("ack", false)));
    consumer from = got(b.open_consumer(channel("publisher_coroutine")));
    boost::asio::io_context mine;
    const auto here = std::this_thread::get_id();
    boost::asio::cancellation_signal stop;
    bool was_cancelled = false;
    struct coroutines {
        static boost::asio::awaitable<void> waits(consumer& source, bool& ended) {
            auto receiving = source.async_receive_batch(10);
            const auto nothing = co_await std::move(receiving);
            CHECK(nothing->empty());
            ended = true;
        }
        static boost::asio::awaitable<void> moves(publisher& target, consumer& source, std::thread::id here_) {
            auto sending = target.async_send_batch(numbered(0, 5));
            const auto outcomes = co_await std::move(sending);
            CHECK(std::this_thread::get_id() == here_);
            CHECK(outcomes.size() == 5);
            std::size_t count = 0;
            while (count < 5) {
                auto receiving = source.async_receive_batch(3);
                auto batch = co_await std::move(receiving);
                CHECK(std::this_thread::get_id() == here_);
                for (std::size_t i = 0; i < batch->messages.size(); ++i) {
                    CHECK(batch->messages[i].payload() == "m" + std::to_string(count++));
                    auto committing = batch->async_commit_one(i, verdict::ack());
                    const auto committed = co_await std::move(committing);
                    CHECK(committed.has_value());
                }
            }
            CHECK(count == 5);
        }
    };
    boost::asio::co_spawn(mine, coroutines::waits(from, was_cancelled),
                          boost::asio::bind_cancellation_slot(stop.slot(), boost::asio::detached));
    boost::asio::co_spawn(
        mine,
        [&]() -> boost::asio::awaitable<void> {
            stop.emit(boost::asio::cancellation_type::terminal);
            co_return;
        },
        boost::asio::detached);
    mine.run();
    CHECK(was_cancelled);
    mine.restart();
    boost::asio::co_spawn(mine, coroutines::moves(to, from, here), boost::asio::detached);
    mine.run();
}

TEST_CASE("a send after a failure opens the output again, unless the publisher is closed") {
    const own::scratch folder;
    const std::filesystem::path path = folder / "out.txt";
    std::filesystem::create_directory(path);
    bridge host = opened(with_plugins());
    publisher output = got(host.open_publisher(endpoint{"file"}.set("path", path)));
    CHECK(output.send(message{"early"}).text.starts_with("the endpoint has failed"));
    std::filesystem::remove(path);
    const auto deadline = std::chrono::steady_clock::now() + long_enough;
    while (!output.send(message{"x"}).is_done()) {
        REQUIRE((std::chrono::steady_clock::now() < deadline));
        std::this_thread::sleep_for(milliseconds{10});
    }
    output.close();
    CHECK(output.send(message{"late"}).text == "the endpoint is closed");
    CHECK(std::filesystem::file_size(path) == 2);
}

TEST_CASE("a generated name is no default for an option of a publisher") {
    struct named_after_route final : core::endpoint_factory {
        own::shelf_factory shelves{std::make_shared<own::shelf>()};

        [[nodiscard]] std::uint32_t sides() const noexcept override { return core::publisher_side; }
        [[nodiscard]] std::string_view schema() const noexcept override {
            return R"({"type": "object", "properties": {"queue": {"type": "string"}},
                "x-mqb-surface": {"rules": [{"option": "queue", "expression": "route.name", "needs_route_name": true}]}})";
        }
        [[nodiscard]] core::result<core::promises> promise(std::string_view, core::side) const override { return core::promises{}; }
        boost::asio::awaitable<core::result<std::unique_ptr<core::consumer>>> make_consumer(core::instance_context context,
                                                                                            std::string config) override {
            return shelves.make_consumer(std::move(context), std::move(config));
        }
        boost::asio::awaitable<core::result<std::unique_ptr<core::publisher>>> make_publisher(core::instance_context context,
                                                                                              std::string config) override {
            return shelves.make_publisher(std::move(context), std::move(config));
        }
    };
    bridge hub = opened(alone());
    REQUIRE(hub.add_endpoint("jobs", std::make_shared<named_after_route>()).has_value());
    const auto refusal = [&](const endpoint& target, const open_options& options) {
        const auto made = hub.open_publisher(target, options);
        return made ? std::string{} : made.error().text;
    };
    open_options options;
    CHECK(refusal(endpoint{"jobs"}, options).contains("queue: is missing; set it"));
    CHECK(refusal(endpoint{"jobs", R"({"queue": "orders"})"}, options).empty());
    options.name = "orders";
    CHECK(refusal(endpoint{"jobs"}, options).empty());
    options.name = "publisher 1";
    options.has_temporary_name = true;
    CHECK(refusal(endpoint{"jobs"}, options).contains("queue: is missing; set it"));
}
