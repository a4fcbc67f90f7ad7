#include "publisher.hpp"

#include "bytes_test.hpp"
#include "reader.hpp"

#include "payload/inner_side_test.hpp"

using namespace mqb::packing;
using namespace mqb::payload::testing;
namespace sdk = mqb::sdk;
namespace testing = mqb::sdk::testing;

namespace {

struct setting : over_publisher {
    explicit setting(std::string_view with = "{}")
        : over_publisher(sdk::offer_middleware<"pack", pack_config, sdk::none, publisher>::factory, with) {}
    // What was sent, each as "number/number: payload payload".
    words packed(form format = form::mqb) const {
        words out;
        for (const sent_message& m : inner.messages) {
            reader one;
            REQUIRE(one.open(format, m.payload, UINT64_MAX) == "");
            CHECK(m.metadata == "mqb.pack.count=" + std::to_string(one.left()));
            std::string line = std::to_string(m.lane) + ":";
            while (one.left() > 0) line += ' ' + std::string(one.next().payload);
            out.push_back(line);
        }
        return out;
    }
};

// Of payloads that live as long as the messages.
std::vector<mqb_message> messages_of(const std::vector<std::string_view>& payloads) {
    std::vector<mqb_message> out;
    for (const std::string_view one : payloads) out.push_back(testing::message_of(one));
    return out;
}
mqb_message in_lane(std::uint64_t lane, std::string_view payload) {
    mqb_message one = testing::message_of(payload);
    one.lane = lane;
    return one;
}
std::vector<std::int32_t> results(const testing::sending& of) {
    std::vector<std::int32_t> out;
    for (const auto& o : of.outcomes) out.push_back(o.result);
    return out;
}

}  // namespace

TEST_CASE("a send becomes one message, byte for byte as the other program of this family writes it") {
    setting s;
    sdk::metadata_block metadata;
    metadata.text("part", "a").text("order", "o1");
    auto one = testing::message_of(R"({"v":1})"), two = testing::message_of("");
    one.metadata = metadata.buffer();
    const std::string first_id = from_hex("0189aa998877665544332211009a8057");
    std::copy(first_id.begin(), first_id.end(), one.id);
    two.id[0] = 1;
    CHECK(s.above->send({one, two})->wait() == sdk::status::done);
    REQUIRE(s.inner.messages.size() == 1);
    CHECK(to_hex(s.inner.messages[0].payload) ==
          "4d51423101000300"
          "02"
          "57809a00112233445566778899aa8901"
          "07"
          "7b2276223a317d"
          "0204706172740161056f72646572026f31"
          "00000000000000000000000000000001"
          "0000");
    CHECK(s.inner.messages[0].metadata == "mqb.pack.count=2");
}

TEST_CASE("without ids and metadata the flags say so, and benthos_binary has payloads alone") {
    setting bare{R"({"drop_message_id":true})"};
    bare.above->send(messages_of({"a", "", "bcd"}));
    CHECK(bare.inner.messages.at(0).payload == mqb_of("a", "", "bcd"));
    setting benthos{R"({"format":"benthos_binary"})"};
    sdk::metadata_block metadata;
    metadata.text("k", "v");
    auto one = testing::message_of("text"), null = testing::message_of("");
    one.metadata = metadata.buffer();
    null.payload = {};
    benthos.above->send({one, null});
    CHECK(benthos.inner.messages.at(0).payload == u32(2) + u32(4) + "text" + u32(0));
}

TEST_CASE("metadata cross as texts, repeated ones too; a null payload is marked, and private ones stay here") {
    setting s{R"({"drop_message_id":true})"};
    sdk::metadata_block metadata;
    metadata.text("k", "1").number("n", 7).text("k", "2").text("mqb.src.pos", "9").put_entry(200, "p", "x");
    auto null = testing::message_of("");
    null.payload = {};
    null.metadata = metadata.buffer();
    s.above->send({null, testing::message_of("plain")});
    reader one;
    REQUIRE(one.open(form::mqb, s.inner.messages.at(0).payload, 2) == "");
    const member first = one.next();
    CHECK(first.is_null());
    sdk::metadata_block read, expected;
    first.add_metadata(read);
    expected.text("k", "1").text("n", "7").text("k", "2");
    CHECK(sdk::view(read.buffer()) == sdk::view(expected.buffer()));
    CHECK(one.next().entries == 0);
}

TEST_CASE("no more than max_messages go together, and no more than max_bytes; a larger one goes alone") {
    setting count{R"({"max_messages":2})"};
    count.above->send(messages_of({"a", "b", "c", "d", "e"}));
    CHECK(count.packed() == words{"0: a b", "0: c d", "0: e"});
    CHECK(count.inner.sent.size() == 1);
    // 10 bytes each: a number, a payload, and the count of no metadata.
    setting bytes{R"({"max_bytes":20,"drop_message_id":true})"};
    const std::string eight(8, 'x'), large(100, 'y');
    bytes.above->send(messages_of({eight, eight, eight, large, "z"}));
    CHECK(bytes.packed() == words{"0: " + eight + ' ' + eight, "0: " + eight, "0: " + large, "0: z"});
}

TEST_CASE("messages of one lane go together in their order, and those of another in another message of that lane") {
    setting s{R"({"max_messages":2})"};
    s.above->send({in_lane(7, "a1"), in_lane(8, "b1"), in_lane(7, "a2"), in_lane(7, "a3"), in_lane(8, "b2")});
    CHECK(s.packed() == words{"7: a1 a2", "8: b1 b2", "7: a3"});
}

TEST_CASE("each packed message has an id of its own, also when the same comes again") {
    setting s{R"({"max_messages":1})"};
    s.above->send(messages_of({"a", "b"}));
    s.above->send(messages_of({"a"}));
    REQUIRE(s.inner.messages.size() == 3);
    CHECK(s.inner.messages[0].id != sdk::message_id{});
    CHECK(s.inner.messages[0].id < s.inner.messages[1].id);
    CHECK(s.inner.messages[1].id < s.inner.messages[2].id);
}

TEST_CASE("each message has outcome, number and text of the one that it was in") {
    setting s{R"({"max_messages":2})"};
    s.inner.answers_sends = false;
    auto sent = s.above->start_send(messages_of({"a", "b", "c", "d", "e", "f"}));
    REQUIRE(s.inner.sends.size() == 1);
    s.inner.sends[0]->refused(0, "too large");
    s.inner.sends[0]->again(1, "busy", 5);
    s.inner.sends[0]->unsent(2);
    s.inner.sends[0].complete(sdk::status::disconnected, "gone");
    CHECK(sent->wait() == sdk::status::disconnected);
    CHECK(results(*sent) == std::vector<std::int32_t>{MQB_REFUSED, MQB_REFUSED, MQB_AGAIN, MQB_AGAIN, MQB_UNSENT, MQB_UNSENT});
    CHECK(sent->outcomes[3].number == 5);
    CHECK(sent->text(0) == "too large");
    CHECK(sent->text(1) == "too large");
    CHECK(sent->text(2) == "busy");
    CHECK(sent->text(4).empty());
    CHECK(sent->text() == "gone");
    CHECK(sdk::view(sent->messages[0].payload) == "a");
    // and the next one begins anew
    auto next = s.above->start_send(messages_of({"g"}));
    s.inner.sends[1].complete(sdk::status::done);
    CHECK(results(*next) == std::vector<std::int32_t>{MQB_DONE});
}

TEST_CASE("a message with more metadata than can be read again is refused alone, and with nothing left nothing is sent") {
    setting s;
    sdk::metadata_block metadata;
    for (int i = 0; i < 4096; ++i) metadata.text("k", "");
    auto much = testing::message_of("");
    much.payload = {};  // one more
    much.metadata = metadata.buffer();
    auto sent = s.above->send({testing::message_of("a"), much, testing::message_of("b")});
    CHECK(results(*sent) == std::vector<std::int32_t>{MQB_DONE, MQB_REFUSED, MQB_DONE});
    CHECK(sent->text(1) == "pack: the message has more metadata, or a longer payload, than the format can hold");
    CHECK(s.packed() == words{"0: a b"});
    s.inner.answers_sends = false;
    auto failed = s.above->start_send({testing::message_of("c")});
    s.inner.sends[0].complete(sdk::status::disconnected, "gone");
    CHECK(failed->text() == "gone");
    auto alone = s.above->send({much});
    CHECK(alone->wait() == sdk::status::done);
    CHECK(results(*alone) == std::vector<std::int32_t>{MQB_REFUSED});
    CHECK(alone->text().empty());
    CHECK(s.inner.sent.size() == 2);
}

TEST_CASE("an empty send is passed on, and nobody is promised what is packed anew each time") {
    setting s;
    CHECK(s.above->send({})->wait() == sdk::status::done);
    REQUIRE(s.inner.sent.size() == 1);
    CHECK(s.inner.sent[0].empty());
    sdk::promises all;
    all.responds().idempotent().transactional().ordered().ordered_retry().concurrent();
    publisher::promise({}, all);
    CHECK_FALSE((all.has(MQB_RESPONDS) || all.has(MQB_IDEMPOTENT) || all.has(MQB_TRANSACTIONAL)));
    CHECK((all.has(MQB_ORDERED) && all.has(MQB_ORDERED_RETRY) && all.has(MQB_CONCURRENT)));
}
