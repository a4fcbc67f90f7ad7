#include "core/structural/reader.hpp"

#include "core/middlewares/hand_source_test.hpp"
#include "core/structural/branches_test.hpp"
#include "core/structural/reader_publisher.hpp"

#include <optional>

using namespace mqb::core;

namespace {

using strings = std::vector<std::string>;

struct warnings final : logger {
    [[nodiscard]] log_level lowest() const noexcept override { return log_level::warning; }
    void write(log_level, std::string_view, std::string_view endpoint, std::string_view text) noexcept override {
        lines.push_back(std::string{endpoint} + ": " + std::string{text});
    }
    strings lines;
};

// Messages that ask, and the answers that they get: "0:a <id of a>".
struct triggers : named_send {
    explicit triggers(std::string letters) : named_send(std::move(letters)) {
        for (std::size_t i = 0; i < names.size(); ++i) messages_[i].id[0] = static_cast<std::uint8_t>(names[i]);
        answer = [](send_call& c, std::uint32_t i, const message& m) {
            auto& self = static_cast<triggers&>(c);
            CHECK(m.id == self.messages_[i].id);
            self.got.push_back(std::to_string(i) + ":" + std::string{m.payload.text()} + ' ' +
                               std::string{text_of(m.metadata, "mqb.reader.message_id").substr(0, 8)});
        };
    }
    strings got;
};

struct setting {
    explicit setting(bool can_reject = false) {
        auto made = std::make_unique<hand_source>();
        from = made.get();
        reader_publisher::settings how;
        how.path = "output.reader";
        how.can_reject = can_reject;
        top.emplace(std::move(made), how, box, clock, stage_log{log_, "reader", "r", "output"}, &links);
    }
    void run(named_send& s) {
        const status answer = top->send(s);
        if (answer != status::pending) s.answers.push_back(answer);
    }
    // Something comes back to the receive that waits.
    void come_back(status answer) const {
        receive_call& c = *std::exchange(from->waiting, nullptr);
        c.done(c, answer);
    }
    void deliver() {
        while (box.deliver_all()) {}
    }
    mailbox box;
    manual_timers clock{box};
    warnings log_;
    chain_links links;
    hand_source* from = nullptr;
    std::optional<reader_publisher> top;
};

const std::vector ok{status::ok};
const std::vector cancelled{status::cancelled};

}  // namespace

TEST_CASE("each message is answered with one that is read, in order, which is acknowledged then; what is left over fails for now") {
    setting s;
    triggers x{"xyz"};
    s.run(x);
    CHECK(s.from->asked == std::vector<std::uint32_t>{3});
    CHECK(x.answers.empty());
    s.from->come("ab");
    CHECK(x.answers == ok);
    CHECK(x.results() == "dda");
    CHECK(x.outcomes_[0].delivered());
    CHECK(x.got == strings{"0:a 00000000", "1:b 00000000"});
    CHECK(x.texts.of(2) == "output.reader: no message was available for this request");
    CHECK(s.from->settled == strings{"a b"});
    CHECK(s.from->freed == strings{"ab"});
    s.from->script = {"c"};
    triggers at_once{"w"};
    s.run(at_once);
    CHECK(at_once.answers == ok);
    CHECK(at_once.got == strings{"0:c 00000000"});
}

TEST_CASE("the answer names the message that was read, and keeps its metadata") {
    setting s;
    triggers x{"x"};
    std::string metadata;
    x.answer = [](send_call& c, std::uint32_t, const message& m) {
        static_cast<triggers&>(c).got = {std::string{text_of(m.metadata, "mqb.reader.message_id")},
                                         std::string{text_of(m.metadata, "kind")}};
    };
    s.run(x);
    receive_call& c = *s.from->waiting;
    auto& b = s.from->batches.emplace_back();
    b.text = "a";
    message& m = b.messages.emplace_back();
    for (std::size_t i = 0; i < 16; ++i) m.id[i] = static_cast<std::uint8_t>(i * 17);
    const text_edit kind[] = {{"kind", "order"}};
    const counted_block block = edited({}, kind);
    m.metadata = block.get();
    c.messages = message_list{std::span<const message>{b.messages}};
    c.batch = &b;
    s.come_back(status::ok);
    CHECK(x.got == strings{"00112233-4455-6677-8899-aabbccddeeff", "order"});
}

TEST_CASE("sends are served one after the other, each with a read of its own") {
    setting s;
    triggers first{"xy"}, second{"z"}, third{"w"};
    s.run(first);
    s.run(second);
    s.run(third);
    CHECK(s.from->asked == std::vector<std::uint32_t>{2});
    s.from->script = {"b"};
    s.from->come("a");
    CHECK(first.results() == "da");
    CHECK(second.got == strings{"0:b 00000000"});
    CHECK(third.answers.empty());
    CHECK(s.from->asked == std::vector<std::uint32_t>{2, 1, 1});
    s.from->come("c");
    CHECK(third.got == strings{"0:c 00000000"});
}

TEST_CASE("what is read for a send that was cancelled is not acknowledged, and nobody gets it") {
    setting s;
    triggers first{"x"}, second{"y"};
    s.run(first);
    s.run(second);
    s.top->cancel(first);
    REQUIRE(s.from->cancelled.size() == 1);
    CHECK(first.answers.empty());
    s.from->come("a");  // it was too late
    CHECK(first.answers == cancelled);
    CHECK(first.results() == "u");
    CHECK(first.got.empty());
    CHECK(s.from->settled.empty());
    CHECK(s.from->freed == strings{"a"});
    s.from->come("a");
    CHECK(second.got == strings{"0:a 00000000"});
    CHECK(s.from->settled == strings{"a"});
}

TEST_CASE("a send that waits for one before it can be cancelled, by mail; the others keep their turns") {
    setting s;
    triggers first{"x"}, second{"y"}, third{"z"};
    s.run(first);
    s.run(second);
    s.run(third);
    s.top->cancel(second);
    CHECK(second.answers.empty());
    CHECK(s.from->cancelled.empty());
    s.deliver();
    CHECK(second.answers == cancelled);
    s.from->script = {"b"};
    s.from->come("a");
    CHECK(first.got == strings{"0:a 00000000"});
    CHECK(third.got == strings{"0:b 00000000"});
    CHECK(second.got.empty());
}

TEST_CASE("an input that has nothing now is asked again after a while, unless the send is cancelled meanwhile") {
    setting s;
    s.from->script = {"", ""};
    triggers x{"x"}, next{"y"};
    s.run(x);
    CHECK(s.from->receives == 1);
    until_next(s.clock, s.box);
    CHECK(s.from->receives == 2);
    CHECK(x.answers.empty());
    s.run(next);
    CHECK(s.from->receives == 2);
    s.top->cancel(x);
    CHECK(x.answers.empty());
    s.deliver();
    CHECK(x.answers == cancelled);
    s.from->come("a");
    CHECK(next.got == strings{"0:a 00000000"});
}

TEST_CASE("an input that fails for now fails the messages for now; one that has ended fails them for good, and is not asked again") {
    setting s;
    triggers x{"xy"}, late{"z"}, later{"w"};
    s.run(x);
    s.from->waiting->texts.set(whole_call, "no luck");
    s.come_back(status::retry);
    CHECK(x.results() == "aa");
    CHECK(x.texts.best(1) == "output.reader: no luck");
    s.from->script = {"!end"};
    s.run(late);
    CHECK(late.results() == "r");
    CHECK(late.texts.best(0) == "output.reader: the input has ended");
    s.run(later);
    CHECK(later.results() == "r");
    CHECK(s.from->receives == 2);
    CHECK(x.answers == ok);
    CHECK(late.answers == ok);
}

TEST_CASE("an input that can never be read says so for the whole send") {
    for (const status answer : {status::bad_config, status::rejected, status::unsupported, status::cancelled}) {
        setting s;
        triggers x{"x"};
        s.run(x);
        s.from->waiting->texts.set(whole_call, "no such place");
        s.come_back(answer);
        CHECK(x.answers == std::vector{answer});
        CHECK(x.results() == "u");
        CHECK(x.texts.of(whole_call) == "output.reader: no such place");
    }
}

TEST_CASE("a broken record refuses its message with the reason, and does not come again") {
    for (const bool can_reject : {false, true}) {
        setting s{can_reject};
        triggers x{"xyz"};
        s.run(x);
        receive_call& c = *s.from->waiting;
        const text_edit broken[] = {{"mqb.error", "cut off"}};
        const counted_block block = edited({}, broken);
        REQUIRE(s.from->give(c, "abc", false) == status::ok);
        s.from->batches.back().messages[1].metadata = block.get();
        s.come_back(status::ok);
        CHECK(x.results() == "drd");
        CHECK(x.got == strings{"0:a 00000000", "2:c 00000000"});
        CHECK(x.texts.of(1) == "output.reader: cut off");
        CHECK(s.from->settled == strings{can_reject ? "a bj(cut off) c" : "a b(cut off) c"});
        CHECK(s.log_.lines == strings{"output: reader: output.reader: malformed record: cut off"});
    }
}

TEST_CASE("the answers do not wait for the settlement, which a close waits for; one that is not recorded is told once") {
    setting s;
    s.from->settles_later = true;
    s.from->answer_of_settle = settle_result::retry;
    s.from->settle_text = "down";
    triggers x{"x"}, y{"y"};
    s.run(x);
    s.from->come("a");
    CHECK(x.answers == ok);
    s.run(y);
    s.from->come("b");
    CHECK(y.answers == ok);
    CHECK(s.from->freed.empty());
    told<call> closing;
    CHECK(s.top->close(closing) == status::pending);
    s.top->cancel(closing);
    CHECK(s.from->cancelled == std::vector<call*>{s.from->settles[0], s.from->settles[1]});
    for (settle_call* c : s.from->settles) c->done(*c, status::ok);
    CHECK(s.from->freed == strings{"a", "b"});
    CHECK(closing.answers == ok);
    CHECK(s.log_.lines ==
          strings{"output: reader: output.reader: messages that were read could not be acknowledged and may be redelivered: down"});
}

TEST_CASE("lanes that end are done at once, or when nothing is settled any more; nobody else hears of them") {
    setting s;
    struct above final : event_sink {
        void on_lanes_ending(std::span<const std::uint64_t>, std::uint64_t, std::uint64_t) override { FAIL("not ours"); }
    } sink;
    s.top->listen(&sink);
    s.from->listener->on_lanes_ending({}, 0, 5);
    CHECK(s.from->tokens == std::vector<std::uint64_t>{5});
    s.from->settles_later = true;
    triggers x{"x"};
    s.run(x);
    s.from->come("a");
    s.from->listener->on_lanes_ending({}, 0, 6);
    s.from->listener->on_lanes_ending({}, 0, 7);
    s.from->listener->on_lanes_ended(6);
    CHECK(s.from->tokens == std::vector<std::uint64_t>{5});
    s.from->settles[0]->done(*s.from->settles[0], status::ok);
    CHECK(s.from->tokens == std::vector<std::uint64_t>{5, 7});
}

TEST_CASE("a shutdown does not wait for a message that may never come") {
    setting s;
    triggers first{"x"}, second{"y"}, after{"z"};
    s.run(first);
    s.run(second);
    s.links.end_pauses();
    CHECK(first.answers.empty());
    REQUIRE(s.from->cancelled.size() == 1);
    s.from->come("!cancelled");
    s.deliver();
    CHECK(first.answers == cancelled);
    CHECK(second.answers == cancelled);
    s.run(after);
    CHECK(after.answers == cancelled);
    CHECK(after.results() == "u");
    CHECK(s.from->receives == 1);
}

TEST_CASE("where nobody wants answers nothing is read, and an empty send has nothing to finish") {
    setting s;
    named_send x{"xy"};
    s.run(x);
    CHECK(x.answers == ok);
    CHECK(x.results() == "dd");
    for (const outcome& o : x.outcomes_) CHECK(o.number == static_cast<std::uint64_t>(became::discarded));
    triggers flush{""};
    s.run(flush);
    CHECK(flush.answers == ok);
    CHECK(s.from->receives == 0);
}

TEST_CASE("a reader is for outputs, answers, and does nothing else") {
    const reader_factory factory;
    CHECK(factory.sides() == publisher_side);
    CHECK(factory.only_responds());
    CHECK(factory.promise("null", publisher_side)->flags == (promises::responds | promises::ordered | promises::concurrent));
}
