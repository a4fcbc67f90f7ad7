// Calls that broker endpoints run on the caller's thread.
#include <mqb/sdk/broker/consumer.hpp>
#include <mqb/sdk/broker/publisher.hpp>
#include <mqb/sdk/plugin.hpp>
#include <mqb/sdk/testing/handles.hpp>

#include <doctest/doctest.h>

namespace sdk = mqb::sdk;
namespace broker = mqb::sdk::broker;
namespace testing = mqb::sdk::testing;

namespace {

// A call runs inline only if it finds the endpoint's thread idle, so tests repeat it.
constexpr int rounds = 300;

struct client_state {
    const std::thread::id route_thread = std::this_thread::get_id();
    std::atomic<bool> opts_in{true}, fails_inline{false}, has_room{true}, stalls{false}, is_stalled{false};
    std::atomic<int> inline_calls{0}, forbidden_calls{0};
    std::string transcript;  // unguarded, so that ThreadSanitizer checks the base class's exclusion

    bool is_inline() const { return std::this_thread::get_id() == route_thread; }
    void note(std::string_view text) {
        inline_calls += is_inline() ? 1 : 0;
        if (is_inline() && fails_inline) throw sdk::disconnected("broken pipe");
        transcript += text;
    }
};
client_state* client = nullptr;

struct fixture : client_state {
    fixture() { client = this; }
};

template <class Base>
class test_endpoint : public Base {
public:
    using Base::Base;

protected:
    void open() override {}
    void close() noexcept override { client->forbidden_calls += client->is_inline() ? 1 : 0; }
    void serve() override {
        client->forbidden_calls += client->is_inline() ? 1 : 0;
        if (!client->stalls) return;
        client->is_stalled = true;
        client->is_stalled.notify_all();
        client->stalls.wait(true);
    }
    pollfd watched() override { return {-1, 0, 0}; }
    bool can_run_inline(broker::inline_call /*call*/) noexcept override { return client->opts_in; }
};

class writer final : public test_endpoint<broker::publisher> {
public:
    writer(const sdk::context& creation, const sdk::no_config& /*config*/) : test_endpoint(creation, broker::settings{}) {}
    ~writer() override { stop(); }
    static sdk::promises promise(const sdk::no_config& /*config*/) { return sdk::promises().ordered().concurrent(); }

private:
    bool publish(broker::ticket number, sdk::message_view message) override {
        if (message.text() == "large" && !client->has_room) return false;
        client->note(message.text());
        confirmed(number);
        return true;
    }
};

class reader final : public test_endpoint<broker::consumer<int>> {
public:
    reader(const sdk::context& creation, const sdk::no_config& /*config*/) : test_endpoint(creation) {}
    ~reader() override { stop(); }
    static sdk::promises promise(const sdk::no_config& /*config*/) { return sdk::promises().acknowledges(sdk::settles::message); }

private:
    void take(sdk::batch& batch, std::vector<int>& receipts, const sdk::receive_call& /*call*/) override {
        if (!is_asked()) ++client->forbidden_calls;
        broker::arrival().add_to(batch, "payload");
        receipts.push_back(next_++);
    }
    bool is_drained() override { return false; }
    bool record(const int& receipt, const sdk::settle_entry& /*entry*/) override {
        client->note(sdk::join('+', receipt));
        return true;
    }
    void reply(const int& /*receipt*/, sdk::message_view /*request*/, sdk::message_view /*response*/) override {}
    void give_back(const int& receipt) override { client->note(sdk::join('-', receipt)); }

    int next_ = 0;
};

const mqb_factory& factory() { return sdk::offer_endpoint<"test", sdk::no_config, reader, writer>::factory; }

// Lets the endpoint's thread return to poll(), also on a single core.
void yield_to_endpoint() { std::this_thread::sleep_for(std::chrono::microseconds(50)); }

}  // namespace

TEST_CASE_FIXTURE(fixture, "only small sends of a publisher that opts in run inline") {
    const std::string large_payload(65537, 'x');
    std::vector messages{testing::message_of("a")};
    bool expects_inline = false;
    SUBCASE("small") { expects_inline = true; }
    SUBCASE("not opted in") { opts_in = false; }
    SUBCASE("many messages") { messages.resize(17, testing::message_of("a")); }
    SUBCASE("many bytes") { messages = {testing::message_of(large_payload)}; }
    testing::publisher output(factory(), "{}");
    REQUIRE(output.connect() == sdk::status::done);
    for (int round = 0; round < rounds; ++round) {
        yield_to_endpoint();
        REQUIRE(output.send(messages)->outcomes[0].result == MQB_DONE);
    }
    CHECK((inline_calls > 0) == expects_inline);
    CHECK(forbidden_calls == 0);
}

TEST_CASE_FIXTURE(fixture, "a send neither waits for nor overtakes earlier ones") {
    testing::publisher output(factory(), "{}");
    REQUIRE(output.connect() == sdk::status::done);
    SUBCASE("the connection works") {}
    SUBCASE("the client has no room") { has_room = false; }
    SUBCASE("the endpoint's thread is blocked") {
        stalls = true;
        is_stalled.wait(false);
    }
    std::deque<std::string> payloads;
    std::string expected;
    std::vector<std::unique_ptr<testing::sending>> sends;
    for (int round = 0; round < rounds; ++round) {
        expected += payloads.emplace_back(round == 0 ? "large" : sdk::join(' ', round));
        sends.push_back(output.start_send({testing::message_of(payloads.back())}));
        if (round % 3 == 0) yield_to_endpoint();
    }
    has_room = true;
    stalls = false;
    stalls.notify_all();
    for (const auto& send : sends) REQUIRE(send->wait() == sdk::status::done);
    CHECK(transcript == expected);
}

TEST_CASE_FIXTURE(fixture, "an inline send that fails is uncertain, and the endpoint's thread closes the connection") {
    fails_inline = true;
    testing::publisher output(factory(), "{}");
    REQUIRE(output.connect() == sdk::status::done);
    std::unique_ptr<testing::sending> send;
    for (int round = 0; round < rounds && inline_calls == 0; ++round) {
        yield_to_endpoint();
        send = output.send({testing::message_of("a"), testing::message_of("b")});
    }
    CHECK(send->wait() == sdk::status::disconnected);
    CHECK(send->text() == "broken pipe");
    CHECK(send->outcomes[0].result == MQB_UNCERTAIN);
    CHECK(send->outcomes[1].result == MQB_UNSENT);
    CHECK(output.connect() == sdk::status::done);
    CHECK(forbidden_calls == 0);
}

TEST_CASE_FIXTURE(fixture, "inline and queued settlements keep their order") {
    std::string expected;
    int inline_receives = 0;
    {
        testing::consumer input(factory(), "{}");
        REQUIRE(input.connect() == sdk::status::done);
        for (int round = 0; round < rounds; ++round) {
            if (round % 3 == 0) yield_to_endpoint();
            const auto batch = input.receive(8);
            inline_receives += batch->was_pending() ? 0 : 1;
            opts_in = round % 5 != 0;
            if (round % 2 == 0) input.settle_all(*batch);
            input.free_batch(*batch);
            opts_in = true;
            expected += sdk::join(round % 2 == 0 ? '+' : '-', round);
        }
    }
    CHECK(transcript == expected);
    CHECK(inline_receives > 0);
    CHECK(inline_calls > 0);
    CHECK(forbidden_calls == 0);
}

TEST_CASE_FIXTURE(fixture, "an inline settlement that fails reports its messages as gone") {
    fails_inline = true;
    testing::consumer input(factory(), "{}");
    REQUIRE(input.connect() == sdk::status::done);
    std::int32_t result = MQB_SETTLE_OK;
    for (int round = 0; round < rounds && inline_calls == 0; ++round) {
        const auto batch = input.receive(8);
        yield_to_endpoint();
        result = input.settle(batch->raw().batch, {0}).front();
        input.free_batch(*batch);
    }
    CHECK(result == MQB_SETTLE_GONE);
    CHECK(input.receive(8)->wait() == sdk::status::disconnected);
    CHECK(forbidden_calls == 0);
}
