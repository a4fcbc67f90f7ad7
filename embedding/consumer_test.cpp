#include "embedding/consumer.hpp"

#include "embedding/opened_test.hpp"
#include "embedding/own_types_test.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <chrono>
#include <fstream>
#include <string>
#include <thread>
#include <utility>
#include <vector>

using namespace mqb;
using namespace mqb::embedding;
using own::long_enough;
using own::opened;
using own::scratch;
using own::with_plugins;
using std::chrono::milliseconds;

namespace {

template <class T>
T got(core::result<T> made) {
    REQUIRE_MESSAGE(made.has_value(), (made ? std::string{} : made.error().text));
    return std::move(*made);
}

endpoint channel(const std::string& topic) { return endpoint{"memory", R"({"topic": ")" + topic + "\"}"}; }

// Fills a channel that has no reader yet.
void send(bridge& in, const std::string& topic, std::vector<std::string> texts) {
    publisher to = got(in.open_publisher(channel(topic).set("ack", false)));
    std::vector<message> all;
    for (const std::string& text : texts) all.emplace_back(text);
    for (const sent& s : to.send_batch(std::move(all))) REQUIRE_MESSAGE(s.is_done(), s.text);
}

std::vector<std::string> texts_of(const received_batch& batch) {
    std::vector<std::string> out;
    for (const message& m : batch.messages) out.emplace_back(m.payload());
    return out;
}

using texts = std::vector<std::string>;

}  // namespace

TEST_CASE("a list that is shorter leaves the rest, a message is committed once, and a list that is too long commits nothing") {
    bridge b = opened(with_plugins());
    send(b, "consumer_list", {"a", "b", "c", "d"});
    consumer from = got(b.open_consumer(channel("consumer_list")));
    received_batch batch = got(from.receive_batch(10, long_enough));
    REQUIRE(texts_of(batch) == texts{"a", "b", "c", "d"});
    CHECK(batch.commit(std::vector<verdict>(2)).has_value());
    CHECK(batch.commit({}).has_value());
    const auto twice = batch.commit_one(1, verdict::ack());
    REQUIRE_FALSE(twice.has_value());
    CHECK(twice.error().text == "message 1 was already committed");
    CHECK(batch.commit_one(9, verdict::ack()).error().text == "cannot commit 10 messages: the batch has 4");
    CHECK(batch.commit(std::vector<verdict>(3)).error().text == "cannot commit 5 messages: the batch has 4");
    CHECK(batch.commit_one(3, verdict::ack()).has_value());
    CHECK(batch.commit_all().error().text == "message 3 was already committed");
    CHECK(batch.commit_one(2, verdict::ack()).has_value());
    CHECK(got(from.receive(milliseconds{20})).empty());
}

TEST_CASE("what is dropped without a commit comes again, and so does what is not acknowledged") {
    bridge b = opened(with_plugins());
    send(b, "consumer_again", {"a", "b", "c"});
    consumer from = got(b.open_consumer(channel("consumer_again")));
    {
        received_batch batch = got(from.receive_batch(10, long_enough));
        REQUIRE(texts_of(batch) == texts{"a", "b", "c"});
        CHECK(batch.commit_one(1, verdict::ack()).has_value());
    }
    texts again;
    while (again.size() < 2) {
        received_batch batch = got(from.receive_batch(10, long_enough));
        REQUIRE_FALSE(batch.empty());
        for (std::size_t i = 0; i < batch.messages.size(); ++i) {
            again.emplace_back(batch.messages[i].payload());
            CHECK(batch.commit_one(i, again.back() == "a" ? verdict::nack() : verdict::ack()).has_value());
        }
    }
    CHECK(again == texts{"a", "c"});
    received_batch last = got(from.receive(long_enough));
    CHECK(texts_of(last) == texts{"a"});
    CHECK(last.commit_all().has_value());
    CHECK(got(from.receive(milliseconds{20})).empty());
}

TEST_CASE("a nacked message comes back before a newer one, and one that always fails does not block it") {
    bridge b = opened(with_plugins());
    send(b, "consumer_first", {"old", "new"});
    consumer from = got(b.open_consumer(channel("consumer_first")));
    texts seen;
    while (seen.size() < 10 && (seen.empty() || seen.back() != "new")) {
        received_batch batch = got(from.receive(long_enough));
        seen.push_back(texts_of(batch).at(0));
        CHECK(batch.commit_one(0, verdict::nack()).has_value());
    }
    CHECK(seen.at(1) == "old");
    CHECK(seen.back() == "new");
}

TEST_CASE("a consumer may have steps that keep something") {
    bridge b = opened(with_plugins());
    send(b, "consumer_state", {"1", "1", "2", "3"});
    consumer from =
        got(b.open_consumer(channel("consumer_state")
                                .step(middleware{"deduplication", R"({"store": "memory://", "key": "${message:payload}", "ttl": "1m"})"})
                                .step(middleware{"metadata", R"({"set": {"g": "all"}})"})
                                .step(middleware{"weak_join", R"({"group_by": "g", "expected_count": 2, "timeout": "10m"})"})));
    for (const bool works : {false, true}) {
        received_batch batch = got(from.receive_batch(10, long_enough));
        CHECK(texts_of(batch) == texts{"[1,2]"});
        CHECK(batch.commit_one(0, works ? verdict::ack() : verdict::nack()).has_value());
    }
    CHECK(got(from.receive(milliseconds{20})).empty());
}

TEST_CASE("no more is given out than the application may hold uncommitted") {
    bridge b = opened(with_plugins());
    send(b, "consumer_bound", {"a", "b", "c", "d", "e"});
    open_options options;
    options.most_uncommitted = 3;
    consumer from = got(b.open_consumer(channel("consumer_bound"), options));
    std::vector<received_batch> held;
    std::size_t count = 0;
    while (count < 3) {
        held.push_back(got(from.receive_batch(10, long_enough)));
        count += held.back().messages.size();
    }
    CHECK(count == 3);
    CHECK(got(from.receive_batch(10, milliseconds{20})).empty());
    for (received_batch& each : held) CHECK(each.commit_all().has_value());
    received_batch rest = got(from.receive_batch(10, long_enough));
    CHECK(texts_of(rest).front() == "d");
    options.most_uncommitted = 0;
    CHECK(b.open_consumer(channel("consumer_bound"), options).error().text == "most_uncommitted: must be at least 1");
}

TEST_CASE("the end of a file is told when all of it is committed, and a named consumer goes on where it was") {
    const scratch dir;
    {
        std::ofstream lines{dir / "in.txt", std::ios::binary};
        for (int i = 0; i < 500; ++i) lines << i << '\n';
    }
    bridge_options options = with_plugins();
    options.state_dir = dir / "state";
    open_options how;
    how.name = "lines";
    how.until_empty = true;
    const endpoint file = endpoint{"file"}.set("path", dir / "in.txt");
    {
        bridge b = opened(options);
        consumer from = got(b.open_consumer(file, how));
        received_batch batch = got(from.receive_batch(100, long_enough));
        REQUIRE(batch.messages.size() == 100);
        CHECK(batch.commit(std::vector<verdict>(50)).has_value());
    }
    bridge b = opened(options);
    consumer from = got(b.open_consumer(file, how));
    int next = 50;
    for (;;) {
        received_batch batch = got(from.receive_batch(100, long_enough));
        if (batch.is_end) break;
        REQUIRE_FALSE(batch.empty());
        for (const message& m : batch.messages) REQUIRE(m.payload() == std::to_string(next++));
        CHECK(batch.commit_all().has_value());
    }
    CHECK(next == 500);
    CHECK(got(from.receive(long_enough)).is_end);
}

TEST_CASE("an input that refuses to be read is asked once, and its failure is logged once") {
    const scratch dir;
    std::ofstream{dir / "in.txt"} << "a\n";
    std::atomic<int> errors = 0;
    bridge_options options = with_plugins();
    options.lowest = core::log_level::error;
    options.log = [&](core::log_level, std::string_view, std::string_view, std::string_view) { ++errors; };
    bridge b = opened(options);
    consumer from = got(b.open_consumer(endpoint{"file"}.set("path", dir / "in.txt")));
    CHECK(from.receive(long_enough).error().text.contains("without a state directory"));
    from.close();
    CHECK(errors == 1);
}

TEST_CASE("closing ends a receive that waits, and gives back what was not committed to the next consumer") {
    bridge b = opened(with_plugins());
    consumer from = got(b.open_consumer(channel("consumer_closed")));
    std::string why;
    std::thread waiting{[&] {
        const auto batch = from.receive(long_enough);
        why = batch ? "received" : batch.error().text;
    }};
    CHECK(got(from.receive(milliseconds{5})).empty());
    from.close();
    waiting.join();
    CHECK(why == "the endpoint is closed");
    CHECK(from.receive(long_enough).error().text == "the endpoint is closed");

    send(b, "consumer_closed", {"a", "b"});
    consumer second = got(b.open_consumer(channel("consumer_closed")));
    received_batch held = got(second.receive_batch(10, long_enough));
    REQUIRE(held.messages.size() == 2);
    second.close();
    const auto late = held.commit_all();
    REQUIRE_FALSE(late.has_value());
    CHECK(late.error().text == "the consumer is closed and has requeued its uncommitted messages");
    consumer third = got(b.open_consumer(channel("consumer_closed")));
    received_batch again = got(third.receive_batch(10, long_enough));
    CHECK(texts_of(again) == texts{"a", "b"});
    CHECK(again.commit_all().has_value());
}

TEST_CASE("a step of an input is used too") {
    bridge b = opened(with_plugins());
    send(b, "consumer_filter", {R"({"n": 1})", R"({"n": 2})", R"({"n": 3})"});
    consumer from = got(b.open_consumer(endpoint{channel("consumer_filter")}.step(middleware{"filter", R"("n > 1")"})));
    texts all;
    while (all.size() < 2) {
        received_batch batch = got(from.receive_batch(10, long_enough));
        for (const std::string& text : texts_of(batch)) all.push_back(text);
        CHECK(batch.commit_all().has_value());
    }
    CHECK(all == texts{R"({"n": 2})", R"({"n": 3})"});
}
