#include "reader.hpp"

#include "bytes_test.hpp"

#include <mqb/sdk/uuid.hpp>

#include <doctest/doctest.h>

#include <vector>

using namespace mqb::packing;
namespace sdk = mqb::sdk;
using namespace std::string_literals;

namespace {

std::string why(std::string_view bytes, form format = form::mqb, std::uint64_t most = UINT64_MAX) {
    reader one;
    std::string out = one.open(format, bytes, most);
    CHECK((out.empty() || one.left() == 0));
    return out;
}

std::vector<std::string> texts(std::string_view bytes, form format = form::mqb) {
    reader one;
    REQUIRE(one.open(format, bytes, UINT64_MAX).empty());
    std::vector<std::string> out;
    while (one.left() > 0) {
        CHECK(one.peek().payload == one.peek().payload);
        out.emplace_back(one.next().payload);
    }
    return out;
}

// Two messages with ids and metadata, as the other program of this family writes them.
const std::string observed = from_hex(
    "4d514231 01 00 0300 02 57809a00112233445566778899aa8901 07 7b2276223a317d 02 04 70617274 01 61 05 6f72646572 02 6f31 "
    "00000000000000000000000000000001 00 00");
constexpr const char* cut = "the packed messages of the payload are truncated";

}  // namespace

TEST_CASE("what another program packed comes apart, with ids and metadata") {
    reader one;
    REQUIRE(one.open(form::mqb, observed, 2).empty());
    CHECK(one.left() == 2);
    const member first = one.next();
    REQUIRE(first.id);
    CHECK(sdk::uuid_text(first.id->data()) == "0189aa99-8877-6655-4433-2211009a8057");
    CHECK(first.payload == R"({"v":1})");
    CHECK(first.entries == 2);
    sdk::metadata_block metadata, expected;
    first.add_metadata(metadata);
    expected.text("part", "a").text("order", "o1");
    CHECK(sdk::view(metadata.buffer()) == sdk::view(expected.buffer()));
    const member second = one.next();
    CHECK((*second.id)[0] == 1);
    CHECK(second.payload.empty());
    CHECK(second.entries == 0);
    CHECK_FALSE(second.is_null());
    CHECK(one.left() == 0);
}

TEST_CASE("the flags say what a record has") {
    CHECK(texts(mqb_of("a", "", "bcd")) == std::vector<std::string>{"a", "", "bcd"});
    CHECK(texts("MQB1\1\0\1\0\1\3abc\0"s) == std::vector<std::string>{"abc"});
    CHECK(texts("MQB1\1\0\2\0\1iiiiiiiiiiiiiiii\3abc"s) == std::vector<std::string>{"abc"});
    CHECK(texts("MQB1\1\0\0\0\0"s).empty());
    CHECK(texts("MQB1\1\0\0\0\1\xac\2"s + std::string(300, 'x')) == std::vector<std::string>{std::string(300, 'x')});
}

TEST_CASE("benthos_binary is counts and lengths of 32 bits") {
    CHECK(texts(from_hex("00000003 00000007") + "{\"v\":1}" + from_hex("00000000 00000004") + "text", form::benthos_binary) ==
          std::vector<std::string>{"{\"v\":1}", "", "text"});
    CHECK(why(u32(0xffffffff) + std::string(100, 0), form::benthos_binary) ==
          "the payload announces 4294967295 messages, but is too short to hold them");
    CHECK(why(u32(1) + u32(5) + "text", form::benthos_binary) == cut);
    CHECK(why(u32(1) + u32(4) + "texts", form::benthos_binary) == "there are 1 bytes after the packed messages of the payload");
    CHECK(why("", form::benthos_binary) == cut);
}

TEST_CASE("what is no pack, or of another kind, is said to be that") {
    CHECK(why("plain text") == "the payload is not a pack in the mqb format");
    CHECK(why(u32(0), form::mqb) == "the payload is not a pack in the mqb format");
    CHECK(why("") == cut);
    CHECK(why("MQB") == cut);
    CHECK(why("MQB1\2\0\0\0\0"s) == "the packed messages have the unknown version 2");
    CHECK(why("MQB1\1\7\0\0\0"s) == "the reserved byte of the packed messages is 7 and not 0");
    CHECK(why("MQB1\1\0\5\0\0"s) == "the packed messages have the unknown flags 5");
    CHECK(why("MQB1\1\0\0\1\0"s) == "the packed messages have the unknown flags 256");
}

TEST_CASE("a payload that is cut at any byte, or goes on, is an error") {
    for (std::size_t size = 0; size < observed.size(); ++size) {
        INFO("cut at ", size);
        CHECK_FALSE(why(std::string_view{observed}.substr(0, size)).empty());
    }
    CHECK(why(observed + "x") == "there are 1 bytes after the packed messages of the payload");
}

TEST_CASE("numbers that are too large are refused before anything is made of them") {
    const std::string head = "MQB1\1\0\0\0"s, metadata = "MQB1\1\0\1\0"s, large = std::string(8, '\x80') + '\x10';  // 2^60
    CHECK(why(head + large + "x") == "the payload announces 1152921504606846976 messages, but is too short to hold them");
    CHECK(why(head + '\1' + large + "x") == cut);
    CHECK(why(metadata + "\1\0"s + large + "x") == "a message exceeds the metadata limit");
    CHECK(why(metadata + "\1\0\1"s + large + "x") == cut);
    CHECK(why(metadata + "\1\0\1\1k"s + large + "x") == cut);
    const std::string longest = std::string(9, '\xff') + '\1', too_long = std::string(9, '\xff') + '\2',
                      eleven = std::string(10, '\x80') + '\0';
    CHECK(why(head + longest) == "the payload announces 18446744073709551615 messages, but is too short to hold them");
    CHECK(why(head + too_long) == "a number in the payload has more than 64 bits");
    CHECK(why(head + eleven) == "a number in the payload has more than 64 bits");
    CHECK(why(head + '\1' + eleven) == "a number in the payload has more than 64 bits");
}

TEST_CASE("max_messages is the largest number that passes") {
    CHECK(why(mqb_of("a", "b"), form::mqb, 2).empty());
    CHECK(why(mqb_of("a", "b", "c"), form::mqb, 2) == "the payload holds 3 messages, more than 2 (max_messages)");
}

TEST_CASE("metadata that no message may have are an error") {
    const std::string head = "MQB1\1\0\1\0\1\0"s;
    CHECK(why(head + "\1\0\1v"s) == "a metadata key is empty, too long or has a zero byte");
    CHECK(why(head + "\1\3a\0b\1v"s) == "a metadata key is empty, too long or has a zero byte");
    CHECK(why(head + "\1\1\xff\1v"s) == "the metadata is not valid UTF-8");
    CHECK(why(head + "\1\1k\1\xff"s) == "the metadata is not valid UTF-8");
    CHECK(why(head + "\1\x80\x80\4"s + std::string(65536, 'k') + "\1v") == "a metadata key is empty, too long or has a zero byte");
    std::string many;
    for (int i = 0; i < 4096; ++i) many += "\1k\0"s;
    CHECK(why(head + "\x80\x20" + many).empty());
    CHECK(why(head + "\x81\x20" + many + "\1k\0"s) == "a message exceeds the metadata limit");
}

TEST_CASE("positions of another hop are left out, and a tombstone is null again") {
    reader one;
    const std::string key = "mqb.kafka.tombstone";
    const std::string bytes = "MQB1\1\0\1\0\3"s + "\0\3"s + "\3one\1" + "1" + "\13mqb.src.pos" + "\1" + "7" +
                              static_cast<char>(key.size()) + key + "\4true" + "\0\1"s + static_cast<char>(key.size()) + key + "\2no" +
                              "\1x\1" + static_cast<char>(key.size()) + key + "\4true";
    REQUIRE(one.open(form::mqb, bytes, 3) == "");
    const member null = one.next();
    CHECK(null.is_null());
    sdk::metadata_block metadata, expected;
    null.add_metadata(metadata);
    expected.text("one", "1");
    CHECK(sdk::view(metadata.buffer()) == sdk::view(expected.buffer()));
    CHECK_FALSE(one.next().is_null());
    CHECK_FALSE(one.next().is_null());
}
