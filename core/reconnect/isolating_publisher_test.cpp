#include "core/reconnect/isolating_publisher.hpp"

#include "core/middlewares/scripted_publisher_test.hpp"
#include "core/reconnect/reconnecting_publisher.hpp"

using namespace mqb::core;

namespace {

// Stores messages in order, and loses its connection at any of `fatal`.
struct fragile_server final : publisher {
    status connect(call&) override {
        CHECK(!is_connected);
        CHECK(pending.empty());
        is_connected = true;
        return status::ok;
    }
    status send(send_call& request) override {
        pending.push_back(&request);
        return status::pending;
    }
    void cancel(call&) override {}
    status close(call&) override { return status::ok; }
    void listen(event_sink*) override {}

    void respond() {
        send_call& request = *pending.front();
        pending.pop_front();
        for (std::uint32_t index = 0; is_connected && index < request.messages.count; ++index) {
            const std::string_view name = request.messages[index].payload.text();
            is_connected = fatal.find(name) == std::string::npos;
            if (!is_connected) break;
            stored += name;
            request.outcomes[index].set(send_result::done);
        }
        request.done(request, is_connected ? status::ok : status::disconnected);
    }

    std::string fatal, stored;
    std::deque<send_call*> pending;
    bool is_connected = false;
};

struct fragile_link {
    explicit fragile_link(std::string fatal, std::uint64_t patience_ns = 0) {
        auto leaf = std::make_unique<fragile_server>();
        server = leaf.get();
        server->fatal = std::move(fatal);
        const isolating_publisher::settings settings{patience_ns, true};
        auto isolating = std::make_unique<isolating_publisher>(std::move(leaf), settings, box, clock);
        link = std::make_unique<reconnecting_publisher>(std::move(isolating), box, clock, 1'000'000'000);
        call connecting;
        REQUIRE(link->connect(connecting) == status::ok);
    }
    void send(named_send& request) const {
        for (message& item : request.messages_) item.id[0] = static_cast<std::uint8_t>(item.payload.text()[0]);
        REQUIRE(link->send(request) == status::pending);
    }
    void run(int steps = 2000) {
        for (; steps > 0; --steps) {
            if (box.deliver_all()) continue;
            if (server->pending.empty())
                until_next(clock, box);
            else
                server->respond();
        }
    }
    [[nodiscard]] std::string sorted() const {
        std::string names = server->stored;
        std::ranges::sort(names);
        return names;
    }

    mailbox box;
    manual_timers clock{box};
    fragile_server* server = nullptr;
    std::unique_ptr<reconnecting_publisher> link;
};

}  // namespace

TEST_CASE("messages that break the connection fail alone, and the others arrive once") {
    fragile_link test{"xy"};
    named_send first{"axb"}, second{"cdy"}, retry{"x"}, last{"xy"};
    test.send(first);
    test.send(second);
    test.run();
    CHECK(first.results() + second.results() == "daddda");
    CHECK(test.sorted() == "abcd");
    test.send(retry);
    test.run();
    CHECK(retry.results() == "a");
    test.server->fatal.clear();
    test.send(last);
    test.run();
    CHECK(last.results() == "dd");
    CHECK(test.link->is_at_rest());
}

TEST_CASE("an outage blames no message, whenever it ends") {
    for (int steps = 0; steps < 80; ++steps) {
        CAPTURE(steps);
        fragile_link test{"abcde"};
        named_send first{"abc"}, second{"de"};
        test.send(first);
        test.send(second);
        test.run(steps);
        test.server->fatal.clear();
        test.run();
        CHECK(first.results() + second.results() == "ddddd");
        CHECK(test.sorted() == "abcde");
    }
}

TEST_CASE("nothing overtakes a failing message while the patience lasts") {
    fragile_link test{"x", UINT64_MAX};
    named_send request{"axb"};
    test.send(request);
    test.run();
    test.server->fatal.clear();
    test.run();
    CHECK(test.server->stored == "axb");
}

TEST_CASE("a cancel at any step of a search completes each send once") {
    for (int steps = 0; steps < 80; ++steps) {
        CAPTURE(steps);
        fragile_link test{"x"};
        named_send first{"axb"}, second{"cd"};
        test.send(first);
        test.send(second);
        test.run(steps);
        if (first.answers.empty()) test.link->cancel(first);
        test.run();
        CHECK(first.answers.size() == 1);
        CHECK(second.answers.size() == 1);
        CHECK(second.results() == "dd");
        CHECK(test.link->is_at_rest());
    }
}
