#include "../channel/endpoints_test.hpp"
#include "endpoints.hpp"

#include <mqb/sdk/metadata_writer.hpp>

#include <deque>
#include <random>
#include <thread>

namespace sdk = mqb::sdk;
namespace host = mqb::sdk::testing;
using namespace mqb::memory;
using namespace std::chrono_literals;
using mqb::memory::testing::payloads;

namespace {

const mqb_factory& stream_buffer() {
    return sdk::offer_endpoint<"stream_buffer", stream_config, stream_consumer, stream_publisher>::factory;
}

std::string config_of(const std::string& topic, const std::string& more = {}) {
    return R"({"topic":")" + topic + "\"" + (more.empty() ? "" : "," + more) + "}";
}

struct partition_reader : host::consumer {
    partition_reader(const std::string& topic, const std::string& id, const std::string& more = {})
        : host::consumer(stream_buffer(), config_of(topic, R"("correlation_id":")" + id + "\"" + (more.empty() ? "" : "," + more))) {
        REQUIRE(connect() == sdk::status::done);
    }
    // What is there, settled.
    std::string take(std::uint32_t most = 100) {
        auto got = receive(most);
        std::string all = payloads(*got);
        settle_all(*got);
        free_batch(*got);
        return all;
    }
};

struct topic_writer : host::publisher {
    explicit topic_writer(const std::string& topic, const std::string& more = {})
        : host::publisher(stream_buffer(), config_of(topic, more)) {
        REQUIRE(connect() == sdk::status::done);
    }
};

// Messages for partitions: {"a", "1"} is the payload 1 for a; without a partition it has no correlation_id.
struct letters {
    letters(std::initializer_list<std::pair<std::string_view, std::string_view>> wanted) {
        for (const auto& [partition, payload] : wanted) {
            mqb_message& one = all.emplace_back(host::message_of(payload));
            if (partition.empty()) continue;
            one.metadata = blocks.emplace_back().text("correlation_id", partition).buffer();
        }
    }
    std::deque<sdk::metadata_block> blocks;
    std::vector<mqb_message> all;
};

// d done, r refused, a again, u unsent.
std::string outcomes_of(const host::sending& call) {
    std::string out;
    for (const mqb_outcome& one : call.outcomes)
        out += one.result == MQB_DONE      ? 'd'
               : one.result == MQB_REFUSED ? 'r'
               : one.result == MQB_AGAIN   ? 'a'
               : one.result == MQB_UNSENT  ? 'u'
                                           : '?';
    return out;
}

}  // namespace

TEST_CASE("each message goes to the partition that it names, and a reader gets those of its own, in order") {
    topic_writer to("s-parts");
    CHECK(outcomes_of(*to.send(letters{{"a", "1"}, {"b", "2"}, {"a", "3"}}.all)) == "ddd");
    CHECK(outcomes_of(*to.send(letters{{"b", "4"}, {"a", "5"}}.all)) == "dd");
    partition_reader a("s-parts", "a"), b("s-parts", "b"), other("s-other", "a");
    CHECK(a.take() == "1,3,5");
    CHECK(b.take() == "2,4");
    auto none = other.start_receive(1);
    CHECK_FALSE(none->is_done());
    other.cancel(none->id());
    CHECK(none->wait() == sdk::status::cancelled);
}

TEST_CASE("a message without a correlation_id is refused for good, and the others of its send arrive") {
    topic_writer to("s-refused");
    auto sent = to.send(letters{{"a", "1"}, {"", "2"}, {std::string(1025, 'x'), "3"}, {"a", "4"}}.all);
    CHECK(outcomes_of(*sent) == "drrd");
    CHECK(sent->text(1) == "has no correlation_id in its metadata, which is needed to select its partition");
    CHECK(sent->text(2) == "its correlation_id has 1025 bytes; the limit is 1024");
    CHECK(outcomes_of(*to.send(letters{{"", "x"}}.all)) == "r");
    sdk::metadata_block number;
    auto typed = letters{{"", "5"}};
    typed.all[0].metadata = number.number("correlation_id", 7).buffer();
    CHECK(outcomes_of(*to.send(typed.all)) == "d");
    CHECK(partition_reader("s-refused", "a").take() == "1,4");
    CHECK(partition_reader("s-refused", "7").take() == "5");
}

TEST_CASE("a full partition holds up its sender, message by message, and no other partition") {
    const std::string two = R"("capacity":2)";
    topic_writer to("s-full", two);
    auto waits = to.start_send(letters{{"a", "1"}, {"a", "2"}, {"a", "3"}, {"b", "4"}, {"a", "5"}}.all);
    CHECK_FALSE(waits->is_done());
    CHECK(outcomes_of(*to.send(letters{{"b", "6"}}.all)) == "d");
    partition_reader a("s-full", "a", two), b("s-full", "b", two);
    CHECK(b.take() == "4,6");
    CHECK_FALSE(waits->is_done());
    CHECK(a.take(1) == "1");
    CHECK_FALSE(waits->is_done());
    CHECK(a.take(1) == "2");
    CHECK(waits->wait() == sdk::status::done);
    CHECK(outcomes_of(*waits) == "ddddd");
    CHECK(a.take() == "3,5");
}

TEST_CASE("bytes hold a sender up too, and a message that is larger than all of them goes in alone") {
    const std::string ten = R"("capacity_bytes":2000)";
    topic_writer to("s-bytes", ten);
    const std::string large(5000, 'x');
    CHECK(outcomes_of(*to.send(letters{{"a", large}}.all)) == "d");
    auto waits = to.start_send(letters{{"a", "1"}}.all);
    CHECK_FALSE(waits->is_done());
    partition_reader a("s-bytes", "a", ten);
    CHECK(a.take(1) == large);
    CHECK(waits->wait() == sdk::status::done);
    CHECK(a.take() == "1");
}

TEST_CASE("a send that waits can be cancelled: what no reader has is taken back, and the partition goes on") {
    const std::string one = R"("capacity":1)";
    topic_writer to("s-cancel", one);
    partition_reader a("s-cancel", "a", one);
    auto waits = to.start_send(letters{{"a", "1"}, {"a", "2"}, {"", "3"}, {"a", "4"}}.all);
    auto got = a.receive(1);
    CHECK(payloads(*got) == "1");
    CHECK_FALSE(waits->is_done());
    auto behind = to.start_send(letters{{"a", "5"}}.all);
    to.cancel(waits->id());
    CHECK(waits->wait() == sdk::status::cancelled);
    CHECK(outcomes_of(*waits) == "duru");
    CHECK(behind->wait() == sdk::status::done);
    a.settle_all(*got);
    a.free_batch(*got);
    CHECK(a.take() == "5");
    // Without a reader.
    auto lonely = to.start_send(letters{{"z", "1"}, {"z", "2"}}.all);
    to.cancel(lonely->id());
    CHECK(lonely->wait() == sdk::status::cancelled);
    CHECK(outcomes_of(*lonely) == "uu");
    CHECK(outcomes_of(*to.send(letters{{"z", "3"}}.all)) == "d");
    CHECK(partition_reader("s-cancel", "z", one).take() == "3");
}

TEST_CASE("what a reader has not acknowledged comes again at its place, also to the next reader of the partition") {
    topic_writer to("s-again");
    to.send(letters{{"a", "1"}, {"a", "2"}, {"a", "3"}, {"a", "4"}}.all);
    {
        partition_reader a("s-again", "a");
        auto got = a.receive(5);
        CHECK(payloads(*got) == "1,2,3");
        CHECK(a.settle(got->raw().batch, {1}, MQB_NACK) == std::vector<std::int32_t>{MQB_SETTLE_OK});
        CHECK(a.settle(got->raw().batch, {0}) == std::vector<std::int32_t>{MQB_SETTLE_OK});
        a.free_batch(*got);
    }
    partition_reader next("s-again", "a");
    auto got = next.receive(10);
    CHECK(payloads(*got) == "2,3,4");
    CHECK(got->message(0).delivery_count == 2);
    CHECK(got->message(1).delivery_count == 2);
    CHECK(got->message(2).delivery_count == 1);
    next.settle_all(*got);
    next.free_batch(*got);
}

TEST_CASE("a drain ends when the partition is empty and no writer of the topic is alive") {
    auto to = std::make_unique<topic_writer>("s-drain");
    partition_reader a("s-drain", "a"), empty("s-drain", "never");
    to->send(letters{{"a", "1"}, {"b", "2"}}.all);
    auto got = a.receive(10, true);
    CHECK(payloads(*got) == "1");
    a.settle_all(*got);
    a.free_batch(*got);
    auto waits = a.start_receive(10, true), other = empty.start_receive(10, true);
    a.host.advance(1s), empty.host.advance(1s);
    a.host.run_timers(), empty.host.run_timers();
    CHECK_FALSE(waits->is_done());
    CHECK_FALSE(other->is_done());
    to.reset();
    a.host.advance(1s), empty.host.advance(1s);
    a.host.run_timers(), empty.host.run_timers();
    CHECK(waits->wait() == sdk::status::end);
    CHECK(other->wait() == sdk::status::end);
    // One that comes after the writer has gone reads what is there and ends, too.
    partition_reader late("s-drain", "b");
    got = late.receive(10, true);
    CHECK(payloads(*got) == "2");
    late.settle_all(*got);
    late.free_batch(*got);
    CHECK(late.start_receive(10, true)->wait() == sdk::status::end);
}

TEST_CASE("there are so many partitions at most: a message for one more comes back, and is taken when another is empty and unread") {
    const std::string two = R"("max_partitions":2)";
    topic_writer to("s-many", two);
    CHECK(outcomes_of(*to.send(letters{{"a", "1"}, {"b", "2"}}.all)) == "dd");
    auto third = to.send(letters{{"c", "3"}, {"a", "4"}}.all);
    CHECK(outcomes_of(*third) == "ad");
    CHECK(third->text(0) == "all max_partitions (2) partitions are in use");
    {
        partition_reader b("s-many", "b", two);
        CHECK(b.take() == "2");
        CHECK(outcomes_of(*to.send(letters{{"c", "3"}}.all)) == "a");
    }
    CHECK(outcomes_of(*to.send(letters{{"c", "3"}}.all)) == "d");
    CHECK(partition_reader("s-many", "c", two).take() == "3");
    CHECK(partition_reader("s-many", "a", two).take() == "1,4");
}

TEST_CASE("what a partition without a reader holds is dropped in time, counted and told, and a sender that waits goes on") {
    const std::string limits = R"("capacity":2,"idle_ttl":"10s")";
    topic_writer to("s-idle", limits);
    partition_reader b("s-idle", "b", limits);
    to.send(letters{{"a", "1"}, {"a", "2"}, {"b", "3"}}.all);
    auto waits = to.start_send(letters{{"a", "4"}}.all);
    to.host.advance(3s);
    to.host.run_timers();  // the first look
    to.host.advance(9s);
    to.host.run_timers();
    CHECK_FALSE(waits->is_done());
    to.host.advance(3s);
    to.host.run_timers();
    CHECK(waits->wait() == sdk::status::done);
    CHECK(to.host.count_lines(MQB_LOG_WARNING,
                              "stream_buffer \"s-idle\": 2 messages are dropped: their partitions had no reader for "
                              "idle_ttl (10 s)") == 1);
    const auto events = to.host.events();
    REQUIRE(events.size() == 1);
    CHECK(events[0].text == "dropped_idle");
    CHECK(events[0].number == 2);
    CHECK(b.take() == "3");
    {
        partition_reader a("s-idle", "a", limits);
        for (int looks = 0; looks < 3; ++looks) {
            to.host.advance(1h);
            to.host.run_timers();
        }
        CHECK(a.take() == "4");
        to.send(letters{{"a", "5"}}.all);
    }
    CHECK(to.host.lines().size() == 1);
    // 0: never.
    const std::string forever = R"("idle_ttl":0)";
    topic_writer kept("s-kept", forever);
    kept.send(letters{{"a", "1"}}.all);
    kept.host.advance(100h);
    kept.host.run_timers();
    CHECK(partition_reader("s-kept", "a", forever).take() == "1");
}

TEST_CASE("settings that do not go together are refused or told") {
    const auto mistake = [](const std::string& json) {
        host::host with;
        try {
            (void)host::promises_of(stream_buffer(), MQB_SIDE_CONSUMER, json, with);
        } catch (const std::exception& wrong) { return std::string(wrong.what()); }
        return std::string();
    };
    CHECK(mistake(R"({"topic":"t"})").find("correlation_id: is required on an input, where it selects the partition to read") !=
          std::string::npos);
    CHECK(mistake(R"({"topic":"t","correlation_id":""})").find("correlation_id: is required") != std::string::npos);
    CHECK(mistake(R"({"topic":"t","correlation_id":")" + std::string(1025, 'x') + "\"}").find("has 1025 bytes; the limit is 1024") !=
          std::string::npos);
    CHECK(mistake(R"({"topic":"t","correlation_id":"a"})").empty());
    topic_writer with_id("s-id", R"("correlation_id":"a")");
    CHECK(with_id.host.count_lines(MQB_LOG_WARNING, "correlation_id: is ignored on an output") == 1);
    CHECK(outcomes_of(*with_id.send(letters{{"b", "1"}}.all)) == "d");
    CHECK(partition_reader("s-id", "b").take() == "1");
    const mqb_promises in = host::promises_of(stream_buffer(), MQB_SIDE_CONSUMER, R"({"topic":"t","correlation_id":"a"})", with_id.host);
    CHECK(in.settle_unit == MQB_UNIT_MESSAGE);
    CHECK((in.flags & MQB_EMPTIED_AT_STOP) != 0);
}

TEST_CASE("writers and readers on many threads lose nothing and keep the order of each partition") {
    constexpr int partitions = 4, each = 2000;
    const std::string small = R"("capacity":5)";
    std::vector<std::thread> all;
    for (int p = 0; p < partitions; ++p)
        all.emplace_back([&, p] {
            int next = 0;
            // A reader goes from time to time, and another one comes.
            while (next < each) {
                partition_reader from("s-threads", std::to_string(p), small);
                for (int n = 0; n < 50 && next < each; ++n) {
                    auto got = from.receive(7);
                    for (std::uint32_t i = 0; i < got->size(); ++i) CHECK(got->payload(i) == std::to_string(next++));
                    from.settle_all(*got);
                    from.free_batch(*got);
                }
            }
        });
    {
        topic_writer to("s-threads", small);
        std::minstd_rand random{7};
        std::vector<int> next(partitions);
        for (int sent = 0; sent < partitions * each;) {
            letters batch{};
            std::deque<std::string> texts;
            for (int k = 0; k < 13 && sent < partitions * each; ++k) {
                std::size_t p = random() % partitions;
                while (next[p] == each) p = (p + 1) % partitions;
                mqb_message& one = batch.all.emplace_back(host::message_of(texts.emplace_back(std::to_string(next[p]++))));
                one.metadata = batch.blocks.emplace_back().text("correlation_id", std::to_string(p)).buffer();
                ++sent;
            }
            CHECK(to.send(batch.all)->wait() == sdk::status::done);
        }
        for (std::thread& one : all) one.join();
    }
}
