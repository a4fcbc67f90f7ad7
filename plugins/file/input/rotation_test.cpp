// Which names are rotations, and in which order they are read.
#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <ctime>
#include <optional>
#include <thread>

#include "matched_test.hpp"
#include "progress/rotation_names.hpp"
#include "testing/pread_under_test.hpp"

using namespace mqb::file;
using namespace mqb::file::testing;
using texts = std::vector<std::string>;

namespace {

bool is_rotated_name(const std::string& name, const std::string& original) {
    const auto is_it = [&](const original_name& one) { return one.path == original && one.kind != renaming::compression; };
    return std::ranges::any_of(originals_of(name), is_it);
}

void set_changed(const std::string& path, long changed) {
    const timespec times[2]{{changed, 0}, {changed, 0}};
    REQUIRE(::utimensat(AT_FDCWD, path.c_str(), times, 0) == 0);
}

// Its one line is its name.
void write_at(const scratch& dir, const std::string& name, long changed) {
    write_file(dir / name.c_str(), name + '\n');
    set_changed(dir / name.c_str(), changed);
}

// app.log, which is copied to a numbered or dated name and truncated. It gets one line in the same tick.
struct copied_log {
    explicit copied_log(bool has_dates) : is_dated(has_dates) { write(); }

    void rotate() {
        const auto numbered = [this](std::size_t number) { return dir / "app.log." + std::to_string(number); };
        for (std::size_t number = lines.size() - 1; number > 0 && !is_dated; --number)
            std::filesystem::rename(numbered(number), numbered(number + 1));
        const std::string copy = is_dated ? dir / "app.log-" + std::to_string(20'260'100 + lines.size()) : numbered(1);
        std::filesystem::copy_file(dir / "app.log", copy);
        set_changed(copy, ++time);
        write();
    }
    void write() {
        lines.push_back(std::to_string(lines.size()) + std::string(100, 'x'));
        write_file(dir / "app.log", lines.back() + '\n');
        set_changed(dir / "app.log", time);
    }

    scratch dir;
    bool is_dated;
    long time = std::time(nullptr) + 10;  // later than the births of the files
    texts lines;
};

// What an input that has read app.log gives once that has the name `rotated`, and "gap" for each gap.
texts after_rotation(const std::string& rotated, const std::vector<std::pair<std::string, long>>& later_files) {
    const scratch dir;
    write_at(dir, "app.log", 1000);
    CHECK(reader(dir, group, true, "app.log").all() == texts{"app.log"});
    std::filesystem::rename(dir / "app.log", dir / rotated.c_str());
    for (const auto& [name, changed] : later_files) write_at(dir, name, changed);
    write_file(dir / "app.log", "");
    reader input(dir, group, false, "app.log");
    texts given = input.all();
    CHECK(input.next().empty());
    given.insert(given.end(), static_cast<std::size_t>(input.host.counts["source_gaps"]), "gap");
    return given;
}

}  // namespace

TEST_CASE("a rotated name has a number or a date behind it or before its extension, and may be compressed") {
    for (const char* name : {"app.log.1", "app.log-20260102", "app.log.2026-01-02_03", "app.log.20260102T030405Z", "app-2026-01-02.log",
                             "app.3.log", "app_1.log", "app.log.1.gz", "app-2026-01-02.log.zst", "app.log-2026010203.backup"})
        CHECK_MESSAGE(is_rotated_name(name, "app.log"), name);
    for (const char* name :
         {"app.log", "app.log.gz", "app.log.bak", "app.log~", "app.log.g.offset", "app.log.1.offset", "app.log.writing", "other.log.1",
          "app.log1", "app.log.", "app1.log", "bapp.log.1", "", "app.log.backup", "app.log-20260102.backup", "app.log.1-2026010203.backup",
          "app.log-beforefixs.backup", "web.log-2026010203.backup"})
        CHECK_FALSE_MESSAGE(is_rotated_name(name, "app.log"), name);
    CHECK(is_rotated_name("app.1", "app"));
    for (const char* name : {"orders-20261130T112347.123Z.csv.gz", "orders.1.csv.gz", "orders.csv.gz.1", "orders.csv-20260102.gz"})
        CHECK_MESSAGE(is_rotated_name(name, "orders.csv.gz"), name);
    CHECK(is_rotated_name("orders-20261130T112347.123Z.jsonl.zst.enc", "orders.jsonl.zst.enc"));
    CHECK(is_rotated_name("orders-20261130T112347.123Z.enc", "orders.enc"));
    for (const char* name : {"orders.csv.gz", "orders-20260102.csv", "orders-20260102.gz", "orders-x.csv.gz", ".csv.gz", ".gz"})
        CHECK_FALSE_MESSAGE(is_rotated_name(name, "orders.csv.gz"), name);
}

TEST_CASE("numbered files follow one another down to 1, also within one tick, and a missing number is a gap") {
    CHECK(after_rotation("app.log.11", {{"app.log.10", 1001}, {"app.log.9", 1001}}) == texts{"app.log.10", "app.log.9", "gap"});
    CHECK(after_rotation("app.log.3", {{"app.log.1", 1001}, {"app.log.2", 1001}}) == texts{"app.log.2", "app.log.1"});
    CHECK(after_rotation("app.log.1", {}).empty());
}

TEST_CASE("a rotation that the first listing has missed is read before the later ones") {
    std::size_t complete_runs = 0;
    for (std::size_t moment = 0;; ++moment) {
        const scratch dir;
        write_at(dir, "app.log", 1000);
        CHECK(reader(dir, group, true, "app.log").all() == texts{"app.log"});
        std::filesystem::rename(dir / "app.log", dir / "app.log.3");
        write_at(dir, "app.log.1", 1002);
        write_file(dir / "app.log", "");
        const pread_under_test appearance(moment, [&] { write_at(dir, "app.log.2", 1001); });
        reader input(dir, group, false, "app.log");
        if (!appearance.is_done()) break;
        const texts given = input.all();
        if (given.size() < 2) continue;  // it has appeared after the listings that look for rotations
        ++complete_runs;
        CHECK_MESSAGE(given == (texts{"app.log.2", "app.log.1"}), "at the read ", moment);
    }
    CHECK(complete_runs > 0);
}

TEST_CASE("copies keep their order when the log is truncated between its listing and its inspection, and again later") {
    constexpr std::size_t moments = 8;
    for (const bool is_dated : {false, true}) {
        for (std::size_t moment = 0; moment < moments * moments; ++moment) {
            copied_log log(is_dated);
            texts given = reader(log.dir, group, true, "app.log").all();
            log.rotate();
            {
                std::optional<pread_under_test> second;
                const pread_under_test first(moment / moments, [&] {
                    log.rotate();
                    second.emplace(moment % moments, [&] { log.rotate(); });
                });
                reader input(log.dir, group, false, "app.log");
                given.append_range(input.all());
            }
            log.rotate();
            given.append_range(reader(log.dir, group, true, "app.log").all());
            CHECK_MESSAGE(given == log.lines, "dated: ", is_dated, ", at the reads ", moment / moments, " and ", moment % moments);
        }
    }
}

TEST_CASE("a log with nothing acknowledged precedes its successor, even if its copy has the later time") {
    copied_log log(false);
    CHECK(reader(log.dir, group, false, "app.log").receive(1) == MQB_OK);
    log.rotate();
    log.rotate();
    set_changed(log.dir / "app.log.2", log.time + 1);
    CHECK(reader(log.dir, group, true, "app.log").all() == log.lines);
}

TEST_CASE("numbers that rise and dates follow one another in their order") {
    CHECK(after_rotation("app.1.log", {{"app.3.log", 1003}, {"app.2.log", 1002}}) == texts{"app.2.log", "app.3.log"});
    CHECK(after_rotation("app.log-20260101", {{"app.log-20260103", 1006}, {"app.log-20260102", 1006}}) ==
          texts{"app.log-20260102", "app.log-20260103"});
}

TEST_CASE("another log with a similar name is not read at a rotation") {
    CHECK(after_rotation("app.log.1", {{"app-2.log", 1001}}).empty());
}

TEST_CASE("only regular files count as rotations") {
    const scratch dir;
    write_file(dir / "app.log", "");
    reader input(dir, consume, false, "app.log");
    std::filesystem::create_directory(dir / "app.log.1");
    write_file(dir / "other", "x\n");
    std::filesystem::create_symlink("other", dir / "app.log.2");
    write_file(dir / "app.log.3", "3\n");
    CHECK(input.next() == texts{"3"});
}

TEST_CASE("no file is missed while a rotation gives them all other names") {
    constexpr int files = 40;
    const scratch dir;
    const auto name = [&](int number) { return dir / ("app.log." + std::to_string(number)).c_str(); };
    write_file(dir / "app.log", "");
    reader input(dir, consume, false, "app.log");
    for (int number = 1; number <= files; ++number) write_at(dir, "app.log." + std::to_string(number), files - number);
    write_file(dir / "app.log", "the line of the new log\n");
    std::atomic<bool> is_over{false};
    std::thread rotator([&] {
        for (int first = 1; first <= 10; ++first) {
            for (int number = first + files - 1; number >= first; --number) {
                std::filesystem::rename(name(number), name(number + 1));
                std::this_thread::sleep_for(std::chrono::microseconds(20));
            }
            std::this_thread::sleep_for(std::chrono::milliseconds(5));
        }
        is_over = true;
    });
    std::size_t count = 0;
    while (!is_over) count += input.next().size();
    rotator.join();
    CHECK(count + input.next().size() == files + 1);
}
