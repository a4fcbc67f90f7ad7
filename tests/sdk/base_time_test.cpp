#include <mqb/base/time_printer.hpp>
#include <mqb/base/time_scanner.hpp>

#include <doctest/doctest.h>

#include <ctime>
#include <random>

namespace base = mqb::base;

namespace {

std::string in_utc(const std::string& text) {
    const base::scanned_time time = base::scan_time(text);
    if (!time) return time.fault();
    std::string printed;
    base::append_utc_time(printed, time.utc_seconds(), time.nanoseconds());
    return printed;
}

}  // namespace

TEST_CASE("every spelling of one moment is read as that moment") {
    for (const std::string text :
         {"2026-03-01T10:00:00Z", "2026-03-01t10:00:00z", "2026-03-01 10:00:00+00", "2026-03-01T10:00Z", "2026-03-01T10Z",
          "2026-03-01 10:00:00 +0000", "2026-03-01_10:00:00", "2026/03/01 10:00:00 UTC", " 2026-3-1 10:0:0 gmt\n", "20260301T100000Z",
          "20260301T1100+01", "2026-03-01T4:30:00,000-05:30", "2026-03-01 10:53:28+00:53:28", "+2026-03-01T10:00:00Z", "2026-03-01-10:00",
          "2026-02-28T24:00:00-10:00", "2026-03-01T09:59:60Z"}) {
        CAPTURE(text);
        CHECK(in_utc(text) == "2026-03-01T10:00:00Z");
    }
}

TEST_CASE("years outside 1 to 9999 are read with a sign, more digits or BC") {
    CHECK(in_utc("12345-01-02T03:04:05Z") == "12345-01-02T03:04:05Z");
    CHECK(in_utc("-0044-03-15") == "-0044-03-15T00:00:00Z");
    CHECK(in_utc("0001-02-29 10:00:00+00 BC") == "0000-02-29T10:00:00Z");
    CHECK(in_utc("0004-02-29 BC") == "the calendar has no such day at character 9");
}

TEST_CASE("a fault is reported with its position") {
    CHECK(in_utc("2026-02-30T10:00:00Z") == "the calendar has no such day at character 9");
    CHECK(in_utc("1900-02-29") == "the calendar has no such day at character 9");
    CHECK(in_utc("20260431") == "the calendar has no such day at character 7");
    CHECK(in_utc("") == "expected a date such as 2026-01-31 at character 1");
    CHECK(in_utc("26-03-01") == "expected a date such as 2026-01-31 at character 1");
    CHECK(in_utc("2026-03/01") == "expected a date such as 2026-01-31 at character 8");
    CHECK(in_utc("2026-13-01") == "expected a month from 01 to 12 at character 6");
    CHECK(in_utc("2026-03-00") == "expected a day from 01 to 31 at character 9");
    CHECK(in_utc("2026-03-01T") == "expected an hour from 00 to 23 at character 12");
    CHECK(in_utc("2026-03-01T24:00:00.1") == "expected an hour from 00 to 23 at character 12");
    CHECK(in_utc("2026-03-01T10:60") == "expected a minute from 00 to 59 at character 15");
    CHECK(in_utc("2026-03-01T10:00:61") == "expected a second from 00 to 59 at character 18");
    CHECK(in_utc("2026-03-01T10:00:00.Z") == "expected the digits of a fraction at character 21");
    CHECK(in_utc("2026-03-01T10:00:00+24:00") == "expected an offset such as Z or +01:00 at character 21");
    CHECK(in_utc("2026-03-01-10") == "expected an offset such as Z or +01:00 at character 14");
    CHECK(in_utc("2026-03-01_10-15") == "expected a colon and the minutes at character 14");
    CHECK(in_utc("2026-03-01T10:00:00 CET") == "unexpected text at character 21");
    CHECK(in_utc(std::string("2026-03-01\0", 11)) == "unexpected text at character 11");
    CHECK(base::time_fault_note("2026-02-30") == " (the calendar has no such day at character 9)");
    CHECK(base::time_fault_note("2026-02-28").empty());
    CHECK(base::time_fault_note("soon").empty());
}

TEST_CASE("the scanner reports what callers need for their own rules") {
    const auto date = base::scan_time("19700102");
    CHECK((date.is_compact && !date.has_clock && !date.offset && date.days == 1));
    const auto time = base::scan_time("1969-12-31T23:59:59.1230-00:00");
    CHECK((time.has_clock && time.offset == 0 && time.fraction == "1230" && !time.is_leap_second));
    CHECK((time.is_exact_at(3) && !time.is_exact_at(2)));
    CHECK(time.utc_ticks(2) == -88);
    CHECK(base::scan_time("2016-12-31T23:59:60Z").is_leap_second);
    CHECK(base::scan_time("1677-09-21T00:12:43.145224192Z").utc_ticks(9) == INT64_MIN);
    CHECK_FALSE(base::scan_time("2262-04-11T23:47:16.854775808Z").utc_ticks(9));
    CHECK(base::scan_time_of_day("03:04:05.5+01").utc_ticks(1) == 74'455);
    CHECK_FALSE(base::scan_time_of_day("1000"));
    CHECK_FALSE(base::scan_time_of_day("2026-03-01T10:00"));
}

TEST_CASE("the calendar and the printer agree with the C library") {
    std::mt19937_64 random(1);
    for (int round = 0; round < 20'000; ++round) {
        const std::time_t seconds = std::uniform_int_distribution<std::int64_t>(-30'000'000'000, 250'000'000'000)(random);
        std::tm parts{};
        ::gmtime_r(&seconds, &parts);
        char expected[80];
        std::strftime(expected, sizeof expected, "%FT%T %Y%m%dT%H%M%S %a, %d %b %Y %T GMT", &parts);
        std::string text;
        base::append_date_time(text, seconds);
        REQUIRE(base::scan_time(text).utc_seconds() == seconds);
        base::append_date_time(text += ' ', seconds, 'T', base::time_style::compact);
        REQUIRE(text + ' ' + base::http_date(seconds) == expected);
    }
}

TEST_CASE("a fraction loses trailing zeros down to its minimum") {
    const auto printed = [](std::int64_t ticks, int scale, int min_digits) {
        std::string text;
        base::append_fraction(text, ticks, scale, min_digits);
        return text;
    };
    CHECK(printed(0, 6, 0).empty());
    CHECK(printed(0, 0, 3).empty());
    CHECK(printed(0, 6, 3) == ".000");
    CHECK(printed(1200, 6, 0) == ".0012");
    CHECK(printed(1200, 6, 5) == ".00120");
}
