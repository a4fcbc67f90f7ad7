// The bases of <mqb/simple.hpp>, through their C tables and over a scripted source. It is also an example of a plugin's unit test.
#include <mqb/sdk/testing/handles.hpp>
#include <mqb/simple.hpp>

#include <doctest/doctest.h>

#include <deque>
#include <memory>
#include <string>
#include <thread>
#include <vector>

namespace sdk = mqb::sdk;
namespace testing = mqb::sdk::testing;

namespace {

using strings = std::vector<std::string>;
using outcomes = std::vector<std::int32_t>;

// The test touches it only between calls, or after the instance is freed.
struct scripted_server {
    std::deque<std::string> queue;
    strings calls;
};
scripted_server& server() {
    static scripted_server one;
    return one;
}

// Fails as `word` says, such as "ack:lost" for the function "ack".
void obey(const std::string& function, const std::string& word) {
    if (word == function + ":lost") throw sdk::disconnected("lost");
    if (word == function + ":stuck") {
        std::this_thread::sleep_for(std::chrono::seconds(1));
        throw sdk::disconnected("timed out");
    }
    if (word == function + ":busy") throw sdk::retry_later("busy");
    if (word == function + ":rejected") throw sdk::rejected("rejected");
    if (word == function + ":odd") throw std::runtime_error("odd");
}

struct scripted_input : sdk::simple_input<sdk::no_config, std::shared_ptr<std::string>> {
    using simple_input::simple_input;

    static sdk::promises promise(const sdk::no_config& settings) { return simple_input::promise(settings).takes(MQB_NACK); }

    void connect() override { server().calls.push_back(sdk::join("connect with ", *receipts, " receipts")); }

    std::optional<delivery> next(std::chrono::milliseconds /*wait*/) override {
        if (server().queue.empty()) return std::nullopt;
        const std::string word = server().queue.front();
        server().queue.pop_front();
        obey("next", word);
        ++*receipts;
        const auto destroy = [count = receipts](std::string* receipt) {
            const std::unique_ptr<std::string> owned(receipt);
            --*count;
        };
        delivery message{.payload = word, .receipt = {std::make_unique<std::string>(word).release(), destroy}};
        message.metadata.number("size", std::ssize(word));
        if (word == "malformed") message.defect = "no header";
        return message;
    }

    void ack(std::shared_ptr<std::string>& receipt) override {
        obey("ack", *receipt);
        server().calls.push_back("ack " + *receipt);
    }

    void give_back(std::shared_ptr<std::string>& receipt) override {
        obey("give_back", *receipt);
        server().calls.push_back("give_back " + *receipt);
    }

    std::optional<std::uint64_t> lag() override { return server().queue.size(); }

    std::shared_ptr<int> receipts = std::make_shared<int>(0);  // that exist
};

struct receiptless_input : sdk::simple_input<sdk::no_config> {
    using simple_input::simple_input;

    void connect() override {}
    std::optional<delivery> next(std::chrono::milliseconds /*wait*/) override {
        if (server().queue.empty()) return std::nullopt;
        delivery message{.payload = server().queue.front()};
        server().queue.pop_front();
        return message;
    }
};

struct scripted_output : sdk::simple_output<sdk::no_config> {
    using simple_output::simple_output;

    void connect() override {}
    void publish(sdk::message_view message) override {
        obey("publish", std::string(message.text()));
        server().calls.emplace_back(message.text());
    }
};

constexpr const mqb_factory& scripted = sdk::offer_endpoint<"scripted", sdk::no_config, scripted_input, scripted_output>::factory;
constexpr const mqb_factory& receiptless = sdk::offer_endpoint<"receiptless", sdk::no_config, receiptless_input, scripted_output>::factory;

std::unique_ptr<testing::consumer> reader_of(std::deque<std::string> queue, const mqb_factory& factory = scripted) {
    server() = {.queue = std::move(queue), .calls = {}};
    auto reader = std::make_unique<testing::consumer>(factory, "{}");
    REQUIRE(reader->connect() == sdk::status::done);
    server().calls.clear();
    return reader;
}

// A slow machine can end a batch early, so this receives until it has `count` messages.
struct batches {
    batches(testing::consumer& from, std::uint32_t count, std::uint64_t max_bytes = 0) : reader(from) {
        while (payloads.size() < count) {
            auto& batch = *all.emplace_back(reader.receive(count - static_cast<std::uint32_t>(payloads.size()), false, max_bytes));
            REQUIRE(batch.size() > 0);
            for (std::uint32_t i = 0; i < batch.size(); ++i) payloads.push_back(batch.payload(i));
        }
    }
    outcomes settle() {
        outcomes results;
        for (const auto& batch : all) {
            std::vector<std::uint32_t> indexes;
            indexes.reserve(batch->size());
            for (std::uint32_t i = 0; i < batch->size(); ++i) indexes.push_back(i);
            results.append_range(reader.settle(batch->raw().batch, indexes));
        }
        return results;
    }
    void free() {
        for (const auto& batch : all) reader.free_batch(*batch);
    }

    testing::consumer& reader;
    std::vector<std::unique_ptr<testing::receiving>> all;
    strings payloads;
};

}  // namespace

TEST_CASE("a simple input acknowledges the receipts of settled messages and gives back the others") {
    auto reader = reader_of({"a", "b", "c"});
    batches settled(*reader, 2);
    batches unsettled(*reader, 1);
    CHECK(settled.payloads == strings{"a", "b"});
    CHECK(settled.settle() == outcomes{MQB_SETTLE_OK, MQB_SETTLE_OK});
    settled.free();
    unsettled.free();
    CHECK(reader->receive(1, true)->wait() == sdk::status::end);
    reader.reset();
    CHECK(server().calls == strings{"ack a", "ack b", "give_back c"});
}

TEST_CASE("a simple input that declares NACK gives such a message back instead of acknowledging it") {
    auto reader = reader_of({"a"});
    auto batch = reader->receive(1);
    REQUIRE(batch->size() == 1);
    CHECK(reader->settle(batch->raw().batch, {0}, MQB_NACK) == outcomes{MQB_SETTLE_OK});
    reader->free_batch(*batch);
    reader.reset();
    CHECK(server().calls == strings{"give_back a"});
}

TEST_CASE("a simple input passes on metadata and the defect of a record") {
    auto reader = reader_of({"malformed"});
    batches taken(*reader, 1);
    const sdk::metadata_view metadata = sdk::message_view(&taken.all.front()->message(0)).metadata();
    CHECK(metadata.get("size").value().as_int() == 9);
    CHECK(metadata.get(MQB_META_BROKEN_KEY).value().value() == "no header");
    taken.free();
}

TEST_CASE("a message that exceeds the byte limit begins the next batch") {
    auto reader = reader_of({"1234", "5678", "a message above the limit", "x"});
    batches taken(*reader, 4, 7);
    CHECK(taken.all.size() == 4);
    CHECK(taken.payloads == strings{"1234", "5678", "a message above the limit", "x"});
    taken.settle();
    taken.free();
}

TEST_CASE("no message that was taken stays unacknowledged when a simple input is freed") {
    auto reader = reader_of({"1234", "5678"});
    auto batch = reader->receive(2, false, 7);
    reader->settle_all(*batch);
    reader->free_batch(*batch);
    reader.reset();
    CHECK(server().calls == (server().queue.empty() ? strings{"ack 1234", "give_back 5678"} : strings{"ack 1234"}));
}

TEST_CASE("an input without receipts holds no message back, and takes none after the byte limit") {
    auto reader = reader_of({"1234", "5678", "rest"}, receiptless);
    auto batch = reader->receive(3, false, 7);
    CHECK(batch->size() <= 2);
    CHECK(batch->size() + server().queue.size() == 3);
    reader->free_batch(*batch);
}

TEST_CASE("the receipts of a lost connection are destroyed, and never reach the next one") {
    for (const std::string failure : {"next:lost", "next:odd"}) {
        auto reader = reader_of({"a", "b", failure, "c"});
        batches settled(*reader, 1);
        batches unsettled(*reader, 1);
        CHECK(reader->receive(1)->wait() == sdk::status::disconnected);
        CHECK(reader->receive(1)->wait() == sdk::status::disconnected);
        CHECK(reader->connect() == sdk::status::done);
        CHECK(settled.settle() == outcomes{MQB_SETTLE_GONE});
        batches later(*reader, 1);
        CHECK(later.settle() == outcomes{MQB_SETTLE_OK});
        for (batches* each : {&settled, &unsettled, &later}) each->free();
        reader.reset();
        CHECK(server().calls == strings{"connect with 0 receipts", "ack c"});
    }
}

TEST_CASE("a next that blocks until it fails is named as the reason why its receipts are gone") {
    auto reader = reader_of({"a", "next:stuck"});
    batches taken(*reader, 1);
    auto failed = reader->receive(1);
    CHECK(failed->wait() == sdk::status::disconnected);
    CHECK(failed->text().starts_with("timed out (`next` blocked for "));

    mqb_entry entry{0, MQB_ACK, 0, nullptr, {nullptr, 0}};
    mqb_outcome outcome{};
    testing::operation<mqb_settle> call(reader->host);
    call.raw().batch = taken.all.front()->raw().batch;
    call.raw().entries = mqb_list_of(&entry, 1, sizeof entry);
    call.raw().outcomes = mqb_list_of(&outcome, 1, sizeof outcome);
    call.started(reader->raw()->table->settle(reader->raw(), &call.raw()));
    CHECK(call.wait() == sdk::status::done);
    CHECK(outcome.result == MQB_SETTLE_GONE);
    CHECK(call.text() == failed->text());
    taken.free();
}

TEST_CASE("a temporary failure of next comes after the messages before it, and keeps their receipts") {
    auto reader = reader_of({"a", "next:busy", "b"});
    auto first = reader->receive(10);
    REQUIRE(first->size() == 1);
    CHECK(reader->receive(10)->wait() == sdk::status::retry);
    CHECK(reader->settle(first->raw().batch, {0}) == outcomes{MQB_SETTLE_OK});
    reader->free_batch(*first);
    batches later(*reader, 1);
    CHECK(later.payloads == strings{"b"});
    later.free();
}

TEST_CASE("the exception of an acknowledgement decides its outcome and those behind it") {
    const auto settle = [](const std::string& failure) {
        auto reader = reader_of({"a", failure, "b"});
        batches taken(*reader, 3);
        const outcomes results = taken.settle();
        taken.free();
        return results;
    };
    CHECK(settle("ack:rejected") == outcomes{MQB_SETTLE_OK, MQB_SETTLE_GONE, MQB_SETTLE_OK});
    CHECK(settle("ack:lost") == outcomes{MQB_SETTLE_OK, MQB_SETTLE_GONE, MQB_SETTLE_GONE});
    CHECK(settle("ack:busy").at(1) == MQB_SETTLE_RETRY);
}

TEST_CASE("a message that cannot be given back ends the connection") {
    auto reader = reader_of({"give_back:busy", "a"});
    batches(*reader, 1).free();
    auto next = reader->receive(1);
    CHECK(next->wait() == sdk::status::disconnected);
    CHECK(next->text() == "cannot give a message back: busy");
}

TEST_CASE("a simple input reports its lag") {
    auto reader = reader_of({"a", "b"});
    testing::operation<mqb_control> call(reader->host);
    call.raw().id = sdk::text_of("lag");
    call.raw().answer = [](mqb_control* /*call*/, mqb_text json) { server().calls.emplace_back(sdk::view(json)); };
    call.started(reader->raw()->table->control(reader->raw(), &call.raw()));
    CHECK(call.wait() == sdk::status::done);
    CHECK(server().calls == strings{R"({"messages":2})"});
}

TEST_CASE("the exception of a simple output decides the outcome of its message and of those behind it") {
    const auto send = [](const std::string& failure, sdk::status expected) {
        testing::publisher writer(scripted, "{}");
        REQUIRE(writer.connect() == sdk::status::done);
        const auto sent = writer.send({testing::message_of("a"), testing::message_of(failure), testing::message_of("b")});
        CHECK(sent->wait() == expected);
        return outcomes{sent->outcomes[0].result, sent->outcomes[1].result, sent->outcomes[2].result};
    };
    CHECK(send("publish:rejected", sdk::status::done) == outcomes{MQB_DONE, MQB_REFUSED, MQB_DONE});
    CHECK(send("publish:busy", sdk::status::retry) == outcomes{MQB_DONE, MQB_UNSENT, MQB_UNSENT});
    CHECK(send("publish:lost", sdk::status::disconnected) == outcomes{MQB_DONE, MQB_UNCERTAIN, MQB_UNSENT});
    CHECK(send("publish:odd", sdk::status::disconnected) == outcomes{MQB_DONE, MQB_UNCERTAIN, MQB_UNSENT});
}
