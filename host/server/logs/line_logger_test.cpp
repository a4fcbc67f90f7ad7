#include "host/server/logs/line_logger.hpp"

#include "host/server/logs/json_stderr.hpp"

#include <doctest/doctest.h>

#include <unistd.h>
#include <algorithm>
#include <array>
#include <string>
#include <vector>

using namespace mqb::host;
using mqb::core::log_level;
using namespace std::chrono_literals;

namespace {

// The other end of a pipe.
class reader {
public:
    reader() { REQUIRE(::pipe(ends_.data()) == 0); }
    ~reader() {
        ::close(ends_[0]);
        ::close(ends_[1]);
    }
    reader(const reader&) = delete;
    reader& operator=(const reader&) = delete;
    [[nodiscard]] int descriptor() const { return ends_[1]; }
    // What has been written since; something has been.
    std::string text() {
        std::string out(65536, '\0');
        REQUIRE(::write(ends_[1], ".", 1) == 1);
        const ssize_t n = ::read(ends_[0], out.data(), out.size());
        out.resize(static_cast<std::size_t>(n) - 1);
        return out;
    }

    // The same, where the pipe may be full.
    std::string text_of_what_is_there() {
        std::string out(1 << 20, '\0');
        const ssize_t n = ::read(ends_[0], out.data(), out.size());
        out.resize(static_cast<std::size_t>(n));
        return out;
    }

private:
    std::array<int, 2> ends_{};
};

const auto noon = std::chrono::system_clock::time_point{1'700'000'000'123ms};

}  // namespace

TEST_CASE("a line has time, level, route, endpoint and text") {
    reader to;
    line_logger log{to.descriptor()};
    log.write_at(noon, log_level::warning, "orders", "input", "gone\naway");
    CHECK(to.text() == "2023-11-14T22:13:20.123Z warning orders.input: gone away\n");
    log.write_at(noon, log_level::debug, "orders", "", "too low");
    CHECK(to.text().empty());
}

TEST_CASE("the same line as JSON") {
    reader to;
    line_logger log{to.descriptor(), log_level::debug, log_format::json};
    log.write_at(noon, log_level::error, "orders", "", "a \"b\"");
    CHECK(to.text() == "{\"time\":\"2023-11-14T22:13:20.123Z\",\"level\":\"error\",\"route\":\"orders\",\"text\":\"a \\\"b\\\"\"}\n");
}

TEST_CASE("an event that repeats is counted and told later") {
    reader to;
    line_logger log{to.descriptor()};
    for (int i = 0; i < 5; ++i) log.write_at(noon + i * 1s, log_level::info, "r", "", "again");
    CHECK(to.text() == "2023-11-14T22:13:20.123Z info r: again\n");
    log.write_at(noon + 59s, log_level::info, "r", "", "again");
    CHECK(to.text() == "");
    log.write_at(noon + 61s, log_level::info, "r", "", "other");
    CHECK(to.text() == "2023-11-14T22:14:21.123Z info r: again (5 more times)\n2023-11-14T22:14:21.123Z info r: other\n");
    log.write_at(noon + 130s, log_level::info, "r", "", "again");
    CHECK(to.text() == "2023-11-14T22:15:30.123Z info r: again\n");
}

TEST_CASE("a warning is recent for a minute after it last occurred") {
    reader to;
    line_logger log{to.descriptor()};
    for (const auto after : {0s, 50s}) log.write_at(noon + after, log_level::warning, "r", "input", "unreadable");
    log.write_at(noon + 50s, log_level::warning, "other", "input", "elsewhere");
    log.write_at(noon + 70s, log_level::info, "r", "input", "no warning");
    const auto warnings = log.recent_warnings("r", noon + 100s);
    REQUIRE(warnings.size() == 1);
    CHECK(warnings[0].text == "input: unreadable");
    CHECK((warnings[0].last_time == noon + 50s));
    CHECK(log.recent_warnings("r", noon + 111s).empty());
}

TEST_CASE("a repeat that is written late has its age") {
    reader to;
    line_logger log{to.descriptor()};
    for (const auto after : {0s, 15s}) log.write_at(noon + after, log_level::warning, "r", "", "refused");
    (void)to.text();
    log.write_at(noon + 60s, log_level::info, "", "", "other");
    CHECK(to.text().starts_with("2023-11-14T22:14:20.123Z warning r: refused (last seen 45 s ago)\n"));
}

TEST_CASE("what was counted is told at the end") {
    reader to;
    line_logger log{to.descriptor()};
    for (int i = 0; i < 3; ++i) log.write(log_level::info, "", "", "again");
    (void)to.text();
    log.flush();
    CHECK(to.text().ends_with(" info again (2 more times)\n"));
    log.flush();
    CHECK(to.text().empty());
}

TEST_CASE("many different events are not remembered for ever") {
    reader to;
    line_logger log{to.descriptor()};
    std::size_t lines = 0;
    for (int i = 0; i < 5000; ++i) {
        log.write_at(noon, log_level::info, "", "", "event " + std::to_string(i));
        for (const char c : to.text()) lines += c == '\n';
    }
    CHECK(lines == 5000);
}

TEST_CASE("secrets are taken out") {
    reader to;
    line_logger log{to.descriptor()};
    const std::vector<std::string> secrets{"hunter22"};
    log.set_scrubber(scrubber{secrets});
    log.write_at(noon, log_level::info, "", "", "login with hunter22 failed");
    CHECK(to.text().ends_with(" info login with *** failed\n"));
}

TEST_CASE("lines that nobody reads hold nobody up; the next reader is told how many were lost") {
    reader pipe;
    line_logger log{pipe.descriptor()};
    constexpr int lines = 60;
    for (int i = 0; i < lines; ++i) log.write_at(noon + i * 1s, log_level::info, "flow", "", std::to_string(i) + std::string(3000, 'x'));
    std::string first = pipe.text_of_what_is_there();
    const auto arrived = std::count(first.begin(), first.end(), '\n');
    CHECK(arrived > 10);
    CHECK(arrived < lines);
    log.write_at(noon + 100s, log_level::info, "flow", "", "here again");
    const std::string then = pipe.text();
    CHECK(then.find("warning log lines dropped because standard error was not being read: " + std::to_string(lines - arrived) + "\n") !=
          std::string::npos);
    CHECK(then.find("flow: here again\n") != std::string::npos);
    log.write_at(noon + 101s, log_level::info, "flow", "", "and again");
    CHECK(pipe.text().find("lost") == std::string::npos);
}

TEST_CASE("U33 messages on std::cerr become one JSON line each, and only with the JSON format") {
    reader to;
    std::streambuf* const before = std::cerr.rdbuf();
    {
        const json_stderr plain{log_format::human, to.descriptor()};
        CHECK(std::cerr.rdbuf() == before);
    }
    {
        const json_stderr json{log_format::json, to.descriptor()};
        std::cerr << "r.yaml:1:2: warning: "
                  << "odd" << '\n'
                  << "r.yaml:3:4: \"bad\"\n  ^" << '\n'
                  << "unfinished";
    }
    CHECK(std::cerr.rdbuf() == before);
    const std::string text = to.text();
    CHECK(std::ranges::count(text, '\n') == 3);
    CHECK(text.find(R"("level":"warning","text":"r.yaml:1:2: warning: odd"})") != std::string::npos);
    CHECK(text.find(R"("level":"error","text":"r.yaml:3:4: \"bad\"   ^"})") != std::string::npos);
    CHECK(text.ends_with("\"level\":\"error\",\"text\":\"unfinished\"}\n"));
}

TEST_CASE("U33 the summary is a JSON line at any log level") {
    reader to;
    line_logger log{to.descriptor(), log_level::error, log_format::json};
    log.write_summary("r", R"({"received":1})");
    CHECK(to.text().ends_with(R"(Z","level":"info","route":"r","text":"summary","summary":{"received":1}})"
                              "\n"));
}
