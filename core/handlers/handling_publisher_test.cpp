#include "core/handlers/handling_publisher.hpp"
#include "core/handlers/whole_answers.hpp"
#include "core/structural/branches_test.hpp"

#include <doctest/doctest.h>

using namespace mqb::core;

namespace {

using lines = std::vector<std::string>;

// The output keeps what it is sent.
struct keeping_output final : publisher {
    explicit keeping_output(timers& clock) : by(clock) {}
    status connect(call&) override { return status::ok; }
    status send(send_call& c) override {
        for (std::uint32_t k = 0; k < c.messages.count; ++k) {
            const message m = c.messages.copy(k);
            seen.push_back(m);
            payloads.emplace_back(m.payload.text());
            correlations.emplace_back(text_of(m.metadata, "correlation_id"));
        }
        return by.send(c);
    }
    void cancel(call& c) override { by.cancel(c); }
    status close(call&) override { return status::ok; }
    void listen(event_sink*) override {}

    scripted_publisher by;
    std::vector<message> seen;  // buffers are gone
    lines payloads, correlations;
};

struct setting {
    explicit setting(handling_publisher::rules how = {.handler_takes_several = true, .output_takes_several = true}) {
        auto made = std::make_unique<scripted_branch>(clock);
        handler = made.get();
        all = std::make_unique<handling_publisher>(std::move(made), output, how, box);
    }
    void run(named_send& s) const {
        const status answer = all->send(s);
        if (answer != status::pending) s.answers.push_back(answer);
    }
    // The handler answers its oldest send.
    void handle(const std::vector<std::pair<std::uint32_t, std::string>>& answers, std::string_view letters) const {
        for (const auto& [k, text] : answers) handler->respond(k, text);
        handler->by.answer(letters);
    }
    lines& sent() { return output.by.log; }

    mailbox box;
    manual_timers clock{box};
    keeping_output output{clock};
    scripted_branch* handler = nullptr;
    std::unique_ptr<handling_publisher> all;
};

}  // namespace

TEST_CASE("what a handler answers is published; without an answer a message is filtered, and what it does not take fails") {
    setting s;
    named_send c{"abcde"};
    s.run(c);
    CHECK(c.answers.empty());
    s.handle({{2, "C"}, {0, "A"}}, "ddfra");  // c is done with an answer, but said to be filtered: the answer counts
    CHECK(s.sent() == lines{"AC"});
    CHECK(c.answers.empty());
    s.output.by.answer("dd");
    CHECK(c.answers == std::vector{status::ok});
    CHECK(c.results() == "dfdra");
    CHECK(c.texts.of(3) == "handler: no r");
    CHECK(c.texts.of(4) == "handler: no a");
}

TEST_CASE("a published message has the id and lane of the one that it answers, and a correlation") {
    setting s;
    s.output.by.script = {"dddd"};
    named_send c{"aB"};
    c.messages_[0].id[0] = 7;
    c.messages_[1].id[15] = 9;
    c.messages_[1].delivery_count = 3;
    const text_edit edit{"correlation_id", "q-1"};
    const counted_block asked = edited({}, std::span{&edit, 1});
    c.messages_[1].metadata = asked.get();
    s.run(c);
    s.handle({{0, "x"}, {1, "y"}, {1, "z"}, {0, "w"}}, "dd");
    CHECK(c.results() == "dd");
    CHECK(s.sent() == lines{"xwyz"});
    REQUIRE(s.output.seen.size() == 4);
    CHECK(s.output.seen[0].id == c.messages_[0].id);
    CHECK(s.output.seen[2].id == c.messages_[1].id);
    CHECK(s.output.seen[3].lane == 'B');
    CHECK(s.output.seen[3].delivery_count == 3);
    CHECK(s.output.correlations == lines{"07000000000000000000000000000000", "07000000000000000000000000000000", "q-1", "q-1"});
    // Of several the others have ids of their own, the same ones when they come again.
    const auto other = s.output.seen[1].id;
    CHECK(other != c.messages_[0].id);
    CHECK((other[6] & 0xf0) == 0x80);
    CHECK((other[8] & 0xc0) == 0x80);
    s.output.by.script = {"dd"};
    named_send again{"a"};
    again.messages_[0].id[0] = 7;
    s.run(again);
    s.handle({{0, "x"}, {0, "w"}}, "d");
    CHECK(s.output.seen.at(5).id == other);
}

TEST_CASE("of several messages that are published for one the worst outcome counts") {
    setting s;
    s.output.by.script = {"ddrfaddd"};
    named_send c{"abcd"};
    s.run(c);
    s.handle({{0, "x"}, {0, "y"}, {1, "r"}, {1, "f"}, {2, "a"}, {2, "b"}, {3, "p"}, {3, "q"}}, "dddd");
    CHECK(c.results() == "dr*a*d");  // a part of the second and of the third is there
    CHECK(c.texts.of(1) == "no r");
    CHECK(c.texts.of(2) == "no a");
    s.output.by.script = {"fd"};
    named_send both{"a"};
    s.run(both);
    s.handle({{0, "x"}, {0, "y"}}, "d");
    CHECK(both.results() == "d");  // one of them was delivered
}

TEST_CASE("the output gets the answers in the order of the sends, whichever the handler has finished first") {
    setting s;
    named_send first{"a"}, second{"b"};
    s.run(first);
    s.run(second);
    REQUIRE(s.handler->by.pending.size() == 2);
    std::swap(s.handler->by.pending[0], s.handler->by.pending[1]);
    s.handle({{0, "B"}}, "d");
    CHECK(s.sent().empty());
    s.handle({{0, "A"}}, "d");
    CHECK(s.sent() == lines{"A", "B"});
    s.output.by.answer("d");
    s.output.by.answer("d");
    CHECK(first.results() == "d");
    CHECK(second.results() == "d");
}

TEST_CASE("a handler and an output that take one send at a time get one at a time") {
    setting s{{.handler_takes_several = false, .output_takes_several = false}};
    named_send first{"a"}, second{"b"}, third{"c"};
    for (named_send* c : {&first, &second, &third}) s.run(*c);
    CHECK(s.handler->by.log == lines{"a"});
    s.handle({{0, "A"}}, "d");
    CHECK(s.handler->by.log == lines{"a", "b"});
    s.handle({{0, "B"}}, "d");
    CHECK(s.sent() == lines{"A"});
    s.output.by.answer("d");
    CHECK(first.results() == "d");
    CHECK(s.sent() == lines{"A", "B"});
    CHECK(s.handler->by.log == lines{"a", "b", "c"});
    s.handle({}, "d");
    s.output.by.answer("d");
    CHECK(second.results() == "d");
    CHECK(third.results() == "f");
    CHECK(third.answers == std::vector{status::ok});
}

TEST_CASE("what is behind a message that does not go through in its lane stays unsent, until the caller knows") {
    setting s{{.handler_takes_several = true, .output_takes_several = true, .keeps_order = true}};
    named_send first{"abX"}, second{"cY"}, third{"d"};
    s.run(first);
    s.run(second);
    s.handle({{1, "B"}, {2, "x"}}, "add");  // a comes again: B must not be published before
    CHECK(s.sent() == lines{"x"});
    s.handle({{0, "C"}, {1, "y"}}, "dd");
    CHECK(s.sent() == lines{"x", "y"});
    s.output.by.answer("d");
    CHECK(first.results() == "aud");
    s.output.by.answer("d");
    CHECK(second.results() == "ud");
    s.run(third);
    s.handle({{0, "D"}}, "d");
    s.output.by.answer("d");
    CHECK(third.results() == "d");
    CHECK(s.sent() == lines{"x", "y", "D"});
}

TEST_CASE("what the output does not take breaks the lane of what the handler still has") {
    setting s{{.handler_takes_several = true, .output_takes_several = true, .keeps_order = true}};
    named_send first{"aX"}, second{"bY"};
    s.run(first);
    s.run(second);
    s.handle({{0, "A"}, {1, "x"}}, "dd");
    s.output.by.answer("ad");
    CHECK(first.results() == "ad");
    s.handle({{0, "B"}, {1, "y"}}, "dd");
    CHECK(s.sent() == lines{"Ax", "y"});
    s.output.by.answer("d");
    CHECK(second.results() == "ud");
}

TEST_CASE("a send may be cancelled while it waits, at the handler, ready, and at the output") {
    setting s{{.handler_takes_several = false, .output_takes_several = false}};
    named_send first{"a"}, second{"b"}, third{"c"};
    for (named_send* c : {&first, &second, &third}) s.run(*c);
    s.all->cancel(third);
    CHECK(third.answers.empty());
    s.box.deliver_all();
    CHECK(third.answers == std::vector{status::cancelled});
    CHECK(third.results() == "u");

    s.handle({{0, "A"}}, "d");  // the first is at the output, the second at the handler
    s.all->cancel(second);
    CHECK(s.handler->by.cancelled.size() == 1);
    s.handle({{0, "B"}}, "d");
    CHECK(second.answers == std::vector{status::cancelled});
    CHECK(second.results() == "u");  // what it would have published is not there
    named_send fourth{"de"};
    s.run(fourth);
    s.handle({{0, "D"}}, "dd");  // ready: the output is busy
    s.all->cancel(fourth);
    s.box.deliver_all();
    CHECK(fourth.answers == std::vector{status::cancelled});
    CHECK(fourth.results() == "uf");
    s.all->cancel(first);
    CHECK(s.output.by.cancelled.size() == 1);
    s.output.by.answer("?", status::cancelled);
    CHECK(first.answers == std::vector{status::cancelled});
    CHECK(first.results() == "?");
    CHECK(s.sent() == lines{"A"});
}

TEST_CASE("a flush goes to the handler and then to the output; a response goes to who asked, once") {
    setting s;
    named_send flush{""};
    s.handler->by.script = {""};
    s.output.by.script = {""};
    s.run(flush);
    CHECK(flush.answers == std::vector{status::ok});
    CHECK(s.sent() == lines{""});

    struct asking : named_send {
        using named_send::named_send;
        lines got;
    } c{"ab"};
    c.answer = [](send_call& self, std::uint32_t index, const message& m) {
        static_cast<asking&>(self).got.push_back(std::to_string(index) + std::string{m.payload.text()});
    };
    s.run(c);
    s.handle({{1, "x"}, {1, "y"}}, "dd");
    REQUIRE(s.output.by.pending.size() == 1);
    send_call& below = *s.output.by.pending.front();
    message response;
    response.payload = {reinterpret_cast<const std::uint8_t*>("!"), 1, nullptr};
    below.answer(below, 0, response);
    below.answer(below, 1, response);
    s.output.by.answer("dd");
    CHECK(c.got == lines{"1!"});
    CHECK(c.results() == "fd");

    named_send last{""};  // with what the send before has left
    s.handler->by.script = {""};
    s.output.by.script = {""};
    s.run(last);
    CHECK(last.answers == std::vector{status::ok});
}

TEST_CASE("a handler's answers count with the outcome alone, and are bounded") {
    mailbox box;
    manual_timers clock{box};
    auto made = std::make_unique<scripted_branch>(clock);
    scripted_branch& handler = *made;
    whole_answers whole{std::move(made), 300};
    struct asking : named_send {
        using named_send::named_send;
        lines got;
    } c{"abc"};
    c.answer = [](send_call& self, std::uint32_t index, const message& m) {
        static_cast<asking&>(self).got.push_back(std::to_string(index) + std::string{m.payload.text()});
    };
    CHECK(whole.send(c) == status::pending);
    handler.respond(0, "x");
    handler.respond(1, "y");
    handler.respond(2, "z");  // over 300 bytes with 128 each
    CHECK(c.got.empty());
    handler.by.answer("udd");
    CHECK(c.got == lines{"1y"});
    CHECK(c.results() == "udr");
    CHECK(c.texts.of(2) == "the output for this batch exceeds 300 bytes (max_in_flight_bytes)");
}
