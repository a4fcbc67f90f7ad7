// Questions and answers through a channel: whose answer it is, what becomes of late and repeated ones, and what they leave behind.
#include "endpoints_test.hpp"

#include <mqb/sdk/metadata_writer.hpp>
#include <mqb/sdk/uuid.hpp>

#include <malloc.h>

#include <algorithm>
#include <map>
#include <random>

namespace sdk = mqb::sdk;
namespace testing = mqb::sdk::testing;
using namespace mqb::memory::testing;
using namespace std::chrono_literals;

namespace {

// A reader and one that asks, with a timeout of three seconds.
struct asking : ends {
    explicit asking(const std::string& topic)
        : ends(R"({"topic":")" + topic + R"("})"), asks(R"({"topic":")" + topic + R"(","request_reply":true,"request_timeout":"3s"})") {}
    connected_publisher asks;

    // One entry for message `index` of what was read; its outcome.
    std::int32_t settle(testing::receiving& read, std::uint32_t index, std::int32_t disposition, const mqb_message* reply = nullptr) {
        mqb_entry entry{index, disposition, 0, reply, {nullptr, 0}};
        mqb_outcome outcome{};
        testing::operation<mqb_settle> call(reader.host);
        call.raw().batch = read.raw().batch;
        call.raw().entries = mqb_list_of(&entry, 1, sizeof entry);
        call.raw().outcomes = mqb_list_of(&outcome, 1, sizeof outcome);
        call.started(reader.raw()->table->settle(reader.raw(), &call.raw()));
        call.wait();
        return outcome.result;
    }
    std::int32_t answer(testing::receiving& read, std::uint32_t index, std::string_view text, std::int32_t disposition = MQB_REPLY) {
        const mqb_message reply = testing::message_of(text);
        return settle(read, index, disposition, &reply);
    }
    // Events of this name that the reader has raised, added up.
    std::int64_t counted(std::string_view name) {
        std::int64_t sum = 0;
        for (const auto& one : reader.host.events())
            if (one.kind == MQB_COUNT && one.text == name) sum += one.number;
        return sum;
    }
    std::size_t warnings(std::string_view text) {
        const auto all = reader.host.events();
        return static_cast<std::size_t>(
            std::ranges::count_if(all, [&](const auto& one) { return one.kind == MQB_WARN && one.text.find(text) != std::string::npos; }));
    }
    void let_time_pass(std::chrono::milliseconds time) {
        asks.host.advance(time);
        while (asks.host.run_timers()) {}
    }
};

using answers = std::vector<std::pair<std::uint32_t, std::string>>;

}  // namespace

TEST_CASE("100 callers that ask at once: each gets its own answer or its time is up, late and repeated ones reach nobody; C106") {
    asking s{"t-asking-1"};
    std::mt19937 random{106};
    std::vector<std::string> numbers(100);
    std::vector<std::unique_ptr<testing::sending>> calls;
    for (std::size_t i = 0; i < numbers.size(); ++i) {
        numbers[i] = std::to_string(i);
        calls.push_back(s.asks.start_send(messages({numbers[i]})));
    }
    auto read = s.reader.receive(1000);
    REQUIRE(read->size() == 100);
    std::vector<std::uint32_t> order(100);
    for (std::uint32_t i = 0; i < 100; ++i) order[i] = i;
    std::ranges::shuffle(order, random);
    const auto is_late = [](std::uint32_t i) { return i % 10 == 3; };
    const auto is_silent = [](std::uint32_t i) { return i % 10 == 7; };
    const auto is_twice = [](std::uint32_t i) { return i % 10 == 5; };
    for (const std::uint32_t i : order) {
        if (is_late(i) || is_silent(i)) continue;
        if (is_twice(i)) CHECK(s.answer(*read, i, "to " + read->payload(i), MQB_REPLY_MORE) == MQB_SETTLE_OK);
        CHECK(s.answer(*read, i, is_twice(i) ? "a second one" : "to " + read->payload(i)) == MQB_SETTLE_OK);
        const auto number = static_cast<std::size_t>(std::stoi(read->payload(i)));
        CHECK(calls[number]->wait() == sdk::status::done);
        CHECK(calls[number]->answers == answers{{0, "to " + numbers[number]}});
        CHECK(calls[number]->outcomes[0].result == MQB_DONE);
    }
    s.let_time_pass(2999ms);
    CHECK(s.counted("answers_repeated") == 10);
    s.let_time_pass(500ms);
    for (const std::uint32_t i : order) {
        if (!is_late(i) && !is_silent(i)) continue;
        testing::sending& call = *calls[static_cast<std::size_t>(std::stoi(read->payload(i)))];
        CHECK(call.wait() == sdk::status::done);
        CHECK(call.outcomes[0].result == MQB_UNCERTAIN);
        CHECK(call.text(0) == "no response within request_timeout (3000 ms)");
        if (is_late(i)) CHECK(s.answer(*read, i, "too late") == MQB_SETTLE_OK);
        CHECK(call.answers.empty());
    }
    CHECK(s.counted("answers_late") == 10);
    CHECK(s.warnings("had timed out or been cancelled") == 1);
    CHECK(s.warnings("a second response") == 1);
    s.reader.free_batch(*read);
}

TEST_CASE("an answer has the id and the correlation_id of its question, unless it has one of its own; C106") {
    asking s{"t-asking-2"};
    mqb_message question = testing::message_of("q"), known = testing::message_of("k"), own = testing::message_of("o");
    for (mqb_message* one : {&question, &known, &own}) std::memset(one->id, 7 + int(one == &known), sizeof one->id);
    sdk::metadata_block correlated;
    correlated.text("correlation_id", "mine");
    known.metadata = correlated.buffer();
    auto call = s.asks.start_send({question, known, own});
    std::map<std::uint32_t, std::pair<std::string, std::string>> heard;
    static std::map<std::uint32_t, std::pair<std::string, std::string>>* into;
    into = &heard;
    call->raw().answer = [](mqb_send*, std::uint32_t index, const mqb_message* response) {
        const auto id = sdk::metadata_view(response->metadata).get("correlation_id");
        (*into)[index] = {sdk::uuid_text(response->id), id ? std::string(id->value()) : std::string()};
    };
    auto read = s.reader.receive(3);
    REQUIRE(read->size() == 3);
    sdk::metadata_block other;
    other.text("kind", "x").text("correlation_id", "another");
    mqb_message reply = testing::message_of("a");
    CHECK(s.settle(*read, 0, MQB_REPLY, &reply) == MQB_SETTLE_OK);
    CHECK(s.settle(*read, 1, MQB_REPLY, &reply) == MQB_SETTLE_OK);
    reply.metadata = other.buffer();
    CHECK(s.settle(*read, 2, MQB_REPLY, &reply) == MQB_SETTLE_OK);
    CHECK(call->wait() == sdk::status::done);
    s.reader.free_batch(*read);
    CHECK(heard[0] == std::pair{sdk::uuid_text(question.id), sdk::uuid_text(question.id)});
    CHECK(heard[1] == std::pair{sdk::uuid_text(known.id), std::string("mine")});
    CHECK(heard[2] == std::pair{sdk::uuid_text(own.id), std::string("another")});
}

TEST_CASE("10,000 calls, answered, late and never answered, leave nothing behind; C106") {
    asking s{"t-asking-3"};
    const auto round = [&](int calls) {
        for (int n = 0; n < calls; n += 10) {
            std::vector<std::unique_ptr<testing::sending>> open;
            for (int i = 0; i < 10; ++i) open.push_back(s.asks.start_send(messages({"question"})));
            auto read = s.reader.receive(100);
            for (std::uint32_t i = 0; i < 8; ++i) s.answer(*read, i, "answer");
            s.let_time_pass(3500ms);
            s.answer(*read, 8, "too late");
            s.settle(*read, 9, MQB_ACK);
            s.reader.free_batch(*read);
            for (auto& call : open) CHECK(call->wait() == sdk::status::done);
        }
    };
    round(1000);
    const std::size_t before = mallinfo2().uordblks;
    round(10'000);
    const std::size_t after = mallinfo2().uordblks;
    CHECK(s.counted("answers_late") == 1100);
    // What the test's own host remembers of 1,000 events is in it; 2,000 calls that are kept would be a lot more.
    CHECK(after < before + 400'000);
}

TEST_CASE("an answer to somebody who asked nothing is dropped, told once and counted") {
    asking s{"t-asking-4"};
    CHECK(s.writer.send(messages({"a", "b"}))->outcomes[1].result == MQB_DONE);
    auto read = s.reader.receive(2);
    CHECK(s.answer(*read, 0, "thanks") == MQB_SETTLE_OK);
    CHECK(s.answer(*read, 1, "thanks") == MQB_SETTLE_OK);
    CHECK(s.counted("answers_unwanted") == 2);
    CHECK(s.warnings("the sending output does not set \"request_reply: true\"") == 1);
    s.reader.free_batch(*read);
    connected_publisher confirmed(R"({"topic":"t-asking-4","ack":true})");
    auto call = confirmed.start_send(messages({"c"}));
    auto third = s.reader.receive(1);
    CHECK(s.answer(*third, 0, "thanks") == MQB_SETTLE_OK);
    CHECK(call->wait() == sdk::status::done);
    CHECK(call->answers.empty());
    CHECK(s.counted("answers_unwanted") == 3);
    s.reader.free_batch(*third);
}
