#include "consumer.hpp"

#include "keys_test.hpp"
#include "publisher.hpp"

#include "payload/inner_side_test.hpp"

using namespace mqb::encrypting;
using namespace mqb::payload::testing;
namespace sdk = mqb::sdk;
namespace codec = mqb::codec;
using namespace std::string_literals;

namespace {

const mqb_factory& middleware() { return sdk::offer_middleware<"encryption", config, consumer, publisher>::factory; }

struct setting : over_consumer {
    explicit setting(const std::string& with = with_key(key_a)) : over_consumer(middleware(), with) {}
};

constexpr auto xchacha = codec::cipher::xchacha20poly1305, aes = codec::cipher::aes256gcm;
const std::string plain_head = "\1\0\7default"s, bound_head = "\2\0\7default"s;

source_message sealed(std::string_view text, std::string_view key = key_a, const std::string& head = plain_head) {
    return envelope_of(key, static_cast<codec::cipher>(head[1]), head, text);
}
source_message of_tenant(source_message of, std::string tenant) {
    of.metadata = {{"tenant", std::move(tenant)}, {"free", "x"}};
    return of;
}

}  // namespace

TEST_CASE("envelopes of both ciphers and of all keys open, in order; null stays null") {
    setting s{with_key(key_a, R"(,"cipher":"aes256gcm","decrypt_keys":{"old":")"s + key_b + "\"}")};
    source_message null{""};
    null.is_null = true;
    s.inner.batches = {{sealed("one"), sealed("two", key_a, "\1\1\7default"s), sealed("three", key_b, "\1\0\3old"s), null, sealed("")}};
    auto got = s.up().receive(10);
    CHECK(s.payloads(*got) == words{"one", "two", "three", "~null", ""});
    s.up().settle_all(*got);
    CHECK(s.inner.settled == words{"0 1 2 3 4"});
    s.up().free_batch(*got);
    CHECK(s.inner.freed == 1);
}

TEST_CASE("what does not open is rejected with the reason, and no key in it; the others keep their places") {
    setting s;
    const std::string good = sealed("good").payload;
    std::string forged = good;
    forged[forged.size() - 17] = static_cast<char>(forged[forged.size() - 17] ^ 1);
    s.inner.batches = {
        {"plain", sealed("other", key_b), good, forged, good.substr(0, good.size() - 1), sealed("x", key_a, "\1\0\3old"s), "", good}};
    auto got = s.up().receive(10);
    CHECK(s.payloads(*got) == words{"good", "good"});
    const std::string closed =
        "encryption: the envelope cannot be decrypted: it is corrupt or was modified, or the key named \"default\" is wrong";
    CHECK(s.inner.settled == words{"0j(encryption: the envelope has the unknown version 112) 1j(" + closed + ") 3j(" + closed + ") 4j(" +
                                   closed + ") 5j(encryption: there is no key named \"old\") 6j(encryption: the envelope is truncated)"});
    s.up().settle(got->raw().batch, {0, 1});
    CHECK(s.inner.settled.back() == "2 7");
    s.up().free_batch(*got);
    CHECK(s.inner.freed == 1);
}

TEST_CASE("with on_error drop it is discarded, counted as that, and told once") {
    setting s{with_key(key_b, R"(,"on_error":"drop")")};
    s.inner.batches = {{sealed("a"), sealed("b")}, {sealed("c"), sealed("good", key_b)}};
    auto got = s.up().receive(10);
    CHECK(s.payloads(*got) == words{"good"});
    CHECK(s.inner.settled == words{"0(discarded) 1(discarded)", "0(discarded)"});
    s.up().free_batch(*got);
}

TEST_CASE("metadata that are bound have to be the same, in text form; others may change") {
    setting s{with_key(key_a, R"(,"authenticate_metadata":["tenant","n"])")};
    const std::string bound = "\0\0\0\6tenant\1\0\0\0\4acme\0\0\0\1n\0"s;
    const source_message good = envelope_of(key_a, xchacha, bound_head, "good", bound);
    const source_message more = envelope_of(key_a, aes, "\2\1\7default"s, "more", bound);
    s.inner.batches = {
        {of_tenant(good, "acme"), of_tenant(good, "evil"), good, of_tenant(sealed("of before"), "acme"), of_tenant(more, "acme")}};
    auto got = s.up().receive(10);
    CHECK(s.payloads(*got) == words{"good", "more"});
    const std::string closed =
        "encryption: the envelope cannot be decrypted: it is corrupt or was modified, or the key named \"default\" is wrong";
    CHECK(s.inner.settled == words{"1j(" + closed + ") 2j(" + closed +
                                   ") 3j(encryption: the envelope was encrypted without authenticate_metadata, which is set here)"});
    s.up().free_batch(*got);
}

TEST_CASE("what has metadata bound to it does not open without the list, and stays where it is") {
    setting s;
    s.inner.batches = {{envelope_of(key_a, xchacha, bound_head, "good", "\0\0\0\1k\0"s), sealed("next")}};
    auto got = s.up().receive(10);
    CHECK(s.payloads(*got) == words{"next"});
    CHECK(s.inner.settled == words{"0j(encryption: the envelope was encrypted with authenticate_metadata, which is not set here)"});
    s.up().free_batch(*got);
}
