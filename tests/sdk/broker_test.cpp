#include <mqb/sdk/broker/headers.hpp>
#include <mqb/sdk/broker/url.hpp>

#include <doctest/doctest.h>

using namespace mqb::sdk;

namespace {

constexpr broker::scheme schemes[] = {{"plain", 1}, {"safe", 2, true}};

std::optional<time_point> time_in(std::string_view text) { return broker::time_of(*metadata_block().text("t", text).view().get("t")); }

}  // namespace

TEST_CASE("a URL is taken apart before its escapes are resolved") {
    const broker::url all("safe://a%3Ab:c@d%2F@[::1]:7/%2f?x=%26&y", schemes);
    CHECK(join(*all.user, ' ', *all.password, ' ', all.address(), ' ', all.path, ' ', all.parameters.at("x")) == "a:b c@d/ [::1]:7 / &");
    CHECK(all.has_tls);
    CHECK(broker::url("host", schemes).address() == "host:1");
    for (const char* wrong : {"", "other://a", "a:0", "a:65536", "a:", "plain://u:p/q@a", "u@"})
        CHECK_THROWS_AS(broker::url(wrong, schemes), failure);
}

TEST_CASE("only the text form of a time is one") {
    CHECK(time_in("1970-01-02T00:00:01.25Z") == time_point{86401, 250'000'000});
    for (const char* other : {"", "Z", "12", "2021-02-30T00:00:00Z", "2021-02-03T00:00:00.50Z", "1969-12-31T23:59:59Z"})
        CHECK(!time_in(other));
}

TEST_CASE("base64 comes back as its bytes") {
    std::string bytes, back;
    for (int i = 0; i < 256; bytes += static_cast<char>(i++ * 37)) {
        std::string text;
        append_base64(text, bytes);
        CHECK(broker::decode_base64(text, back));
        CHECK(back == bytes);
    }
    for (const char* wrong : {"A", "A===", "A=AA", "AA A"}) CHECK(!broker::decode_base64(wrong, back));
}

TEST_CASE("the same position in different logs has different ids") {
    std::set<message_id> ids;
    for (int log = 0; log < 20000; ++log) ids.insert(broker::position_ids(join("topic/", log)).at(7));
    CHECK(ids.size() == 20000);
    CHECK(broker::hex_of(ids.begin()->data()).ends_with("0000000000000007"));
}

TEST_CASE("more headers than a block takes are a fault of their message, not a block that the host refuses") {
    broker::arrival one;
    for (int i = 0; i < 4080; ++i) one.number("n", i);
    CHECK(one.fault().empty());
    one.number("n", -1);
    CHECK(!one.fault().empty());
    CHECK(one.metadata().get("n")->as_int() == 4079);
    one.clear();
    CHECK(!one.text("large", std::string(16 << 20, 'x')).fault().empty());
    CHECK(one.metadata().empty());
}
