#include "payload/publisher.hpp"

#include "payload/inner_side_test.hpp"

#include <new>

using namespace mqb::payload::testing;
namespace sdk = mqb::sdk;
namespace payload = mqb::payload;

namespace {

int throws = 0, made_sends = 0;

// Passes on, and runs out of memory as often as it is told.
struct passing final : payload::publisher {
    passing(const sdk::context& made, const sdk::no_config&) : payload::publisher(made) {}
    std::unique_ptr<one_send> make() const override { return ++made_sends, payload::publisher::make(); }
    void change(one_send& s) override {
        copy_given(s);
        if (throws > 0) {
            --throws;
            throw std::bad_alloc();
        }
    }
};

}  // namespace

TEST_CASE("where memory runs out nothing is sent, the send comes again, and nothing stays taken") {
    over_publisher s(sdk::offer_middleware<"passing", sdk::no_config, sdk::none, passing>::factory, "{}");
    throws = 3, made_sends = 0;
    for (int i = 0; i < 3; ++i) {
        auto failed = s.above->send({sdk::testing::message_of("one"), sdk::testing::message_of("two")});
        CHECK(failed->wait() == sdk::status::retry);
        CHECK(failed->text() == "out of memory");
        for (const auto& o : failed->outcomes) CHECK(o.result == MQB_UNSENT);
    }
    CHECK(s.inner.sent.empty());
    auto sent = s.above->send({sdk::testing::message_of("one"), sdk::testing::message_of("two")});
    CHECK(sent->wait() == sdk::status::done);
    CHECK(s.inner.sent == std::vector<words>{{"one", "two"}});
    CHECK(made_sends == 1);
}

TEST_CASE("a send is made anew while another is under way, and used again after that") {
    over_publisher s(sdk::offer_middleware<"passing", sdk::no_config, sdk::none, passing>::factory, "{}");
    throws = 0, made_sends = 0;
    s.inner.answers_sends = false;
    auto first = s.above->start_send({sdk::testing::message_of("a")});
    auto second = s.above->start_send({sdk::testing::message_of("b")});
    CHECK(made_sends == 2);
    s.inner.sends[0].complete(sdk::status::done);
    s.inner.sends[1].complete(sdk::status::done);
    CHECK(first->wait() == sdk::status::done);
    CHECK(second->wait() == sdk::status::done);
    s.inner.answers_sends = true;
    CHECK(s.above->send({sdk::testing::message_of("c")})->wait() == sdk::status::done);
    CHECK(made_sends == 2);
}
