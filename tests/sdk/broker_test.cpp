#include <mqb/sdk/broker/failover.hpp>
#include <mqb/sdk/broker/headers.hpp>
#include <mqb/sdk/broker/start_position.hpp>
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

TEST_CASE("a list of servers is split at the commas between URLs and between hosts") {
    using texts = std::vector<std::string>;
    CHECK(broker::split_servers("plain://a:1/%2f, safe://u:p@b") == texts{"plain://a:1/%2f", "safe://u:p@b"});
    CHECK(broker::split_servers("plain://u:p,w@a,b:2/v,w?x=1") == texts{"plain://u:p,w@a/v,w?x=1", "plain://u:p,w@b:2/v,w?x=1"});
    CHECK(broker::split_servers("a,b") == texts{"a", "b"});
}

TEST_CASE("failover stays with the server that worked, and fails for good only if all servers do") {
    const auto servers = broker::parse_servers("a,b,c", schemes);
    broker::failover choice;
    std::string tried;
    const auto connect = [&](std::string_view up, std::string_view refusing) {
        tried.clear();
        try {
            choice.connect(servers, [&](const broker::url& server) {
                tried += server.host;
                if (refusing.find(server.host) != refusing.npos) throw bad_config(server.host);
                if (server.host != up) throw disconnected(server.host);
            });
        } catch (const failure& failed) { return failed.answer; }
        return status::done;
    };
    CHECK((connect("b", "a") == status::done && tried == "ab"));
    CHECK((connect("a", "") == status::done && tried == "bca"));
    CHECK(connect("", "ab") == status::retry);
    CHECK(connect("", "abc") == status::bad_config);
}

TEST_CASE("a start position is a word, an offset or a time with its zone") {
    CHECK(broker::start_position::parse("42").offset == 42);
    CHECK(broker::start_position::parse("1970-01-02T01:00:00.25+01:00").time.ms() == 86'400'250);
    for (const char* bad : {"", "first", "-1", "2026-01-31", "2026-01-31T10:00:00", "2026-01-31T10:00:00Zx"})
        CHECK_THROWS_AS(broker::start_position::parse(bad), failure);
}
