// How the sends of a request end: in which order, cancelled, at a shutdown, with what a connection says.
#include "core/structural/asking_test.hpp"

using namespace mqb::core;
using namespace mqb::core::asking;

TEST_CASE("a question that is cancelled is never taken for one that failed, and an answer that came still is asked for again") {
    setting s{{.forwards_failures = true}};
    known_send x{"abcd"};
    s.run(*s.top, x);
    s.top->cancel(x);
    REQUIRE(s.asked().by.cancelled.size() == 1);
    CHECK(x.answers.empty());
    s.asked().respond(1, "B");
    s.asked().by.answer("?dua", status::cancelled);
    CHECK(x.answers == std::vector{status::cancelled});
    CHECK(x.results() == "??ua");
    CHECK(s.log(1).empty());
}

TEST_CASE("a cancel reaches the next endpoint where the answers are there") {
    setting s;
    known_send x{"a"};
    s.run(*s.top, x);
    s.asked().respond(0, "A");
    s.asked().by.answer("d");
    s.top->cancel(x);
    CHECK(s.asked().by.cancelled.empty());
    REQUIRE(s.next().by.cancelled.size() == 1);
    s.next().by.answer("?", status::cancelled);
    CHECK(x.answers == std::vector{status::cancelled});
    CHECK(x.results() == "?");
    s.top->cancel(x);  // nobody has it any more
    CHECK(s.next().by.cancelled.size() == 1);
}

TEST_CASE("at a shutdown only what is refused counts as failed, and a connection that stops makes nothing go on") {
    setting s{{.forwards_failures = true}};
    known_send before{"ab"};
    s.run(*s.top, before);
    s.asked().by.answer("?a", status::cancelled);  // its link was stopped
    CHECK(before.results() == "?a");
    CHECK(before.answers == std::vector{status::cancelled});
    s.links.end_pauses();
    known_send x{"abc"};
    s.run(*s.top, x);
    s.asked().by.answer("a?r");
    CHECK(s.going_on() == strings{"c:c!no r"});
    s.next().by.answer("d");
    CHECK(x.results() == "a?d");
}

TEST_CASE("answers go on in the order of the sends where both endpoints keep it, else as they come") {
    for (const bool keeps : {true, false}) {
        setting s{{.keeps_order = keeps}};
        known_send first{"ab"}, second{"c"}, third{"d"};
        for (known_send* x : {&first, &second, &third}) s.run(*s.top, *x);
        CHECK(s.log(0) == strings{"ab", "c", "d"});
        const auto answer_to = [&](std::size_t which, std::string_view text) {
            std::swap(s.asked().by.pending[0], s.asked().by.pending[which]);
            s.asked().respond(0, text);
            s.asked().by.answer(std::string(s.asked().by.pending.front()->messages.count, 'd'));
        };
        answer_to(1, "C");
        CHECK(s.log(1) == (keeps ? strings{} : strings{"C"}));
        s.script(1, keeps ? std::deque<std::string>{"d", "d"} : std::deque<std::string>{"d"});
        answer_to(0, "A");
        CHECK(s.log(1) == (keeps ? strings{"A", "C"} : strings{"C", "A"}));
        CHECK(first.results() == "dd");
        CHECK(first.answers == std::vector{status::ok});
        if (keeps) CHECK(second.answers == std::vector{status::ok});
        CHECK(third.answers.empty());
    }
}

TEST_CASE("a send that waits for one before it can be cancelled, by mail, and a close waits for that") {
    setting s{{.keeps_order = true}};
    known_send first{"a"}, second{"b"}, third{"c"};
    for (known_send* x : {&first, &second, &third}) s.run(*s.top, *x);
    std::swap(s.asked().by.pending[0], s.asked().by.pending[1]);
    s.asked().respond(0, "B");
    s.asked().by.answer("d");
    s.top->cancel(second);
    s.top->cancel(second);
    CHECK(second.answers.empty());
    told<call> closing;
    CHECK(s.top->close(closing) == status::pending);
    CHECK(s.asked().by.closes == 0);
    s.top->cancel(closing);
    while (s.box.deliver_all()) {}
    CHECK(second.answers == std::vector{status::cancelled});
    CHECK(second.results() == "?");
    CHECK(closing.answers == std::vector{status::ok});
    CHECK(s.asked().by.closes + s.next().by.closes == 2);
    CHECK(s.log(1).empty());
}

TEST_CASE("what is cancelled makes way for what waits behind it") {
    setting s{{.keeps_order = true}};
    known_send first{"a"}, second{"b"};
    s.run(*s.top, first);
    s.run(*s.top, second);
    std::swap(s.asked().by.pending[0], s.asked().by.pending[1]);
    s.asked().respond(0, "B");
    s.asked().by.answer("d");
    s.top->cancel(first);
    s.script(1, {"d"});
    s.asked().by.answer("u", status::cancelled);
    CHECK(first.answers == std::vector{status::cancelled});
    CHECK(second.answers == std::vector{status::ok});
    CHECK(s.log(1) == strings{"B"});
}

TEST_CASE("an empty send goes to the one that is asked, then, behind all answers, to the next") {
    for (const bool keeps : {true, false}) {
        setting s{{.keeps_order = keeps}};
        known_send x{"a"};
        named_send flush{""};
        s.run(*s.top, x);
        s.run(*s.top, flush);
        CHECK(s.log(0) == strings{"a", ""});
        std::swap(s.asked().by.pending[0], s.asked().by.pending[1]);
        s.asked().by.answer("");
        CHECK(s.log(1).empty());
        s.asked().respond(0, "A");
        s.asked().by.answer("d");
        CHECK(s.log(1) == strings{"A", ""});
        s.next().by.answer("d");
        CHECK(flush.answers.empty());
        s.next().by.answer("", status::retry);
        CHECK(flush.answers == std::vector{status::retry});
        CHECK(x.answers == std::vector{status::ok});
    }
}

TEST_CASE("what an endpoint says of its connection counts where something is left of it") {
    // what x says with which outcomes, what y says, what comes of both
    struct row {
        status asked;
        const char* outcomes;
        status next, both;
    };
    for (const row& r :
         {row{status::rejected, "r", status::ok, status::ok}, row{status::bad_config, "u", status::ok, status::bad_config},
          row{status::disconnected, "a", status::disconnected, status::retry}, row{status::ok, "r", status::rejected, status::rejected},
          row{status::rejected, "u", status::ok, status::rejected}}) {
        setting s{{.forwards_failures = true}};
        known_send x{"a"};
        s.run(*s.top, x);
        s.asked().by.pending.front()->texts.set(whole_call, "down");
        s.asked().by.answer(r.outcomes, r.asked);
        if (!s.next().by.pending.empty()) {
            s.next().by.pending.front()->texts.set(whole_call, "up");
            s.next().by.answer("d", r.next);
        }
        CHECK(x.answers == std::vector{r.both});
        if (r.both == status::ok) continue;
        CHECK(x.texts.of(whole_call) == (r.both == r.asked ? "output.x: down" : "output.y: up"));
    }
}

TEST_CASE("many sends, answered or not, leave nothing behind") {
    static std::int64_t held = 0;
    const auto take = [](buffer_owner*) { ++held; };
    const auto give = [](buffer_owner*) { --held; };
    buffer_owner owner{sizeof(buffer_owner), 0, 1, take, give};
    message answer;
    answer.payload = {reinterpret_cast<const std::uint8_t*>("A"), 1, &owner};
    setting s{{.keeps_order = true, .forwards_failures = true}};
    for (int n = 0; n < 1000; ++n) {
        known_send x{"abc"};
        s.run(*s.top, x);
        send_call& question = *s.asked().by.pending.front();
        question.answer(question, 0, answer);
        question.answer(question, 2, answer);
        CHECK(held == 2);
        if (n % 3 == 0) {
            s.top->cancel(x);
            s.asked().by.answer("d?d", status::cancelled);
        } else {
            s.script(1, {n % 3 == 1 ? "ddd" : "adr"});
            s.asked().by.answer("drd");
        }
        CHECK(x.answers.size() == 1);
        CHECK(held == 0);
    }
    s.asked().by.cancelled.clear();
}
