// A last record without its delimiter, and the evidence about its writer.
#include <fcntl.h>
#include <unistd.h>

#include "file_look.hpp"
#include "matched_test.hpp"
#include "packed/packed_test.hpp"
#include "writer_evidence.hpp"

using namespace mqb::file::testing;
using texts = std::vector<std::string>;

namespace {

constexpr std::uint64_t second_ns = 1'000'000'000;

// The kernel then refuses leases for the files of the test, as it does for a service that reads the files of other users.
class another_user {
public:
    explicit another_user(const scratch& dir) {
        std::filesystem::permissions(dir.path, std::filesystem::perms::all);
        REQUIRE(::seteuid(65534) == 0);
    }
    another_user(const another_user&) = delete;
    another_user& operator=(const another_user&) = delete;
    ~another_user() { CHECK(::seteuid(0) == 0); }
};

}  // namespace

TEST_CASE("a drain leaves the record that a writer has not finished for the next run") {
    for (const char* path : {"a.csv", "*.csv"}) {
        CAPTURE(path);
        const scratch dir;
        std::ofstream writer(dir / "a.csv");
        writer << "id,amount\n1,1000\n2,12" << std::flush;
        {
            reader input(dir, group, true, path, R"("format":"csv")");
            CHECK(input.all() == texts{R"({"id":"1","amount":"1000"})"});
            CHECK(input.last == MQB_END);
        }
        writer << "50\n3,3000";
        writer.close();
        CHECK(reader(dir, group, true, path, R"("format":"csv")").all() ==
              texts{R"({"id":"2","amount":"1250"})", R"({"id":"3","amount":"3000"})"});
    }
}

TEST_CASE("a drain without a next run waits for the writer of its last record") {
    const scratch dir;
    std::ofstream writer(dir / "a.log");
    writer << "1\n12" << std::flush;
    reader input(dir, consume, true, "a.log");
    CHECK(input.all() == texts{"1"});
    input.host.time += 3600 * second_ns;
    CHECK(input.all().empty());
    CHECK(input.last == MQB_OK);
    writer << "50";
    writer.close();
    CHECK(input.next() == texts{"1250"});
    CHECK(input.last == MQB_END);
}

TEST_CASE("a followed file gives its last record after five seconds, unless it has a writer") {
    const scratch dir;
    write_file(dir / "a.log", "closed");
    std::ofstream writer(dir / "b.log");
    writer << "open" << std::flush;
    write_file(dir / "c.log", "of a killed output");
    write_file(dir / "c.log.writing", "");
    reader input(dir, group);
    CHECK(input.all().empty());
    input.host.time += 3 * second_ns;
    CHECK(input.next().empty());
    CHECK(input.next() == texts{"closed"});
    input.host.time += 53 * second_ns;
    CHECK(input.next().empty());
    CHECK(input.next() == texts{"of a killed output"});
    CHECK(input.next().empty());
}

TEST_CASE("without evidence, the quiet time counts from the last change of the file" * doctest::skip(::geteuid() != 0)) {
    const scratch dir;
    write_file(dir / "a.log", "1\n2");
    const auto changed = static_cast<std::uint64_t>(mqb::file::look_at_path(dir / "a.log").value().changed);
    const another_user service(dir);
    for (const auto& [age, expected] : {std::pair(59U, texts{"1"}), {60U, texts{"2"}}}) {
        reader input(dir, group, true);
        input.host.wall = changed + (age * second_ns);
        CHECK(input.all() == expected);
        CHECK(input.last == MQB_END);
    }
}

TEST_CASE("another user's log keeps its unfinished line while its writer has it open" * doctest::skip(::geteuid() != 0)) {
    for (const char* path : {"a.log", "*.log"}) {
        CAPTURE(path);
        const scratch dir;
        std::ofstream writer(dir / "a.log");
        const another_user service(dir);
        reader input(dir, group, false, path);
        CHECK(input.all().empty());
        writer << "1000\n12" << std::flush;
        CHECK(input.next() == texts{"1000"});
        input.host.time += 3600 * second_ns;
        CHECK(input.next().empty());
        writer << "50\n7";
        writer.close();
        CHECK(input.next() == texts{"1250"});
        input.host.time += 60 * second_ns;
        CHECK(input.next() == texts{"7"});
    }
}

TEST_CASE("a log that is unreadable for a moment does not fail the input" * doctest::skip(::geteuid() != 0)) {
    namespace fs = std::filesystem;
    const scratch dir;
    write_file(dir / "a.log", "1\n");
    const another_user service(dir);
    reader input(dir, group, false, "a.log");
    CHECK(input.all() == texts{"1"});
    fs::rename(dir / "a.log", dir / "a.log.1");
    write_file(dir / "a.log", "2\n");
    fs::permissions(dir / "a.log", fs::perms::none);
    CHECK(input.next().empty());
    CHECK(input.last == MQB_RETRY);
    fs::permissions(dir / "a.log", fs::perms::owner_read);
    texts given = input.next();
    given.append_range(input.next());
    CHECK(given == texts{"2"});
}

TEST_CASE("a drain gives the last record of a compressed rotation at once" * doctest::skip(::geteuid() != 0)) {
    const scratch dir;
    write_file(dir / "a.log", "1\n");
    CHECK(reader(dir, group, true).all() == texts{"1"});
    write_file(dir / "a.log.1.gz", member_of(mqb::codec::compression::gzip, "1\n2"));
    std::filesystem::remove(dir / "a.log");
    write_file(dir / "a.log", "3\n");
    for (const auto& file : std::filesystem::directory_iterator(dir.path)) std::filesystem::permissions(file, std::filesystem::perms::all);
    const another_user service(dir);
    CHECK(reader(dir, group, true).all() == texts{"2", "3"});
}

TEST_CASE("events show the writer of another user's file" * doctest::skip(::geteuid() != 0)) {
    using mqb::file::writer_state;
    const scratch dir;
    mqb::file::writer_evidence evidence;
    const auto writers = [&](const char* name) {
        const another_user service(dir);
        const mqb::sdk::unique_fd file(::open((dir / name).c_str(), O_RDONLY | O_CLOEXEC));
        return evidence.writers_of(file.get(), dir / name);
    };
    write_file(dir / "before", "x");
    CHECK(writers("before") == writer_state::unknown);
    std::ofstream writer(dir / "upload");
    CHECK(writers("upload") == writer_state::unknown);
    writer << "x" << std::flush;
    CHECK(writers("upload") == writer_state::present);
    std::filesystem::rename(dir / "upload", dir / "renamed");
    CHECK(writers("renamed") == writer_state::present);
    writer.close();
    CHECK(writers("renamed") == writer_state::closed);
    std::filesystem::resize_file(dir / "renamed", 0);
    CHECK(writers("renamed") == writer_state::unclosed);
    std::filesystem::rename(dir / "before", dir / "still unknown");
    CHECK(writers("still unknown") == writer_state::unknown);
}
