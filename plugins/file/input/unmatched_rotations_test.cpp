#include <chrono>
#include <functional>
#include <optional>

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

TEST_CASE("a rotation that leaves the pattern is reported once if it has unread records") {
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
                CHECK(input->next() == texts{"a3"});
                write_file(dir / "a.log", "a4\n", true);
                CHECK(input->next() == texts{"a4"});
                CHECK(input->host.counts["source_gaps"] == (has_unread ? 1 : 0));
                if (has_unread) CHECK(input->host.warnings.at(0).find(name) != std::string::npos);
                input.reset();
                CHECK(reader(dir, group).host.warnings.empty());
            }
}

TEST_CASE("a file that the pattern never saw is reported after its rotation") {
    for (const char* name : {"a.log.1", "a.log-2026010203.backup"}) {
        const scratch dir;
        write_file(dir / "a.log", "1\n");
        CHECK(reader(dir, group, true).all() == texts{"1"});
        rotate(dir, "a.log.2");
        write_file(dir / name, "2\n");
        write_file(dir / "a.log", "3\n");
        reader input(dir, group, true);
        CHECK(input.all() == texts{"3"});
        CHECK(input.host.counts["source_gaps"] == 1);
    }
}

TEST_CASE("a rotation is no gap if it is matched, excluded, empty, being compressed or older than the file that was read") {
    const scratch dir;
    std::string pattern = "*.log", options = R"("format":"lines")";
    std::function<void()> rotation = [&] {
        write_file(dir / "a.log", "2\n", true);
        rotate(dir, "a.log.1");
    };
    SUBCASE("matched") { pattern = "*.log*"; }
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
        if (mqb::file::look_at_path(dir.path).value().born == 0) return;  // then its age cannot be compared
        rotation = [&] {
            write_file(dir / "a.log.1", "last year\n");
            fs::last_write_time(dir / "a.log.1", fs::file_time_type::clock::now() - std::chrono::hours(1));
            rotate(dir, "elsewhere");
        };
    }
    write_file(dir / "a.log", "1\n");
    CHECK(reader(dir, group, true, pattern, options).all() == texts{"1"});
    rotation();
    write_file(dir / "a.log", "3\n");
    reader input(dir, group, true, pattern, options);
    CHECK(input.all().at(0) == "3");
    CHECK(input.host.warnings.empty());
}

TEST_CASE("an unread rotation is reported although the new file begins with all that was read of it") {
    const scratch dir;
    const std::string header = "#Fields: date time method uri status\n";
    write_file(dir / "a.log", header);
    CHECK(reader(dir, group, true).all().size() == 1);
    write_file(dir / "a.log", "1\n", true);
    await_next_file_time(dir);
    rotate(dir, "a.log.1");
    write_file(dir / "a.log", header + "2\n");
    reader input(dir, group, true);
    CHECK(input.all().back() == "2");
    CHECK(input.host.counts["source_gaps"] == 1);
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
