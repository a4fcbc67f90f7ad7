#include <functional>
#include <optional>

#include "file_look.hpp"
#include "matched_test.hpp"
#include "packed/packed_test.hpp"
#include "testing/file_times.hpp"

using namespace mqb::file::testing;
using mqb::codec::compression;
using texts = std::vector<std::string>;
namespace fs = std::filesystem;

namespace {

void rotate(const scratch& dir, const std::string& name, compression packing = compression::none) {
    if (packing == compression::none) return fs::rename(dir / "a.log", dir / name.c_str());
    write_file(dir / name.c_str(), member_of(packing, content_of(dir / "a.log")));
    fs::remove(dir / "a.log");
}

}  // namespace

TEST_CASE("a rotation that leaves the pattern is finished") {
    for (const auto& [name, packing] : {std::pair("a.log.1", compression::none), std::pair("a.log-20260102.gz", compression::gzip),
                                        std::pair("a.log.1.zst", compression::zstd)})
        for (const bool has_unread : {false, true})
            for (const bool restarts : {false, true}) {
                CAPTURE(name);
                CAPTURE(has_unread);
                CAPTURE(restarts);
                const scratch dir;
                write_file(dir / "a.log", "a1\n");
                write_file(dir / "b.log", "b1\n");
                std::optional<reader> input(std::in_place, dir, group);
                CHECK(input->all() == texts{"a1", "b1"});
                if (restarts) input.reset();
                if (has_unread) write_file(dir / "a.log", "a2\n", true);
                write_file(dir / "next", "a3\n");
                rotate(dir, name, packing);
                fs::rename(dir / "next", dir / "a.log");
                if (restarts) input.emplace(dir, group);
                CHECK(input->next() == (has_unread ? texts{"a2", "a3"} : texts{"a3"}));
                write_file(dir / "a.log", "a4\n", true);
                CHECK(input->next() == texts{"a4"});
                CHECK(input->host.warnings.empty());
                input.reset();
                CHECK(reader(dir, group).host.warnings.empty());
            }
}

TEST_CASE("a file that the pattern never saw is read after its rotation") {
    for (const char* name : {"a.log.1", "a.log-2026010203.backup"}) {
        const scratch dir;
        write_file(dir / "a.log", "1\n");
        CHECK(reader(dir, group, true).all() == texts{"1"});
        rotate(dir, "a.log.2");
        write_file(dir / name, "2\n");
        write_file(dir / "a.log", "3\n");
        reader input(dir, group, true);
        CHECK(input.all() == texts{"2", "3"});
        CHECK(input.host.warnings.empty());
    }
}

TEST_CASE("a rotation is no gap if it is matched, excluded, empty, being compressed or older than the input") {
    const scratch dir;
    std::string pattern = "*.log", options = R"("format":"lines")";
    std::function<void()> rotation = [&] {
        write_file(dir / "a.log", "2\n", true);
        rotate(dir, "a.log.1");
    };
    texts expected{"3"};
    SUBCASE("matched") {
        pattern = "*.log*";
        expected = {"2", "3"};
    }
    SUBCASE("excluded") { options += R"(,"exclude":["*.1"])"; }
    SUBCASE("empty") {
        rotation = [&] {
            rotate(dir, "a.log.3");
            write_file(dir / "a.log.2.gz", member_of(compression::gzip, ""));
            write_file(dir / "a.log.1", "");
        };
    }
    SUBCASE("being compressed") {
        rotation = [&] {
            rotate(dir, "a.log.1");
            write_file(dir / "a.log.1.gz", member_of(compression::gzip, "1\n").substr(0, 12));
        };
    }
    SUBCASE("older") {
        write_file(dir / "a.log.1", "last year\n");
        rotation = [&] { rotate(dir, "elsewhere"); };
    }
    write_file(dir / "a.log", "1\n");
    CHECK(reader(dir, group, true, pattern, options).all() == texts{"1"});
    rotation();
    write_file(dir / "a.log", "3\n");
    reader input(dir, group, true, pattern, options);
    CHECK(input.all() == expected);
    CHECK(input.host.warnings.empty());
}

TEST_CASE("an unread rotation is finished although the new file begins with all that was read of it") {
    const scratch dir;
    const std::string header = "#Fields: date time method uri status\n";
    write_file(dir / "a.log", header);
    CHECK(reader(dir, group, true).all().size() == 1);
    write_file(dir / "a.log", "1\n", true);
    await_next_file_time(dir);
    rotate(dir, "a.log.1");
    write_file(dir / "a.log", header + "2\n");
    reader input(dir, group, true);
    CHECK(input.all() == texts{"1", header.substr(0, header.size() - 1), "2"});
    CHECK(input.host.warnings.empty());
}

TEST_CASE("a file that was begun is finished in a subdirectory, and reported if it has left for good") {
    const scratch dir;
    const scratch other_place;
    fs::create_directory(dir / "old");
    write_file(dir / "a.log", "1\n");
    CHECK(reader(dir, group, true, "*.log*").all() == texts{"1"});
    write_file(dir / "a.log", "2\n", true);
    bool stays_near = true;
    SUBCASE("in a subdirectory") {}
    SUBCASE("elsewhere") { stays_near = false; }
    fs::rename(dir / "a.log", stays_near ? dir / "old/a.log.1" : other_place / "a.log.1");
    write_file(dir / "a.log", "3\n");
    reader input(dir, group, true, "*.log*");
    CHECK(input.all() == (stays_near ? texts{"2", "3"} : texts{"3"}));
    CHECK(input.host.counts["source_gaps"] == (stays_near ? 0 : 1));
}

TEST_CASE("what follows the last record of a rotation is no gap") {
    for (const auto& [format, text] : {std::pair("jsonl", "{}\n\n"), std::pair("json_array", "[\n{}\n]\n")})
        for (const auto& [name, packing] : {std::pair("a.log.1", compression::none), std::pair("a.log.1.gz", compression::gzip)}) {
            CAPTURE(format);
            const scratch dir;
            const std::string options = R"("format":")" + std::string(format) + '"';
            write_file(dir / "a.log", text);
            CHECK(reader(dir, group, true, "*.log", options).all() == texts{"{}"});
            write_file(dir / "next", ' ' + std::string(text));
            rotate(dir, name, packing);
            fs::rename(dir / "next", dir / "a.log");
            reader input(dir, group, true, "*.log", options);
            CHECK(input.all().size() == 1);
            CHECK(input.host.warnings.empty());
        }
}

TEST_CASE("a rotation whose waiting record is delivered is no gap") {
    const scratch dir;
    write_file(dir / "a.log", "1\n one\n");
    write_file(dir / "b.log", "2\n two\n");
    reader input(dir, group, false, "*.log", R"("format":"lines","record_start":"^[0-9]","record_timeout":3600000)");
    CHECK(input.all().empty());
    write_file(dir / "a.log", "3\n three\n", true);
    CHECK(input.next() == texts{"1\n one"});
    rotate(dir, "a.log.1");
    write_file(dir / "a.log", "4\n5\n");
    CHECK(input.next() == texts{"3\n three", "4"});
    CHECK(input.host.warnings.empty());
}

TEST_CASE("after a restart, a rotation is compared with the last file that was read at its path") {
    const scratch dir;
    for (int day = 10; day < 30; ++day) {
        const std::string line = "day " + std::to_string(day);
        write_file(dir / "a.log", line + '\n');
        reader input(dir, group, true);
        CHECK(input.all() == texts{line});
        CHECK(input.host.warnings.empty());
        rotate(dir, "a.log-202601" + std::to_string(day));
        await_next_file_time(dir);
    }
}

TEST_CASE("the log of a second instance is no rotation, although both put the date before the extension") {
    const scratch dir;
    for (const char* name : {"a.log", "a-2.log"}) write_file(dir / name, std::string(name) + " 1\n");
    CHECK(reader(dir, group, true, "a.log").all() == texts{"a.log 1"});
    rotate(dir, "a-2027-01-01.log");
    fs::rename(dir / "a-2.log", dir / "a-2-2027-01-01.log");
    write_file(dir / "a-2027-01-02.log", "a.log 2\n");
    for (const char* name : {"a.log", "a-2.log"}) write_file(dir / name, std::string(name) + " 3\n");
    CHECK(reader(dir, group, true, "a.log").all() == texts{"a.log 2", "a.log 3"});
}

TEST_CASE("the positions of many files outlast a run without their volume") {
    const scratch dir;
    fs::create_directory(dir / "in");
    for (int number = 0; number < 1100; ++number) write_file(dir / "in" + "/f" + std::to_string(number) + ".log", "1\n");
    CHECK(reader(dir, group, true, "*/*.log").all().size() == 1100);
    fs::rename(dir / "in", dir / ".away");
    CHECK(reader(dir, group, true, "*/*.log").all().empty());
    fs::rename(dir / ".away", dir / "in");
    CHECK(reader(dir, group, true, "*/*.log").all().empty());
}

TEST_CASE("a new file with the name of one that an earlier run has found removed is no gap") {
    const scratch dir;
    write_file(dir / "a.log", "1\n");
    CHECK(reader(dir, group, true).all() == texts{"1"});
    fs::remove(dir / "a.log");
    CHECK(reader(dir, group, true).all().empty());
    write_file(dir / "a.log", "2\n");
    reader input(dir, group, true);
    CHECK(input.all() == texts{"2"});
    CHECK(input.host.warnings.empty());
}

TEST_CASE("a restore that is followed by a rotation repeats no compressed rotation") {
    for (const char* path : {"a.log", "*.log", "a.log*"}) {
        CAPTURE(path);
        const scratch dir;
        write_file(dir / "a.log", "the line of Monday\n");
        CHECK(reader(dir, group, true, path).all().size() == 1);
        rotate(dir, "a.log.1.gz", compression::gzip);
        write_file(dir / "a.log", "the line of Tuesday\n");
        CHECK(reader(dir, group, true, path).all().size() == 1);
        await_next_file_time(dir);
        for (const char* name : {"a.log.1.gz", "a.log"}) {
            fs::copy_file(dir / name, dir / "restored");
            fs::last_write_time(dir / "restored", fs::last_write_time(dir / name));
            fs::rename(dir / "restored", dir / name);
        }
        fs::rename(dir / "a.log.1.gz", dir / "a.log.2.gz");
        rotate(dir, "a.log.1.gz", compression::gzip);
        write_file(dir / "a.log", "the line of Wednesday\n");
        reader input(dir, group, true, path);
        CHECK(input.all() == texts{"the line of Wednesday"});
        CHECK(input.host.warnings.empty());
    }
}

TEST_CASE("a file that a link has named only during downtime is a gap") {
    for (const bool has_missed : {false, true})
        for (const bool moves_link : {false, true}) {
            CAPTURE(has_missed);
            CAPTURE(moves_link);
            const scratch dir;
            fs::create_directory(dir / "logs");
            const std::string first = moves_link ? "logs/one-9.txt" : "logs/one.txt";
            write_file(dir / (moves_link ? "logs/one-8.txt" : "logs/one.txt.7"), "older\n");
            await_next_file_time(dir);
            write_file(dir / first.c_str(), "1\n");
            fs::create_symlink(first, dir / "a.log");
            CHECK(reader(dir, group, true, "a.log").all() == texts{"1"});
            write_file(dir / "a.log", "2\n", true);
            if (!moves_link) fs::rename(dir / first.c_str(), dir / "logs/one.txt.8");
            write_file(dir / "logs/two-10.txt", "of another program\n");
            if (has_missed) write_file(dir / (moves_link ? "logs/one-10.txt" : "logs/one.txt.9"), "missed\n");
            const std::string last = moves_link ? "logs/one-11.txt" : first;
            write_file(dir / last.c_str(), "3\n");
            fs::remove(dir / "a.log");
            fs::create_symlink(last, dir / "a.log");
            for (const bool is_first_run : {true, false}) {
                reader input(dir, group, true, "a.log");
                CHECK(input.all() == (is_first_run ? texts{"2", "3"} : texts{}));
                CHECK(input.host.counts["source_gaps"] == (has_missed && is_first_run ? 1 : 0));
            }
        }
}

TEST_CASE("a log that grows as fast as it is read lets the other files have their turn") {
    const scratch dir;
    write_file(dir / "a.log", "busy\nbusy\n");
    reader input(dir, group);
    CHECK(input.all().size() == 2);
    write_file(dir / "b.log", "quiet\n");
    texts given;
    for (int round = 0; round < 20; ++round) {
        write_file(dir / "a.log", "busy\nbusy\n", true);
        REQUIRE(input.receive(2) == MQB_OK);
        for (const letter& one : input.got) given.push_back(one.payload);
        input.settle(static_cast<std::uint32_t>(input.got.size()));
        input.free_batch();
        if (round > 0) input.host.time += 1'000'000'000;
    }
    CHECK(std::ranges::count(given, "quiet") == 1);
    given.append_range(input.next());
    CHECK(given.size() == 41);
}

TEST_CASE("a rotation that has just been compressed precedes the new log") {
    for (const char* path : {"*.log", "a.log*"}) {
        CAPTURE(path);
        const scratch dir;
        write_file(dir / "a.log", "0\n");
        CHECK(reader(dir, group, true, path).all() == texts{"0"});
        write_file(dir / "a.log", "1\n", true);
        rotate(dir, "a.log.1.gz", compression::gzip);
        write_file(dir / "a.log", "2\n");
        reader input(dir, group, false, path);
        input.host.wall = static_cast<std::uint64_t>(mqb::file::look_at_path(dir / "a.log.1.gz").value().changed);
        texts given = input.all();
        given.append_range(input.next());
        CHECK(given == texts{"1", "2"});
    }
}

TEST_CASE("a longer copy continues a log that was empty when it was last seen") {
    const scratch dir;
    write_file(dir / "a.log", "");
    reader input(dir, group, false, "a.log");
    CHECK(input.all().empty());
    write_file(dir / "a.log", "the line of Monday\n", true);
    write_file(dir / "next", "the line of Monday\nthe line of Tuesday\n");
    fs::rename(dir / "next", dir / "a.log");
    CHECK(input.next() == texts{"the line of Monday", "the line of Tuesday"});
    CHECK(input.next().empty());
    CHECK(input.host.warnings.empty());
}
