#include "core/ledger/ledger_leaf_test.hpp"
#include "core/structural/fanin_consumer.hpp"

#include <doctest/doctest.h>

#include <utility>

using namespace mqb::core;

namespace {

// A fanin over a log, which settles by prefix, and a transactional queue, which settles whole batches.
struct fanin_bench final : logger, event_sink {
    fanin_bench() {
        instance_context context{box, clock, *this, "r", "input", "i", {}};
        context.links = &links;
        fanin = std::make_unique<fanin_consumer>(context);
        journal = add(settle_unit::prefix);
        queue = add(settle_unit::batch);
        fanin->listen(this);
        upper.max_messages = 10;
        upper.done = [](call& completed, status answer) noexcept {
            static_cast<ledger_bench::upper_receive&>(completed).answers.push_back(answer);
        };
    }
    log_level lowest() const noexcept override { return log_level::error; }
    void write(log_level, std::string_view, std::string_view, std::string_view) noexcept override {}
    void on_lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t, std::uint64_t) override { ending.push_back(lanes[0]); }
    void on_warning(std::string_view text) override { warnings.emplace_back(text); }
    void on_count(std::string_view name, std::int64_t delta) override { missed += name == "messages_missed" ? delta : 0; }

    hand_leaf* add(settle_unit unit, std::uint32_t flags = promises::acknowledges | promises::keeps_position) {
        auto source = std::make_unique<hand_leaf>();
        hand_leaf* const leaf = source.get();
        leaf->at_once = true;
        promises promised;
        promised.flags = flags;
        promised.unit = unit;
        fanin->add("input", std::move(source), promised);
        return leaf;
    }
    // With ok, a batch of two messages in lane 0.
    void complete(hand_leaf* leaf, status answer) {
        REQUIRE(leaf->receiving != nullptr);
        receive_call& request = *std::exchange(leaf->receiving, nullptr);
        if (answer == status::ok) {
            request.messages = message_list{std::span<const message>{two_messages}};
            request.batch = &handle;
        }
        request.done(request, answer);
        box.deliver_all();
    }
    void acknowledge(void* batch, std::uint32_t index) const {
        settle_entry entry;
        entry.index = index;
        outcome recorded;
        settle_call request;
        request.batch = batch;
        request.entries = list<const settle_entry>{std::span<const settle_entry>{&entry, 1}};
        request.outcomes = list<outcome>{std::span<outcome>{&recorded, 1}};
        CHECK(fanin->settle(request) == status::ok);
    }

    mailbox box;
    manual_timers clock{box};
    chain_links links;
    std::array<message, 2> two_messages{};
    int handle = 1;
    std::unique_ptr<fanin_consumer> fanin;
    hand_leaf* journal = nullptr;
    hand_leaf* queue = nullptr;
    ledger_bench::upper_receive upper;
    std::vector<std::uint64_t> ending;
    std::vector<std::string> warnings;
    std::int64_t missed = 0;
};

}  // namespace

TEST_CASE("fanin: each input is settled in its own unit, also if its batch is divided") {
    fanin_bench bench;
    REQUIRE(bench.fanin->receive(bench.upper) == status::pending);
    bench.complete(bench.journal, status::ok);
    bench.complete(bench.queue, status::ok);
    const std::uint64_t journal_lane = bench.upper.messages[0].lane;
    bench.acknowledge(bench.upper.batch, 1);
    CHECK(bench.journal->settles.empty());
    bench.acknowledge(bench.upper.batch, 0);
    CHECK(bench.journal->settles.at(0).text == "0 1");
    bench.fanin->free_batch(bench.upper.batch);
    bench.upper.max_messages = 1;
    for (int part = 0; part < 2; ++part) {
        CHECK(bench.queue->settles.empty());
        REQUIRE(bench.fanin->receive(bench.upper) == status::ok);
        CHECK(bench.upper.messages.count == 1);
        CHECK(bench.upper.messages[0].lane != journal_lane);
        bench.acknowledge(bench.upper.batch, 0);
        bench.fanin->free_batch(bench.upper.batch);
    }
    CHECK(bench.queue->settles.at(0).text == "0 1");
    CHECK(bench.queue->freed.size() == 1);
}

TEST_CASE("fanin: a lane ends after the batch that was read ahead") {
    fanin_bench bench;
    REQUIRE(bench.fanin->receive(bench.upper) == status::pending);
    bench.complete(bench.queue, status::ok);
    bench.fanin->free_batch(bench.upper.batch);
    bench.complete(bench.journal, status::ok);
    const std::array<std::uint64_t, 1> lanes{0};
    bench.journal->sink->on_lanes_ending(lanes, 0, 7);
    bench.box.deliver_all();
    CHECK(bench.ending.empty());
    REQUIRE(bench.fanin->receive(bench.upper) == status::ok);
    bench.box.deliver_all();
    CHECK(bench.ending.at(0) == bench.upper.messages[0].lane);
    CHECK(bench.journal->done_tokens.empty());
    bench.fanin->free_batch(bench.upper.batch);
    CHECK(bench.journal->done_tokens.at(0) == 7);
}

TEST_CASE("fanin: a drain asks again an input that was empty earlier") {
    fanin_bench bench;
    bench.upper.drain = true;
    REQUIRE(bench.fanin->receive(bench.upper) == status::pending);
    bench.complete(bench.queue, status::end);
    bench.complete(bench.journal, status::ok);
    bench.fanin->free_batch(bench.upper.batch);
    REQUIRE(bench.fanin->receive(bench.upper) == status::pending);
    bench.complete(bench.journal, status::end);
    CHECK(bench.upper.answers.size() == 1);
    bench.complete(bench.queue, status::end);
    CHECK(bench.upper.answers.at(1) == status::end);
}

TEST_CASE("fanin: a stop waits for acknowledgements and returns what was read ahead") {
    fanin_bench bench;
    bench.journal->at_once = false;
    REQUIRE(bench.fanin->receive(bench.upper) == status::pending);
    bench.complete(bench.journal, status::ok);
    bench.acknowledge(bench.upper.batch, 0);
    bench.fanin->free_batch(bench.upper.batch);
    bench.links.give_back();
    bench.complete(bench.queue, status::ok);
    CHECK(bench.queue->settles.empty());
    CHECK_FALSE(bench.links.is_at_rest());
    bench.journal->answer(0, "o");
    CHECK(bench.links.is_at_rest());
    bench.links.stop();
    CHECK(bench.queue->freed.size() == 1);
}

TEST_CASE("fanin: an unread batch does not void a late acknowledgement of its lane") {
    fanin_bench bench;
    REQUIRE(bench.fanin->receive(bench.upper) == status::pending);
    bench.complete(bench.journal, status::ok);
    void* const first = bench.upper.batch;
    REQUIRE(bench.fanin->receive(bench.upper) == status::pending);
    bench.links.give_back();
    bench.complete(bench.journal, status::ok);
    bench.acknowledge(first, 0);
    CHECK(bench.journal->settles.size() == 1);
    bench.fanin->free_batch(first);
    bench.links.stop();
    CHECK(bench.journal->freed.size() == 2);
}

TEST_CASE("fanin: a stop delivers only the batches that would be lost") {
    fanin_bench bench;
    hand_leaf* const broadcast = bench.add(settle_unit::message, 0);
    REQUIRE(bench.fanin->receive(bench.upper) == status::pending);
    bench.complete(bench.journal, status::ok);
    bench.fanin->free_batch(bench.upper.batch);
    bench.complete(bench.queue, status::ok);
    bench.links.end_pauses();
    CHECK(bench.links.would_lose());
    REQUIRE(bench.fanin->receive(bench.upper) == status::pending);
    bench.complete(broadcast, status::ok);
    bench.fanin->free_batch(bench.upper.batch);
    CHECK(broadcast->freed.size() == 1);
    CHECK_FALSE(bench.links.would_lose());
    CHECK(bench.fanin->receive(bench.upper) == status::cancelled);
    bench.links.stop();
}

TEST_CASE("fanin: a pause takes what was read ahead and starts no read") {
    fanin_bench bench;
    REQUIRE(bench.fanin->receive(bench.upper) == status::pending);
    bench.complete(bench.journal, status::ok);
    bench.fanin->free_batch(bench.upper.batch);
    CHECK(bench.links.batches_read_ahead == 1);
    bench.links.reads = chain_links::reading::paused;
    REQUIRE(bench.fanin->receive(bench.upper) == status::pending);
    CHECK(bench.queue->cancelled.size() == 1);
    bench.complete(bench.queue, status::ok);
    bench.fanin->free_batch(bench.upper.batch);
    CHECK(bench.links.batches_read_ahead == 0);
    CHECK(bench.fanin->receive(bench.upper) == status::ok);
    CHECK(bench.upper.messages.empty());
    CHECK(bench.journal->asked.size() == 1);
}

TEST_CASE("fanin: a failure reports the undelivered messages of a pipe or a broadcast once") {
    for (const bool is_pipe : {true, false}) {
        fanin_bench bench;
        hand_leaf* const transient = bench.add(settle_unit::message, is_pipe ? std::uint32_t{promises::acknowledges} : 0U);
        REQUIRE(bench.fanin->receive(bench.upper) == status::pending);
        bench.upper.max_messages = 1;
        bench.complete(transient, status::ok);
        bench.fanin->free_batch(bench.upper.batch);
        bench.complete(bench.journal, status::ok);
        bench.links.stop();
        bench.links.stop();
        REQUIRE(bench.warnings.size() == 1);
        CHECK(bench.warnings[0].starts_with("input: 2 messages were read but not delivered"));
        CHECK(bench.missed == (is_pipe ? 0 : 2));
    }
}
