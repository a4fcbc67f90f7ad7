// Time zones agree with the C library, from the system's files and from slim ones.
#include <mqb/base/files.hpp>
#include <mqb/base/time_zone.hpp>

#include <doctest/doctest.h>

#include <ctime>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace {

namespace base = mqb::base;

std::int64_t midnight_of(const base::civil_date& date) { return base::days_of(date) * base::seconds_per_day; }

// Compares both ends and the middle of every period from 1971 to 2110 with the C library under this value of TZ.
template <class Zone>
void compare_periods(const Zone& zone, const std::string& variable) {
    CAPTURE(variable);
    ::setenv("TZ", variable.c_str(), 1);
    ::tzset();
    const std::int64_t limit = midnight_of({2110, 7, 1});
    for (std::int64_t start = midnight_of({1971, 1, 1}); start < limit;) {
        const base::zone_period period = zone.period_at(start);
        const std::int64_t end = std::min(period.end, limit);
        for (const std::time_t time : {start, (start + end) / 2, end - 1}) {
            std::tm fields{};
            ::localtime_r(&time, &fields);
            CAPTURE(time);
            REQUIRE(period.offset == fields.tm_gmtoff);
            REQUIRE(period.abbreviation == fields.tm_zone);
        }
        start = end;
    }
    ::unsetenv("TZ");
}

}  // namespace

TEST_CASE("every time zone agrees with the C library, also from a slim file") {
    std::string directory = base::temporary_directory() + "/mqb-zones-XXXXXX";
    REQUIRE(::mkdtemp(directory.data()) != nullptr);
    const std::string command = "/usr/sbin/zic -b slim -d '" + directory + "' /usr/share/zoneinfo/tzdata.zi";
    REQUIRE(std::system(command.c_str()) == 0);  // NOLINT(bugprone-command-processor,cert-env33-c)
    int count = 0;
    for (const auto& file : std::filesystem::recursive_directory_iterator(directory)) {
        const std::string name = file.path().lexically_relative(directory);
        if (!std::filesystem::is_regular_file("/usr/share/zoneinfo/" + name)) continue;
        std::ostringstream content;
        content << std::ifstream(file.path()).rdbuf();
        compare_periods(base::time_zone::parse(name, content.str()).value(), file.path());
        REQUIRE(base::find_time_zone(name) != nullptr);
        compare_periods(*base::find_time_zone(name), ':' + name);
        ++count;
    }
    CHECK(count > 300);
    std::filesystem::remove_all(directory);
}

TEST_CASE("zone rules that count the days of the year agree with the C library") {
    for (const char* rule : {"<+0330>-3:30<+0430>,J79/24,J263/24", "AAA+5BBB3:15:10,59,300/-1"})
        compare_periods(base::detail::zone_rule_parser{rule}.parse().value(), rule);
}

TEST_CASE("a skipped or repeated local time has the offset before the change") {
    const base::time_zone& berlin = *base::find_time_zone("Europe/Berlin");
    const base::local_offset skipped = berlin.offset_of_local(midnight_of({2100, 3, 28}) + 7200);
    CHECK(skipped.is_skipped);
    CHECK(skipped.offset == 3600);
    CHECK(berlin.offset_of_local(midnight_of({2100, 3, 28}) + 10800).offset == 7200);
    CHECK(berlin.offset_of_local(midnight_of({2100, 10, 31}) + 10799).offset == 7200);
    CHECK(berlin.offset_of_local(midnight_of({2100, 10, 31}) + 10800).offset == 3600);
}

TEST_CASE("other paths and truncated files are no time zones") {
    for (const char* name : {"", "Europe", "Europe//Berlin", "../zoneinfo/UTC", "/UTC", "right/UTC", "leapseconds"})
        CHECK(base::find_time_zone(name) == nullptr);
    const std::string file = base::detail::zone_file("Europe/Berlin");
    for (std::size_t size = 0; size < file.size(); ++size) REQUIRE(!base::time_zone::parse("", file.substr(0, size)));
}
