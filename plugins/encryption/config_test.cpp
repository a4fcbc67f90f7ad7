#include "config.hpp"

#include "keys_test.hpp"

#include <mqb/sdk/option_docs.hpp>
#include <mqb/sdk/option_parse.hpp>
#include <mqb/sdk/option_schema.hpp>

#include <doctest/doctest.h>

using namespace mqb::encrypting;
namespace sdk = mqb::sdk;
namespace codec = mqb::codec;

namespace {

std::string refused(const std::string& text, std::uint32_t side = MQB_SIDE_PUBLISHER) {
    try {
        sdk::parse_config<config>(text, side);
        return "";
    } catch (const sdk::failure& e) {
        CHECK(e.answer == sdk::status::bad_config);
        return e.what();
    }
}

}  // namespace

TEST_CASE("a key is all that has to be said, and what does not open fails") {
    const auto c = sdk::parse_config<config>(with_key(key_a), MQB_SIDE_CONSUMER);
    CHECK(c.key_id == "default");
    CHECK(c.cipher == codec::cipher::xchacha20poly1305);
    CHECK(c.policy == on_error::fail);
    CHECK(c.authenticate_metadata.empty());
    CHECK(refused("{}") == "key: required");
}

TEST_CASE("what is wrong is said without a key") {
    const std::string short_key = "c2VjcmV0IHNlY3JldCBzZWNyZXQ=", base64 = "must be exactly 32 bytes in base64";
    for (const std::uint32_t side : {MQB_SIDE_CONSUMER, MQB_SIDE_PUBLISHER}) {
        CHECK(refused(with_key(short_key), side) == "key: " + base64);
        CHECK(refused(with_key(key_a, R"(,"decrypt_keys":{"old":")" + short_key + "\"}"), side) == "decrypt_keys: " + base64);
        CHECK(refused(with_key(key_a, R"(,"decrypt_keys":{"":")" + std::string(key_b) + "\"}"), side) ==
              "decrypt_keys: a key id must have 1 to 255 bytes");
        CHECK(refused(with_key(key_a, R"(,"key_id":")" + std::string(256, 'k') + "\""), side) ==
              "key_id: a key id must have 1 to 255 bytes");
        CHECK(refused(with_key(key_a, R"(,"authenticate_metadata":["a",""])"), side) == "authenticate_metadata: a key is empty");
        CHECK(refused(with_key(key_a, R"(,"authenticate_metadata":["mqb.src.offset"])"), side) ==
              "authenticate_metadata: \"mqb.src.offset\" is source metadata, which is never sent and cannot be authenticated");
    }
}

TEST_CASE("the keys are marked as secret") {
    constexpr std::string_view schema = sdk::schema_of<config>();
    const auto is_secret = [&](std::string_view name) {
        const std::size_t at = schema.find('"' + std::string(name) + "\":{");
        REQUIRE(at != std::string_view::npos);
        return schema.find("\"x-mqb-secret\":true", at) < schema.find("\"description\"", schema.find("\"description\"", at) + 1);
    };
    CHECK(is_secret("key"));
    CHECK(is_secret("decrypt_keys"));
    CHECK_FALSE(is_secret("key_id"));
    CHECK_FALSE(is_secret("authenticate_metadata"));
}
