#include "core/owned_message.hpp"

#include <doctest/doctest.h>

#include <stdexcept>

using namespace mqb::core;

TEST_CASE("a message is made from a payload and metadata, and read") {
    owned_message m{"hello"};
    m.set("kind", "greeting").set("count", 42).set("left", -7).set("empty", "");
    m.set_id({0x0a, 0xff});
    const message_view v = m.view();
    CHECK(v.payload() == "hello");
    CHECK(v.metadata("kind") == "greeting");
    CHECK(v.metadata("empty") == "");
    CHECK_FALSE(v.metadata("missing"));
    CHECK(v.number<int>("count") == 42);
    CHECK(v.number<int>("left") == -7);
    CHECK_FALSE(v.number<unsigned>("left"));
    CHECK_FALSE(v.number<int>("kind"));
    CHECK_FALSE(v.number<int>("missing"));
    CHECK(v.id_text() == "0aff0000000000000000000000000000");
    m.set("count", 300);
    CHECK(v.number<int>("count") == 300);
    CHECK_FALSE(v.number<std::uint8_t>("count"));
    m.remove("kind").remove("missing");
    CHECK_FALSE(v.metadata("kind"));
    CHECK(v.number<int>("left") == -7);
}

TEST_CASE("an empty payload is another thing than none") {
    owned_message m{""};
    CHECK(m.view().has_payload());
    CHECK(m.view().payload().empty());
    m.set_no_payload();
    CHECK_FALSE(m.view().has_payload());
    CHECK_FALSE(owned_message{}.view().has_payload());
    CHECK(m.set_payload("x").view().payload() == "x");
}

TEST_CASE("a message that is taken over may be changed, and the other one stays as it was") {
    const owned_message from = std::move(owned_message{"a"}.set("k", "1"));
    owned_message m{from.view()};
    m.set("k", "2").set_payload("b");
    CHECK(from.view().metadata("k") == "1");
    CHECK(from.view().payload() == "a");
    message borrowed;  // nobody counts its bytes
    borrowed.payload = {reinterpret_cast<const std::uint8_t*>("text"), 4, nullptr};
    owned_message copy{borrowed};
    CHECK(copy.view().payload() == "text");
    CHECK(copy.set_payload("other").view().payload() == "other");
    owned_message moved{std::move(copy)};
    CHECK(moved.view().payload() == "other");
}

TEST_CASE("metadata beyond their bounds are refused, and nothing has changed") {
    owned_message m{"a"};
    m.set("k", "1");
    CHECK_THROWS_AS(m.set("", "x"), std::invalid_argument);
    CHECK_THROWS_AS(m.set(std::string(65'536, 'k'), "x"), std::length_error);
    CHECK_THROWS_AS(m.set("k", std::string((16u << 20) + 1, 'x')), std::length_error);
    CHECK(m.view().metadata("k") == "1");
    CHECK_NOTHROW(m.set(std::string(65'535, 'k'), "x"));
}
