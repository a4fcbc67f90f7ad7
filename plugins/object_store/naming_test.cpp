// Event times, date directories and sets of positions.
#include "date_partition.hpp"
#include "position_set.hpp"

#include <doctest/doctest.h>

#include <ostream>

using namespace mqb::object_store;

TEST_CASE("an event time is converted to UTC") {
    for (const std::string_view text : {"2026-01-31T10:00:00Z", "2026-01-31T10:00:00.999999999Z", "2026-01-30T23:30:00-10:30",
                                        "2026-01-31 10:00:00", "2026-01-31 12:00:00+02", "1769853600999"}) {
        CAPTURE(text);
        CHECK(parse_event_time(text) == 1769853600);
    }
    CHECK(parse_event_time("1969-12-31") == -86400);
}

TEST_CASE("an impossible date and a number in another unit are not event times") {
    for (const std::string_view text : {"", "2026-02-30", "2026-01-31T25:00:00Z", "31.01.2026", "1769853600", "1769853600000000"}) {
        CAPTURE(text);
        CHECK_FALSE(parse_event_time(text));
    }
}

TEST_CASE("date directories end at their unit") {
    date_partition hours("hive", "hour");
    CHECK(hours.directory_of(0) == "year=1970/month=01/day=01/hour=00/");
    CHECK(hours.directory_of(-1) == "year=1969/month=12/day=31/hour=23/");
    CHECK(date_partition("nested", "month").directory_of(1769853600) == "2026/01/");
}

TEST_CASE("a set of positions keeps its gaps") {
    position_set positions;
    for (const unsigned position : {0U, 1U, 2U, 4U, 7U, 8U}) positions.add(position);
    CHECK(positions.text() == "0-2,4,7-8");
    const position_set parsed = position_set::parse(positions.text()).value();
    std::string members;
    for (unsigned position = 0; position < 10; ++position) members += parsed.contains(position) ? 'x' : '.';
    CHECK(members == "xxx.x..xx.");
}

TEST_CASE("positions must be numbers that ascend") {
    for (const std::string_view text : {"", "1,", "2-1", "1-3,3", "-1", "1-2-3", "18446744073709551616"}) {
        CAPTURE(text);
        CHECK_FALSE(position_set::parse(text));
    }
}
