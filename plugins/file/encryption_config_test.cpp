#include "formats/encryption_config.hpp"

#include <mqb/plugin.h>
#include <mqb/sdk/option_parse.hpp>
#include <mqb/sdk/option_schema.hpp>

#include "config.hpp"
#include "packed/packed_test.hpp"

using namespace mqb::file;
using namespace mqb::file::testing;

namespace {

std::string refused(const std::string& block, std::uint32_t side = MQB_SIDE_CONSUMER, const std::string& more = "") {
    try {
        mqb::sdk::parse_config<config>(R"({"path":"a","encryption":)" + block + more + "}", side);
        return "";
    } catch (const mqb::sdk::failure& e) {
        CHECK(e.answer == mqb::sdk::status::bad_config);
        return e.what();
    }
}

}  // namespace

TEST_CASE("the block needs a key and has defaults for the rest") {
    const config c =
        mqb::sdk::parse_config<config>(std::string(R"({"path":"a","encryption":{"key":")") + key_a + "\"}}", MQB_SIDE_CONSUMER);
    REQUIRE(c.encryption);
    CHECK(c.encryption->key_id == "default");
    CHECK(c.encryption->cipher == mqb::codec::cipher::xchacha20poly1305);
    CHECK(c.packed().sealed);
    CHECK_FALSE(mqb::sdk::parse_config<config>(R"({"path":"a"})", MQB_SIDE_CONSUMER).encryption);
    CHECK(refused("{}") == "encryption/key: required");
}

TEST_CASE("what is wrong with a key is said without the key") {
    const std::string good = key_a, short_key = "c2VjcmV0IHNlY3JldCBzZWNyZXQ=";
    CHECK(refused(R"({"key":")" + short_key + "\"}") == "encryption.key: must be exactly 32 bytes in base64");
    CHECK(refused(R"({"key":""})") == "encryption.key: must be exactly 32 bytes in base64");
    CHECK(refused(R"({"key":")" + good + R"(","decrypt_keys":{"old":")" + short_key + "\"}}") ==
          "encryption.decrypt_keys: must be exactly 32 bytes in base64");
    CHECK(refused(R"({"key":")" + good + R"(","key_id":""})") == "encryption/key_id: too short");
    CHECK(refused(R"({"key":")" + good + R"(","key_id":")" + std::string(256, 'k') + "\"}") ==
          "encryption.key_id: a key id must have 1 to 255 bytes");
    CHECK(refused(R"({"key":")" + good + R"(","key_id":"\u0001"})") ==
          "encryption.key_id: a key id must not begin with a control character");
    CHECK(refused(R"({"key":")" + good + R"(","cipher":"aes128gcm"})") == "encryption/cipher: \"aes128gcm\" is not an allowed value");
    CHECK(refused(R"({"key":")" + good + R"(","on_error":"drop"})") == "encryption/on_error: unknown key");
    CHECK(refused(R"({"key":")" + good + R"(","authenticate_metadata":["a"]})") == "encryption/authenticate_metadata: unknown key");
}

TEST_CASE("a single packed input can have a position, but is no queue") {
    const std::string block = R"({"key":")" + std::string(key_a) + "\"}";
    const std::string refusal = ": a single compressed or encrypted file cannot be read from its end or with `delete`";
    CHECK(refused(block, MQB_SIDE_CONSUMER, R"(,"resume":true,"group":"g")") == "");
    CHECK(refused(block, MQB_SIDE_CONSUMER, R"(,"delete":true)").starts_with("encryption" + refusal));
    CHECK(refused("null", MQB_SIDE_CONSUMER, R"(,"delete":true,"compression":"gzip")").starts_with("compression" + refusal));
    CHECK(refused("null", MQB_SIDE_CONSUMER, R"(,"resume":true,"group":"g","compression":"auto")") == "");
    CHECK(refused(block, MQB_SIDE_PUBLISHER) == "");
}

TEST_CASE("the keys are marked as secret, and wiped with the configuration") {
    constexpr std::string_view schema = mqb::sdk::schema_of<config>();
    const auto is_secret = [&](std::string_view name) {
        const std::size_t at = schema.find('"' + std::string(name) + "\":{");
        REQUIRE(at != std::string_view::npos);
        const std::size_t mark = schema.find("\"x-mqb-secret\":true", at),
                          next = schema.find("\"description\"", schema.find("\"description\"", at) + 1);
        return mark < next;
    };
    CHECK(is_secret("key"));
    CHECK(is_secret("decrypt_keys"));
    CHECK_FALSE(is_secret("key_id"));
    CHECK_FALSE(is_secret("cipher"));
}
