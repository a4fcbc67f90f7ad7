#include "core/structural/request.hpp"

#include "core/structural/asking_test.hpp"

using namespace mqb::core;
using namespace mqb::core::asking;

namespace {

struct fixed_promises final : nested_promises {
    fixed_promises(std::uint32_t first, std::uint32_t second, std::string type_of_second = "sink")
        : to(first), forward_to(second), type_(std::move(type_of_second)) {}
    [[nodiscard]] std::vector<std::string> all() const override { return {"/forward_to", "/to"}; }
    [[nodiscard]] result<promises> promise(std::string_view where, side) const override {
        promises out;
        out.flags = where == "/to" ? to : forward_to;
        if (out.flags == UINT32_MAX) return failure{status::bad_config, std::string{where} + " makes no sense"};
        return out;
    }
    [[nodiscard]] std::string type(std::string_view where) const override { return where == "/to" ? "asked" : type_; }
    std::uint32_t to, forward_to;
    std::string type_;
};

}  // namespace

TEST_CASE("answers go on as one batch in the order of their questions, with the ids of these, and their outcomes come back") {
    setting s;
    known_send x{"abcd"};
    s.run(*s.top, x);
    CHECK(s.log(0) == strings{"abcd"});
    CHECK(s.asked().list_of_last == x.messages_.data());
    CHECK(s.asked().wants_responses);
    s.asked().respond(2, "C");
    const text_edit from[] = {{"from", "x"}};
    const counted_block metadata = edited({}, from);
    message answer;
    answer.id[0] = 9;
    answer.lane = 5;
    answer.metadata = metadata.get();
    answer.payload = {reinterpret_cast<const std::uint8_t*>("A"), 1, nullptr};
    send_call& question = *s.asked().by.pending.front();
    question.answer(question, 0, answer);
    s.asked().respond(1, "B");
    s.asked().respond(1, "again");  // of several the first one counts
    s.asked().respond(3, "D");
    CHECK(s.log(1).empty());
    s.asked().by.answer("dddd");
    REQUIRE(s.next().by.pending.size() == 1);
    CHECK(s.going_on() == strings{"a:A", "b:B", "c:C", "d:D"});
    const message first = s.next().by.pending.front()->messages.copy(0);
    CHECK(text_of(first.metadata, "from") == "x");
    CHECK(first.lane == x.messages_[0].lane);
    CHECK_FALSE(s.next().wants_responses);
    CHECK(x.answers.empty());
    s.next().by.answer("dra?");
    CHECK(x.answers == std::vector{status::ok});
    CHECK(x.results() == "dra?");
    CHECK(x.texts.of(1) == "output.y: no r");
    CHECK(x.texts.of(2) == "output.y: no a");
}

TEST_CASE("a question that fails goes on itself with the reason, at its place; what was not tried comes back") {
    setting s{{.forwards_failures = true}};
    known_send x{"abcdef"};
    s.run(*s.top, x);
    s.asked().respond(1, "B");
    s.asked().respond(5, "unheard");
    s.asked().by.answer("rda?ua");
    CHECK(s.going_on() == strings{"a:a!no r", "b:B", "c:c!no a", "d:d!no ?", "f:f!no a"});
    s.next().by.answer("ddddd");
    CHECK(x.answers == std::vector{status::ok});
    CHECK(x.results() == "ddddud");
    for (const std::uint32_t i : {0u, 1u, 2u, 3u, 5u}) CHECK(x.outcomes_[i].delivered());
}

TEST_CASE("a failure without a text has one all the same; a question whose metadata have no room for it fails") {
    setting s{{.forwards_failures = true}};
    known_send x{"ab"};
    const std::string large((std::size_t{16} << 20) - 40, 'x');  // the most that a block may have, but for an entry
    const text_edit all_of_it[] = {{"much", large}};
    const counted_block metadata = edited({}, all_of_it);
    REQUIRE_FALSE(metadata.get().is_null());
    x.messages_[1].metadata = metadata.get();
    s.run(*s.top, x);
    send_call& c = *s.asked().by.pending.front();
    s.asked().by.pending.pop_front();
    c.outcomes[0].set(send_result::refused);
    c.outcomes[1].set(send_result::refused);
    c.done(c, status::ok);
    CHECK(s.going_on() == strings{"a:a!output.x: rejected the message"});
    s.next().by.answer("d");
    CHECK(x.results() == "dr");
    CHECK(x.texts.of(1) == "output.x: rejected the message");
}

TEST_CASE("with on_error: fail a question that fails is the caller's matter, with its place; the others go on") {
    setting s;
    known_send x{"abcd"};
    s.run(*s.top, x);
    s.asked().respond(3, "D");
    s.asked().by.answer("re?d");
    CHECK(s.going_on() == strings{"d:D"});
    s.next().by.answer("d");
    CHECK(x.results() == "re?d");
    CHECK(x.texts.of(0) == "output.x: no r");
    CHECK(x.texts.of(1) == "output.x: no e");
    known_send none{"ab"};
    s.script(0, {"ra"});
    s.run(*s.top, none);
    CHECK(none.results() == "ra");
    CHECK(none.answers == std::vector{status::ok});
    CHECK(s.log(1).size() == 1);  // an empty send would be a flush
}

TEST_CASE("what is taken without an answer is done and goes nowhere, which is told once and counted") {
    setting s;
    counting heard;
    s.top->listen(&heard);
    known_send x{"abc"};
    s.run(*s.top, x);
    s.asked().respond(1, "B");
    s.asked().by.answer("ddf");
    CHECK(s.going_on() == strings{"b:B"});
    s.next().by.answer("d");
    CHECK(x.results() == "ddf");
    s.script(0, {"dd"});
    known_send more{"de"};
    s.run(*s.top, more);
    CHECK(more.results() == "dd");
    CHECK(heard.heard == strings{"unanswered 1", "unanswered 2"});
    CHECK(s.top->unanswered() == 3);
    CHECK(s.log_.lines == strings{"output: request: output.x accepted a message without responding, so nothing is forwarded for it; "
                                  "further cases are only counted"});
    setting quiet{{.discards_answers = true}};
    quiet.script(0, {"d"});
    known_send one{"a"};
    quiet.run(*quiet.top, one);
    CHECK(one.results() == "d");
    CHECK(quiet.log_.lines.empty());
}

TEST_CASE("what the next endpoint answers goes to the caller, for the question that it belongs to") {
    setting s;
    known_send x{"abc", true};
    s.run(*s.top, x);
    s.asked().respond(0, "A");
    s.asked().respond(2, "C");
    s.asked().by.answer("drd");
    CHECK(x.got.empty());
    CHECK(s.next().wants_responses);
    s.next().respond(1, "to c");
    s.next().respond(0, "to a");
    s.next().by.answer("dd");
    CHECK(x.got == strings{"2:to c", "0:to a"});
    CHECK(x.results() == "drd");
}

TEST_CASE("a request promises what both endpoints do, and answers where the next one does") {
    using p = promises;
    const auto of = [](std::uint32_t to, std::uint32_t forward_to, std::string type = "sink") {
        return request_factory{}.promise_over("{}", publisher_side, fixed_promises{to, forward_to, std::move(type)});
    };
    const std::uint32_t all = p::responds | p::ordered | p::ordered_retry | p::concurrent | p::idempotent;
    CHECK(of(all, all)->flags == (p::responds | p::ordered | p::concurrent | p::idempotent));
    CHECK(of(all, p::ordered)->flags == p::ordered);
    CHECK(of(p::responds | p::concurrent, p::ordered | p::ordered_retry)->flags == p::concurrent);
    CHECK(of(p::responds, all)->flags == p::responds);
    CHECK(of(UINT32_MAX, all).error().text == "/to makes no sense");
    CHECK(of(all, UINT32_MAX).error().text == "/forward_to makes no sense");
    const auto silent = of(all & ~std::uint32_t{p::responds}, all);
    REQUIRE(silent.has_error());
    CHECK(silent.error().what == status::bad_config);
    CHECK(silent.error().where == "/to");
    CHECK(silent.error().text ==
          "\"asked\" returns no responses as configured, so forward_to would receive nothing: use an endpoint that responds, "
          "or set \"forward_to: null\"");
    CHECK(of(0, p::ordered, "null")->flags == 0);
    CHECK(request_factory{}.sides() == publisher_side);
}
