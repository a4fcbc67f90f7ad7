// A receive that skips a large amount of data returns to the host in between.
#include "packed/packed_test.hpp"

namespace testing = mqb::file::testing;

TEST_CASE("skipping spans several receives and loses nothing") {
    constexpr auto gzip = mqb::codec::compression::gzip;
    constexpr std::size_t skipped = 16 << 20;
    const std::string long_record = "first\n" + std::string(skipped, 'x') + "\nlast\n";
    std::string content, options = R"("compression":"none")";
    std::vector<std::string> expected{"first", std::string(1024, 'x'), "last"};
    SUBCASE("an oversized record") { content = long_record; }
    SUBCASE("an oversized record in a group") {
        content = long_record;
        options = R"("resume":true,"group":"g")";
    }
    SUBCASE("an oversized compressed record") {
        content = testing::member_of(gzip, long_record);
        options = R"("compression":"gzip")";
    }
    SUBCASE("empty lines") {
        content = "first" + std::string(skipped, '\n') + "last";
        expected = {"first", "last"};
    }
    SUBCASE("padding") {
        content = testing::member_of(gzip, "first\nlast") + std::string(skipped, '\0');
        options = R"("compression":"gzip")";
        expected = {"first", "last"};
    }
    const testing::scratch dir;
    testing::write_file(dir / "in", content);
    testing::consumer_under_test input(testing::raw_config(dir / "in", options + R"(,"max_message_bytes":1024)"));
    REQUIRE(input.connect().empty());
    input.host.tick = 1'000'000'000;

    std::vector<std::string> received;
    int rounds = 0;  // each one ends with a receive that has no messages
    for (; input.last == MQB_OK && rounds < 100; ++rounds) std::ranges::move(input.all(), std::back_inserter(received));
    CHECK(input.last == MQB_END);
    CHECK(received == expected);
    CHECK(rounds > 2);
}
