#include "publisher.hpp"

#include "consumer.hpp"
#include "keys_test.hpp"

#include "payload/inner_side_test.hpp"

#include <set>

using namespace mqb::encrypting;
using namespace mqb::payload::testing;
namespace sdk = mqb::sdk;
namespace testing = mqb::sdk::testing;
namespace codec = mqb::codec;

namespace {

const mqb_factory& middleware() { return sdk::offer_middleware<"encryption", config, consumer, publisher>::factory; }

struct setting : over_publisher {
    explicit setting(const std::string& with = with_key(key_a)) : over_publisher(middleware(), with) {}
};

std::string opened(const std::string& bytes, const char* key, const char* id, std::optional<std::string_view> bound = {}) {
    codec::opener one;
    one.add(id, codec::key_from_base64(key).value());
    std::string to(bytes.size(), '\0');
    to.resize(one.open(bytes, to.data(), bound));
    return to;
}

}  // namespace

TEST_CASE("each payload goes out as one envelope, its metadata as they are; null stays null, and what was given is not changed") {
    for (const char which : {'\0', '\1'}) {
        const std::string name = which == 0 ? "xchacha20poly1305" : "aes256gcm";
        setting s{with_key(key_a, R"(,"key_id":"k1","cipher":")" + name + "\"")};
        sdk::metadata_block metadata;
        metadata.text("kind", "n");
        auto one = testing::message_of("one"), null = testing::message_of("");
        one.metadata = metadata.buffer();
        null.payload = mqb_buffer{};
        auto sent = s.above->send({one, null, testing::message_of(""), testing::message_of(std::string_view{"th\0ree", 6})});
        CHECK(sent->wait() == sdk::status::done);
        for (const auto& o : sent->outcomes) CHECK(o.result == MQB_DONE);
        REQUIRE(s.inner.sent.size() == 1);
        const auto& payloads = s.inner.sent[0];
        REQUIRE(payloads.size() == 4);
        CHECK(payloads[0].substr(0, 5) == std::string{'\1', which, '\2', 'k', '1'});
        CHECK(opened(payloads[0], key_a, "k1") == "one");
        CHECK(payloads[1] == "~null");
        CHECK(opened(payloads[2], key_a, "k1").empty());
        CHECK(opened(payloads[3], key_a, "k1") == std::string("th\0ree", 6));
        CHECK(s.inner.messages[0].metadata == "kind=n");
        CHECK(sdk::view(sent->messages[0].payload) == "one");
    }
}

TEST_CASE("with metadata that are authenticated the envelope is of version 2 and opens with just those") {
    setting s{with_key(key_a, R"(,"authenticate_metadata":["tenant"])")};
    sdk::metadata_block metadata;
    metadata.text("tenant", "acme").text("free", "x");
    auto one = testing::message_of("one");
    one.metadata = metadata.buffer();
    s.above->send({one});
    const std::string& bytes = s.inner.sent.at(0).at(0);
    CHECK(bytes.substr(0, 10) == std::string("\2\0\7default", 10));
    using namespace std::string_literals;
    CHECK(opened(bytes, key_a, "default", "\0\0\0\6tenant\1\0\0\0\4acme"s) == "one");
    CHECK_THROWS(opened(bytes, key_a, "default", "\0\0\0\6tenant\1\0\0\0\4evil"s));
    CHECK(s.inner.messages.at(0).metadata == "tenant=acme free=x");
}

TEST_CASE("no nonce comes twice, whichever instance seals") {
    std::set<std::string> nonces;
    for (int i = 0; i < 4; ++i) {
        setting s{with_key(key_a, R"(,"cipher":"aes256gcm","key_id":"k")")};
        for (int k = 0; k < 100; ++k) s.above->send({testing::message_of("same"), testing::message_of("same")});
        for (const auto& m : s.inner.messages) nonces.insert(m.payload.substr(4, 12));
    }
    CHECK(nonces.size() == 800);
}

TEST_CASE("an answer and a text come back to the message that they are of") {
    setting s;
    s.inner.answers_sends = false;
    auto sent = s.above->start_send({testing::message_of("a"), testing::message_of("b")});
    REQUIRE(s.inner.sends.size() == 1);
    s.inner.sends[0]->answer(1, "re");
    s.inner.sends[0]->refused(0, "no room");
    s.inner.sends[0].complete(sdk::status::done);
    CHECK(sent->wait() == sdk::status::done);
    CHECK(sent->outcomes[0].result == MQB_REFUSED);
    CHECK(sent->text(0) == "no room");
    CHECK(sent->answers == std::vector<std::pair<std::uint32_t, std::string>>{{1, "re"}});
}
