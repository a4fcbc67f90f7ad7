#include "payload/consumer.hpp"

#include "payload/inner_side_test.hpp"

#include <new>

using namespace mqb::payload::testing;
namespace sdk = mqb::sdk;
namespace payload = mqb::payload;

namespace {

int good_before_throw = -1;  // rewrites; -1: for ever

// Turns payloads round, and knows one that cannot be.
struct turning final : payload::consumer {
    turning(const sdk::context& made, const sdk::no_config&) : payload::consumer(made, {.name = "turning", .most_bytes = 8}) {}
    std::optional<payload::byte_block> rewrite(const mqb_message& of, std::string& why) override {
        if (good_before_throw == 0) throw std::bad_alloc();
        if (good_before_throw > 0) --good_before_throw;
        const std::string_view text = sdk::view(of.payload);
        if (text == "bad") return why = "it is bad", std::nullopt;
        payload::byte_block out;
        out.append(std::string{text.rbegin(), text.rend()});
        return out;
    }
};

struct setting : over_consumer {
    setting() : over_consumer(sdk::offer_middleware<"turning", sdk::no_config, turning, sdk::none>::factory, "{}") {
        good_before_throw = -1;
    }
};

}  // namespace

TEST_CASE("what is made of a batch is given in parts, a null payload as it is") {
    setting s;
    source_message null{""};
    null.is_null = true;
    s.inner.batches = {{"abc", "bad", null, "", "defgh", "ijk"}};
    auto first = s.up().receive(10);
    CHECK(s.payloads(*first) == words{"cba", "~null", "", "hgfed"});
    CHECK(s.inner.settled == words{"1j(turning: it is bad)"});
    auto second = s.up().receive(10);
    CHECK(s.payloads(*second) == words{"kji"});
    s.up().settle_all(*first);
    s.up().settle_all(*second);
    CHECK(s.inner.settled == words{"1j(turning: it is bad)", "0 2 3 4", "5"});
    s.up().free_batch(*first);
    CHECK(s.inner.freed == 0);
    s.up().free_batch(*second);
    CHECK(s.inner.freed == 1);
}

TEST_CASE("where memory runs out in the middle of a batch, all of it comes with the next receive, and what is wrong is settled once") {
    setting s;
    s.inner.batches = {{"abc", "bad", "def"}};
    good_before_throw = 2;
    auto failed = s.up().receive(10);
    CHECK(failed->wait() == sdk::status::retry);
    CHECK(failed->text() == "out of memory");
    CHECK(s.inner.settled.empty());
    good_before_throw = -1;
    auto got = s.up().receive(10);
    CHECK(s.payloads(*got) == words{"cba", "fed"});
    CHECK(s.inner.settled == words{"1j(turning: it is bad)"});
    CHECK(s.inner.receives == 1);
    s.up().free_batch(*got);
    CHECK(s.inner.freed == 1);
}

TEST_CASE("where memory runs out for a batch that comes later, the receive ends, and the batch comes with the next one") {
    setting s;
    auto failed = s.up().start_receive(10);
    CHECK(failed->was_pending());
    good_before_throw = 1;
    s.inner.batches = {{"abc", "def"}};
    auto waits = std::move(s.inner.waits);
    const auto answer = static_cast<inner_consumer*>(waits->owner())->give(*waits);
    waits.complete(answer);
    CHECK(failed->wait() == sdk::status::retry);
    good_before_throw = -1;
    auto got = s.up().receive(10);
    CHECK(s.payloads(*got) == words{"cba", "fed"});
    s.up().settle_all(*got);
    CHECK(s.inner.settled == words{"0 1"});
    s.up().free_batch(*got);
    CHECK(s.inner.freed == 1);
}
