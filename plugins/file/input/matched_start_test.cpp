// Where reading of one of several files begins, and that it stays there.
#include <algorithm>
#include <optional>
#include <sstream>

#include <fcntl.h>
#include <sys/stat.h>

#include "checkpoint/entry_text.hpp"
#include "file_look.hpp"
#include "matched_test.hpp"

using namespace mqb::file::testing;
using texts = std::vector<std::string>;
namespace fs = std::filesystem;

TEST_CASE("a tail that is killed before anything is settled begins again where it began, of all files") {
    const std::string mode = group + R"(,"read_from_tail":true)";
    scratch dir;
    write_file(dir / "a.log", "old\nha");
    write_file(dir / "b.log", "half");
    write_file(dir / "c.log", "old\n");
    for (const bool is_first : {true, false}) {
        reader c(dir, mode);
        if (is_first) {
            for (const char* name : {"a.log", "b.log", "c.log"}) write_file(dir / name, "lf 1\nnew\n", true);
            c.host.time += 1'000'000'000;
        }
        CHECK(c.receive(1) == MQB_OK);
        REQUIRE(c.got.size() == 1);
        CHECK(c.got[0].payload == "half 1");
    }
    CHECK(reader(dir, mode).next() == texts{"half 1", "new", "halflf 1", "new", "lf 1", "new"});
}

TEST_CASE("a tail whose places cannot be saved at the start begins where it first looked, and saves that when it can") {
    scratch dir;
    write_file(dir / "a.log", "old\n");
    const std::string mode = group + R"(,"read_from_tail":true)";
    {
        consumer_under_test c(R"({"path":")" + (dir / "*.log") + R"(","format":"lines",)" + mode + "}", false);
        {
            const file_size_limit limit(0);
            CHECK(c.connect().starts_with(std::to_string(MQB_RETRY) + ": cannot write"));
        }
        write_file(dir / "a.log", "new\n", true);
        CHECK(c.connect() == "");
        c.receive();
        REQUIRE(c.got.size() == 1);
        CHECK(c.got[0].payload == "new");
    }
    CHECK(reader(dir, mode).next() == texts{"new"});
}

TEST_CASE("a file that has the number of one that is gone is read from its beginning, though it begins like that") {
    for (const std::string& mode : {consume, group})
        for (const bool is_same_run : {true, false})
            for (const std::string next : {"a.log", "b.log"}) {
                if (!is_same_run && (mode == consume || next == "a.log")) continue;  // read as a whole, and taken for one that was restored
                CAPTURE(mode);
                CAPTURE(is_same_run);
                CAPTURE(next);
                scratch dir;
                std::string path = dir / "a.log";
                std::optional<reader> c(std::in_place, dir, mode);
                for (const std::string text : {"go\n", "go\n", "go\ngo\n"}) {
                    const auto previous = mqb::file::look_at_path(path);
                    if (previous) {
                        write_file(dir / "z.log", "z\n", true);  // so that the reader leaves the other one
                        CHECK(c->next() == texts{"z"});
                        if (!is_same_run) c.reset();
                        fs::remove(path);
                        // After a restart, the same name and leading bytes identify a restored copy, so each file needs a new name.
                        path = is_same_run ? dir / next.c_str() : path + "." + next;
                    }
                    // Birth times advance with the kernel's timer tick, and a fast machine creates both files within one.
                    do {
                        fs::remove(path);
                        write_file(path, text);
                    } while (previous && previous->born != 0 && mqb::file::look_at_path(path).value().born == previous->born);
                    const timespec times[]{{0, UTIME_OMIT}, {1'700'000'000, 0}};
                    REQUIRE(::utimensat(AT_FDCWD, path.c_str(), times, 0) == 0);
                    if (!c) c.emplace(dir, mode);
                    CHECK(c->next().size() == static_cast<std::size_t>(std::ranges::count(text, '\n')));
                }
                if (c) CHECK(c->host.warnings.empty());
            }
}

TEST_CASE("files that reuse the inodes of checkpointed files are delivered once across restarts") {
    scratch dir;
    write_file(dir / "a.log", "go\n");
    write_file(dir / "b.log", "go\n");
    REQUIRE(reader(dir, group).next() == texts{"go", "go"});

    // Inode reuse cannot be requested. An earlier creation time in the journal describes the same state.
    std::istringstream journal(content_of(dir / ".g.offsets"));
    std::string backdated;
    for (std::string line; std::getline(journal, line);) {
        mqb::file::journal_line parsed = mqb::file::parse_journal_line(line).value();
        if (auto* const file = std::get_if<mqb::file::saved_file>(&parsed)) file->id.born = 1;
        backdated += std::visit([](const auto& value) { return mqb::file::line_of(value); }, parsed);
    }
    write_file(dir / ".g.offsets", backdated);

    texts expected;
    SUBCASE("restored with their own inodes") {}
    SUBCASE("restored with each other's inodes") {
        fs::rename(dir / "a.log", dir / "swap");
        fs::rename(dir / "b.log", dir / "a.log");
        fs::rename(dir / "swap", dir / "b.log");
    }
    SUBCASE("a new file with another name") {
        fs::rename(dir / "b.log", dir / "c.log");
        if (mqb::file::look_at_path(dir / "c.log").value().born != 0) expected = {"go"};
    }
    CHECK(reader(dir, group).next() == expected);
    CHECK(reader(dir, group).next().empty());
}

TEST_CASE("a tail whose places are damaged passes over nothing") {
    for (const std::string damaged : {"x\n", "half a line", "2 of another version\n"}) {
        CAPTURE(damaged);
        scratch dir;
        write_file(dir / "a.log", "1\n2\n");
        write_file(dir / ".g.offsets", damaged);
        CHECK(reader(dir, group + R"(,"read_from_tail":true)").next() == texts{"1", "2"});
    }
}
