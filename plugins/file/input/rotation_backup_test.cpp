// A writer has created the log between logrotate's rename and its `create`, and logrotate has moved that file to a backup name.
#include <optional>

#include "file_look.hpp"
#include "packed/packed_test.hpp"
#include "testing/file_times.hpp"

using namespace mqb::file;
using namespace mqb::file::testing;
using texts = std::vector<std::string>;
namespace fs = std::filesystem;

namespace {

constexpr const char* backup_name = "app.log-2026010203.backup";

struct reader : consumer_under_test {
    explicit reader(const scratch& dir, bool drain = false)
        : consumer_under_test(R"({"path":")" + (dir / "app.log") + R"(","format":"lines","resume":true,"group":"g"})", drain) {
        REQUIRE(connect() == "");
    }
    texts rest() {
        texts records;
        for (int round = 0; round < 4; ++round) {
            for (std::string& record : all()) records.push_back(std::move(record));
            host.time += 1'000'000'000;
        }
        return records;
    }
};

void rotate(const scratch& dir, const std::string& rotated_name, const std::string& backup_text = "") {
    await_next_file_time(dir);
    if (fs::exists(dir / "app.log.1")) fs::rename(dir / "app.log.1", dir / "app.log.2");
    fs::rename(dir / "app.log", dir / rotated_name.c_str());
    if (!backup_text.empty()) write_file(dir / backup_name, backup_text);
    write_file(dir / "app.log", "");
    await_next_file_time(dir);
}

}  // namespace

TEST_CASE("logrotate's backup is read once, between the rotated file and the new one") {
    for (const texts& names : {texts{"app.log.1", "app.log.1"}, texts{"app.log-20260102", "app.log-20260103"}})
        for (const bool restarts : {false, true}) {
            const scratch dir;
            write_file(dir / "app.log", "1\n");
            std::optional<reader> input(std::in_place, dir);
            CHECK(input->rest() == texts{"1"});
            if (restarts) input.reset();
            write_file(dir / "app.log", "2\n", true);
            rotate(dir, names[0], "3\n");
            write_file(dir / "app.log", "4\n", true);
            if (restarts) input.emplace(dir);
            CHECK(input->rest() == texts{"2", "3", "4"});
            if (restarts) input.reset();
            rotate(dir, names[1]);
            write_file(dir / "app.log", "5\n", true);
            if (restarts) input.emplace(dir);
            CHECK(input->rest() == texts{"5"});
            CHECK(input->host.warnings.empty());
        }
}

TEST_CASE("a position in logrotate's backup leads to the later rotations, also if they are compressed") {
    const scratch dir;
    write_file(dir / "app.log", "1\n");
    CHECK(reader(dir, true).all() == texts{"1"});
    rotate(dir, "app.log.1", "2\n");
    CHECK(reader(dir, true).all() == texts{"2"});
    write_file(dir / "app.log", "3\n", true);
    rotate(dir, "app.log.1");
    write_file(dir / "app.log", "4\n", true);
    texts expected{"3", "4"};
    std::int64_t gaps = 0;
    SUBCASE("plain") {}
    SUBCASE("compressed") {
        for (const std::string& path : {dir / "app.log.2", dir / "app.log.1"}) {
            write_file(path + ".gz", member_of(mqb::codec::compression::gzip, content_of(path)));
            fs::remove(path);
        }
    }
    SUBCASE("damaged") {
        fs::rename(dir / "app.log.1", dir / "app.log.1.gz");
        expected = {"4"};
        gaps = 1;
    }
    reader input(dir, true);
    CHECK(input.all() == expected);
    CHECK(input.host.counts["source_gaps"] == gaps);
}

TEST_CASE("logrotate's backup is read although the rotated file is gone") {
    const scratch dir;
    write_file(dir / "app.log", "1\n");
    reader input(dir);
    CHECK(input.rest() == texts{"1"});
    rotate(dir, "app.log.1", "2\n");
    fs::remove(dir / "app.log.1");
    write_file(dir / "app.log", "3\n", true);
    CHECK(input.rest() == texts{"2", "3"});
}

TEST_CASE("a rotation in between is read although the file before it has been compressed") {
    const scratch dir;
    write_file(dir / "app.log.9", "old\n");
    write_file(dir / "app.log", "1\n");
    reader input(dir);
    CHECK(input.rest() == texts{"1"});
    rotate(dir, "app.log.1");
    write_file(dir / "app.log", "2\n", true);
    write_file(dir / "app-2.log", "of another program\n");
    rotate(dir, "app.log.1");
    write_file(dir / "app.log.2.gz", "");
    fs::remove(dir / "app.log.2");
    CHECK(input.rest() == texts{"2"});
    write_file(dir / "app.log", "3\n", true);
    CHECK(input.rest() == texts{"3"});
}

TEST_CASE("the copy of a removed log is not a later rotation") {
    const scratch dir;
    write_file(dir / "app.log", "1\n");
    reader input(dir);
    CHECK(input.rest() == texts{"1"});
    await_next_file_time(dir);
    fs::rename(dir / "app.log", dir / "app.log.tmp");
    write_file(dir / "app.log.1", "1");
    CHECK(input.rest().empty());
    write_file(dir / "app.log.1", "\n", true);
    fs::remove(dir / "app.log.tmp");
    write_file(dir / "app.log", "2\n");
    CHECK(input.rest() == texts{"2"});
}

TEST_CASE("a path that links to the newest dated file reads that file once") {
    for (const bool is_removed : {false, true})
        for (const bool restarts : {false, true}) {
            const scratch dir;
            write_file(dir / "app.log.20260102", "1\n");
            fs::create_symlink("app.log.20260102", dir / "app.log");
            std::optional<reader> input(std::in_place, dir);
            CHECK(input->rest() == texts{"1"});
            if (restarts) input.reset();
            await_next_file_time(dir);
            write_file(dir / "app.log.20260103", "2\n");
            fs::remove(dir / "app.log");
            fs::create_symlink("app.log.20260103", dir / "app.log");
            if (is_removed) fs::remove(dir / "app.log.20260102");
            if (restarts) input.emplace(dir);
            CHECK(input->rest() == texts{"2"});
            write_file(dir / "app.log", "3\n", true);
            CHECK(input->rest() == texts{"3"});
            CHECK(input->host.counts["source_gaps"] == (is_removed && restarts ? 1 : 0));
        }
}

TEST_CASE("logrotate's backup does not lose the lines of another writer of the rotated file") {
    const scratch dir;
    write_file(dir / "app.log", "1\n");
    reader input(dir);
    CHECK(input.rest() == texts{"1"});
    rotate(dir, "app.log.1", "3\n");
    CHECK(input.rest() == texts{"3"});
    write_file(dir / "app.log.1", "2\n", true);
    write_file(dir / "app.log", "4\n", true);
    CHECK(input.rest() == texts{"2", "4"});
    write_file(dir / "app.log.1", "late\n", true);
    CHECK(input.rest() == texts{"late"});
    CHECK(input.host.counts["source_gaps"] == 0);
}
