#include "core/middlewares/cookie_jar/cookie_text.hpp"

#include <doctest/doctest.h>

#include <string>

using namespace mqb::core;

namespace {

// "name|value", with " gone" where it is deleted; "none".
std::string said_of(std::string_view line) {
    const auto read = read_set_cookie(line);
    if (!read) return "none";
    return std::string{read->what.name} + '|' + std::string{read->what.value} + (read->is_deletion ? " gone" : "");
}

}  // namespace

TEST_CASE("a set-cookie is a name and a value, and its attributes say whether it is deleted") {
    CHECK(said_of("sid=abc; Path=/; HttpOnly; Secure; SameSite=Lax") == "sid|abc");
    CHECK(said_of("  sid \t= a=b c \r") == "sid|a=b c");
    CHECK(said_of("sid=\"quoted\"") == "sid|\"quoted\"");
    CHECK(said_of("sid=") == "sid|");
    CHECK(said_of("sid=x;") == "sid|x");
    CHECK(said_of("sid=x;;Max-Age") == "sid|x");
    CHECK(said_of("sid=x; Expires=Thu, 01 Jan 1970 00:00:00 GMT") == "sid|x");
}

TEST_CASE("the last Max-Age that is a number counts, and at or below zero it deletes") {
    CHECK(said_of("sid=x; Max-Age=0") == "sid|x gone");
    CHECK(said_of("sid=x;max-AGE = 000 ") == "sid|x gone");
    CHECK(said_of("sid=x; Max-Age=-99999999999999999999") == "sid|x gone");
    CHECK(said_of("sid=x; Max-Age=99999999999999999999") == "sid|x");
    CHECK(said_of("sid=x; Max-Age=0; Max-Age=5") == "sid|x");
    CHECK(said_of("sid=x; Max-Age=5; Path=/; Max-Age=0") == "sid|x gone");
    for (const char* no_number : {"sid=x; Max-Age=", "sid=x; Max-Age=-", "sid=x; Max-Age=+0", "sid=x; Max-Age=0.0", "sid=x; Max-Ages=0"})
        CHECK(said_of(no_number) == "sid|x");
    CHECK(said_of("sid=x; Max-Age=0; Max-Age=never") == "sid|x gone");
}

TEST_CASE("what has no name, no value, control characters, or is longer than is kept, is no cookie") {
    for (const std::string_view text : {"", ";", "sid", "=x", " =x; Max-Age=0", "HttpOnly; sid=x"}) CHECK(said_of(text) == "none");
    CHECK(said_of(std::string_view{"si\0d=x", 6}) == "none");
    CHECK(said_of("sid=a\rb") == "none");
    CHECK(said_of("sid=a\x7f") == "none");
    CHECK(said_of("sid=a\tb") == "sid|a\tb");
    CHECK(said_of("s=" + std::string(4094, 'x')) != "none");
    CHECK(said_of("s=" + std::string(4095, 'x')) == "none");
    CHECK(said_of("s=x; Path=" + std::string(100000, 'x')) == "s|x");
}

TEST_CASE("parts stand without white space around them, and empty ones are none") {
    using all = std::vector<std::string_view>;
    CHECK(parts_of(" a=1;b=2 ; ;; c ;", ';') == all{"a=1", "b=2", "c"});
    CHECK(parts_of("a\r\n\r\nb\n", '\n') == all{"a", "b"});
    CHECK(parts_of("", ';').empty());
    CHECK(parts_of(" ;", ';').empty());
}
