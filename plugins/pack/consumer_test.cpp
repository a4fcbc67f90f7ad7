#include "consumer.hpp"

#include "bytes_test.hpp"

#include "payload/inner_side_test.hpp"

#include <set>

using namespace mqb::packing;
using namespace mqb::payload::testing;
namespace sdk = mqb::sdk;
using namespace std::string_literals;

namespace {

struct setting : over_consumer {
    explicit setting(std::string_view with = "{}")
        : over_consumer(sdk::offer_middleware<"unpack", unpack_config, consumer, sdk::none>::factory, with) {}
};

constexpr auto ok = MQB_SETTLE_OK;
sdk::message_id id_of(const mqb_message& m) {
    sdk::message_id id;
    std::copy_n(m.id, id.size(), id.data());
    return id;
}
source_message identified(source_message of, std::uint8_t last, std::uint64_t lane = 0, std::uint32_t delivery_count = 0) {
    of.id[15] = last;
    of.lane = lane;
    of.delivery_count = delivery_count;
    return of;
}

}  // namespace

TEST_CASE("the messages come in order, with their ids and metadata, and the lane and count of the one that they were in") {
    setting s;
    source_message packed = from_hex(
        "4d514231 01 00 0300 02 57809a00112233445566778899aa8901 07 7b2276223a317d 02 04 70617274 01 61 05 6f72646572 02 6f31 "
        "02000000000000000000000000000001 00 00");
    packed.metadata = {{"mqb.pack.count", "2"}};
    s.inner.batches = {{identified(packed, 9, 7, 3), identified(mqb_of("c"), 5, 8, 0)}};
    auto got = s.up().receive(10);
    CHECK(s.payloads(*got) == words{R"({"v":1})", "", "c"});
    CHECK(sdk::uuid_text(got->message(0).id) == "0189aa99-8877-6655-4433-2211009a8057");
    CHECK(got->message(1).id[15] == 2);
    sdk::metadata_block expected;
    expected.text("part", "a").text("order", "o1");
    CHECK(sdk::view(got->message(0).metadata) == sdk::view(expected.buffer()));
    CHECK(got->message(1).metadata.size == 0);
    CHECK(got->message(1).lane == 7);
    CHECK(got->message(1).delivery_count == 3);
    CHECK(got->message(2).lane == 8);
    s.up().free_batch(*got);
    CHECK(s.inner.freed == 1);
}

TEST_CASE("a packed message is settled when all in it are: acknowledged if all were") {
    setting s;
    s.inner.batches = {{mqb_of("a", "b"), mqb_of("c"), mqb_of("d", "e")}};
    auto got = s.up().receive(10);
    CHECK(s.payloads(*got) == words{"a", "b", "c", "d", "e"});
    CHECK(s.up().settle(got->raw().batch, {4, 0}) == std::vector<std::int32_t>{ok, ok});
    CHECK(s.inner.settled.empty());
    CHECK(s.up().settle(got->raw().batch, {3, 2}) == std::vector<std::int32_t>{ok, ok});
    CHECK(s.inner.settled == words{"2 1"});
    s.up().settle(got->raw().batch, {1});
    CHECK(s.inner.settled == words{"2 1", "0"});
    s.up().free_batch(*got);
    CHECK(s.inner.freed == 1);
}

TEST_CASE("one NACK gives all of it back, after the longest delay, and is stronger than a REJECT; that is stronger than an ACK") {
    setting s;
    s.inner.batches = {{mqb_of("a", "b", "c"), mqb_of("d", "e"), mqb_of("f", "g", "h"), mqb_of("i")}};
    auto got = s.up().receive(20);
    void* const batch = got->raw().batch;
    s.up().settle(batch, {1}, MQB_NACK, 5);
    s.up().settle(batch, {0}, MQB_NACK, 3);
    CHECK(s.inner.settled.empty());
    s.up().settle(batch, {2});
    CHECK(s.inner.settled == words{"0n5"});
    s.up().settle(batch, {4});
    s.up().settle(batch, {3}, MQB_REJECT);
    CHECK(s.inner.settled.back() == "1j(one of the 2 messages in it: )");
    s.up().settle(batch, {5}, MQB_REJECT);
    s.up().settle(batch, {6}, MQB_NACK, 1);
    s.up().settle(batch, {7}, MQB_REJECT);
    CHECK(s.inner.settled.back() == "2n1");
    s.up().settle(batch, {8}, MQB_REJECT);
    CHECK(s.inner.settled.back() == "3j");
    CHECK(s.inner.settled.size() == 4);
    s.up().free_batch(*got);
}

TEST_CASE("what a receive has no room for is given to the next, and settled with what was given before") {
    setting s;
    s.inner.batches = {{mqb_of("a", "b", "c", "d", "e"), mqb_of("f")}, {mqb_of("g")}};
    auto first = s.up().receive(2);
    auto second = s.up().receive(2);
    CHECK(s.inner.receives == 1);
    CHECK(s.payloads(*first) == words{"a", "b"});
    CHECK(s.payloads(*second) == words{"c", "d"});
    s.up().settle_all(*first);
    s.up().free_batch(*first);
    auto third = s.up().receive(5);
    CHECK(s.payloads(*third) == words{"e", "f"});
    s.up().settle(third->raw().batch, {0});
    CHECK(s.inner.settled.empty());
    s.up().settle_all(*second);
    CHECK(s.inner.settled == words{"0"});
    s.up().settle(third->raw().batch, {1});
    CHECK(s.inner.settled == words{"0", "1"});
    s.up().free_batch(*third);
    CHECK(s.inner.freed == 0);
    s.up().free_batch(*second);
    CHECK(s.inner.freed == 1);
    auto fourth = s.up().receive(5);
    CHECK(s.payloads(*fourth) == words{"g"});
    s.up().free_batch(*fourth);
}

TEST_CASE("max_bytes of a receive is kept, but for a first message that is larger") {
    setting s;
    const std::string five(5, 'x'), large(100, 'y');
    s.inner.batches = {{mqb_of(five, five, five, large, five)}};
    std::vector<std::uint32_t> sizes;
    for (int i = 0; i < 4; ++i) {
        auto got = s.up().receive(10, false, 12);
        sizes.push_back(got->size());
        s.up().settle_all(*got);
        s.up().free_batch(*got);
    }
    CHECK(sizes == std::vector<std::uint32_t>{2, 1, 1, 1});
    CHECK(s.inner.settled == words{"0"});
}

TEST_CASE("what is freed without a settlement leaves the packed message as it was") {
    setting s;
    s.inner.batches = {{mqb_of("a", "b")}};
    auto first = s.up().receive(1), second = s.up().receive(1);
    s.up().settle_all(*first);
    s.up().free_batch(*first);
    s.up().free_batch(*second);
    CHECK(s.inner.settled.empty());
    CHECK(s.inner.freed == 1);
}

TEST_CASE("when lanes end, a packed message of which a part was given goes back whole") {
    setting s;
    s.inner.batches = {{mqb_of("a", "b"), mqb_of("c")}, {mqb_of("d")}};
    auto first = s.up().receive(1);
    const std::uint64_t lane = 0;
    s.up().raw()->table->lanes_ending(s.up().raw(), &lane, 1, 0);
    s.up().settle_all(*first);
    CHECK(s.inner.settled.empty());
    s.up().free_batch(*first);
    CHECK(s.inner.freed == 1);
    auto next = s.up().receive(10);
    CHECK(s.payloads(*next) == words{"d"});
    s.up().settle_all(*next);
    CHECK(s.inner.settled == words{"0"});
    s.up().free_batch(*next);
}

TEST_CASE("what holds no messages of this form is rejected with the reason, or discarded; an empty one is settled as filtered") {
    source_message null{""};
    null.is_null = true;
    for (const bool drops : {false, true}) {
        setting s{drops ? R"({"on_error":"drop","max_messages":2})" : R"({"max_messages":2})"};
        s.inner.batches = {{"plain", mqb_of("a"), null, mqb_of("b", "c", "d"), mqb_of()}};
        auto got = s.up().receive(10);
        CHECK(s.payloads(*got) == words{"a"});
        if (drops)
            CHECK(s.inner.settled == words{"0(discarded) 2(discarded) 3(discarded) 4(filtered)"});
        else
            CHECK(s.inner.settled ==
                  words{"0j(unpack: the payload is not a pack in the mqb format) 2j(unpack: the payload is null, and holds "
                        "no messages) 3j(unpack: the payload holds 3 messages, more than 2 (max_messages)) 4(filtered)"});
        s.up().settle_all(*got);
        CHECK(s.inner.settled.back() == "1");
        s.up().free_batch(*got);
        CHECK(s.inner.freed == 1);
    }
}

TEST_CASE("what is said of all messages alike is said of the packed one") {
    setting s;
    s.inner.batches = {{mqb_of("a", "b"), mqb_of("c", "d")}};
    auto got = s.up().receive(10);
    const auto settle = [&](std::uint32_t index, std::string_view reason) {
        mqb_entry entry{index, MQB_ACK, 0, nullptr, sdk::text_of(reason)};
        mqb_outcome outcome{};
        sdk::testing::operation<mqb_settle> call(s.up().host);
        call.raw().batch = got->raw().batch;
        call.raw().entries = mqb_list_of(&entry, 1, sizeof entry);
        call.raw().outcomes = mqb_list_of(&outcome, 1, sizeof outcome);
        call.started(s.up().raw()->table->settle(s.up().raw(), &call.raw()));
        call.wait();
        CHECK(outcome.result == MQB_SETTLE_OK);
    };
    settle(0, "filtered"), settle(1, "filtered");
    settle(2, "filtered"), settle(3, "");
    CHECK(s.inner.settled == words{"0(filtered)", "1"});
    s.up().free_batch(*got);
}

TEST_CASE("messages that were packed without ids have the same ones each time the packed message comes") {
    const auto ids = [](std::uint8_t whole) {
        setting s;
        s.inner.batches = {{identified(mqb_of("a", "b", "c"), whole)}};
        std::vector<sdk::message_id> out;
        for (int i = 0; i < 3; ++i) {
            auto got = s.up().receive(1);
            out.push_back(id_of(got->message(0)));
            s.up().free_batch(*got);
        }
        return out;
    };
    const auto first = ids(1), other = ids(2);
    CHECK(first == ids(1));
    std::set<sdk::message_id> all(first.begin(), first.end());
    all.insert(other.begin(), other.end());
    CHECK(all.size() == 6);
    for (const auto& id : all) {
        CHECK((id[6] & 0xf0) == 0x80);
        CHECK((id[8] & 0xc0) == 0x80);
    }
    std::set<sdk::message_id> many;
    const sdk::message_id whole{1, 2, 3};
    for (std::uint64_t n = 0; n < 100'000; ++n) many.insert(member_id(whole.data(), n));
    CHECK(many.size() == 100'000);
}

TEST_CASE("a pack in a pack: one layer is taken off, and a million messages of nothing come as they are asked for") {
    setting s;
    const std::string bomb = "MQB1\1\0\0\0"s + "\xc0\x84\x3d" + std::string(1'000'000, '\0');
    s.inner.batches = {{mqb_of(mqb_of("inside")), source_message{bomb}}};
    auto got = s.up().receive(1);
    CHECK(s.payloads(*got) == words{mqb_of("inside")});
    s.up().settle_all(*got);
    s.up().free_batch(*got);
    std::uint32_t count = 0;
    while (count < 1'000'000) {
        auto more = s.up().receive(4096);
        REQUIRE(more->size() > 0);
        count += more->size();
        s.up().settle_all(*more);
        s.up().free_batch(*more);
    }
    CHECK(count == 1'000'000);
    CHECK(s.inner.settled == words{"0", "1"});
    CHECK(s.inner.receives == 1);
}

TEST_CASE("one answer cannot be that of several messages: nobody is asked for replies") {
    sdk::promises inner;
    inner.acknowledges(sdk::settles::message).takes(MQB_NACK).takes(MQB_REJECT).takes(MQB_REPLY).takes(MQB_REPLY_MORE).stable_identity();
    consumer::promise({}, inner);
    CHECK(inner.dispositions == (MQB_BIT(MQB_ACK) | MQB_BIT(MQB_NACK) | MQB_BIT(MQB_REJECT)));
    CHECK(inner.has(MQB_STABLE_IDENTITY));
}
