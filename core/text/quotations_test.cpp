#include "core/text/quotations.hpp"

#include <doctest/doctest.h>

namespace {

using namespace mqb::core;

std::string logged(std::string_view error, std::string_view payload) {
    const std::string marked = mark_quotations(error, payload);
    CHECK(show_quotations(marked) == error);
    CHECK(hide_quotations(mark_quotations(marked, payload)) == hide_quotations(marked));
    return hide_quotations(marked);
}

constexpr std::string_view order = R"({"id":5,"name":"Ada","card":4111111111111111,"mail":"ada@example.com","kind":"orders"})";

}  // namespace

TEST_CASE("quotations: values in quotes are hidden") {
    CHECK(logged(R"(invalid input syntax for type integer: "Ada")", order) == R"(invalid input syntax for type integer: "***")");
    CHECK(logged("Duplicate entry '5' for key 'PRIMARY'", order) == "Duplicate entry '***' for key 'PRIMARY'");
    CHECK(logged("Key (id)=(5) already exists", order) == "Key (id)=(***) already exists");
    CHECK(logged(R"(`{"card": 41111…` is not valid JSON)", R"({"card": 4111111111111111,)") == "`***` is not valid JSON");
    CHECK(logged(R"(cannot use "my secre)", "my secret") == R"(cannot use "***)");
}

TEST_CASE("quotations: escapes, other encodings and quotes inside a value do not end it") {
    CHECK(logged(R"("Müller" is no number)", R"({"n":"M\u00fcller"})") == R"("***" is no number)");
    CHECK(logged(R"("one\ntwo" is no number)", "one\ntwo") == R"("***" is no number)");
    CHECK(logged(R"("say "hi" twice" is no number)", R"(1,"say ""hi"" twice")") == R"("***" is no number)");
}

TEST_CASE("quotations: numbers, names, addresses and long passages are hidden without quotes") {
    CHECK(logged("4111111111111111 is out of range", order) == "*** is out of range");
    CHECK(logged("no mailbox ada@example.com.", order) == "no mailbox ***.");
    CHECK(logged("unknown customer Alice", R"({"n":"Alice"})") == "unknown customer ***");
    CHECK(logged("refused: this is a line of my diary (twice)", "this is a line of my diary") == "refused: *** (twice)");
}

TEST_CASE("quotations: names, places and the error's own words stay") {
    for (const std::string_view error : {R"("card" must be a string)", R"(the table "orders" has no column "total")", "line 5 has 5 cells",
                                         R"(the route's orders failed; set "on_error: drop")", R"("d" needs a string)"})
        CHECK(logged(error, order) == error);
    CHECK(logged(R"("note" has the text "Ada")", "<note>Ada</note>") == R"("note" has the text "***")");
}

TEST_CASE("quotations: a record in quotes is hidden, and the fix is not") {
    CHECK(logged(R"(cannot read the line "Ada 4111")", "Ada 4111") == R"(cannot read the line "***")");
    CHECK(logged(R"("drop" is bad; set "on_error: drop")", "on error drop") == R"("***" is bad; set "on_error: drop")");
}

TEST_CASE("quotations: a large payload is compared in full while the budget lasts, and then every value is hidden") {
    const std::string payload = std::string(8U << 20U, 'x') + " Ada";
    CHECK(logged(R"("Ada" is no number in "card", said Postgres)", payload) == R"("***" is no number in "card", said Postgres)");

    std::string error;
    for (int i = 0; i < 10'000; ++i) error.append("Word").append(std::to_string(i)).append(" ");
    const std::string hidden = hide_quotations(mark_quotations(error + R"(has "Ada" in column "card"; set "on_error: drop")", payload));
    CHECK(hidden.starts_with("Word0 "));
    CHECK(hidden.ends_with(R"(*** has "***" in column "card"; set "on_error: drop")"));
}
