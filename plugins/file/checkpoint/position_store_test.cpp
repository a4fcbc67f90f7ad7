// The journal of a pattern, through the input that writes and reads it.
#include "entry_text.hpp"
#include "file_look.hpp"
#include "input/matched_test.hpp"
#include "small_file.hpp"

using namespace mqb::file::testing;
using texts = std::vector<std::string>;

namespace {

void acknowledge(reader& input, int count) {
    for (; count > 0; --count) {
        REQUIRE(input.receive(1) == MQB_OK);
        REQUIRE(input.settle(1) == 1);
        input.free_batch();
    }
}

// Of the file "1\n2\n3\n", read up to byte 2.
std::string old_line(const std::string& version, const std::string& path, const std::string& born) {
    const mqb::file::file_look look = mqb::file::look_at_path(path).value();
    const std::string line = mqb::sdk::join(version, " 00000000000000000002 ", look.device, ' ', look.inode, ' ', born, "6 ",
                                            mqb::file::checksum("1\n2\n3\n"), " 2 ", mqb::file::checksum("1\n"), ' ', path, ' ');
    return mqb::sdk::join(line, mqb::file::checksum(line), '\n');
}

}  // namespace

TEST_CASE("positions of many files are kept, whatever the names") {
    const scratch dir;
    for (const char* name : {"a", "b c", "%41", "line\nfeed", "\xc3\xa4\xff"}) write_file(dir / name, "1\n");
    {
        reader input(dir, group, true, "*");
        CHECK(input.all().size() == 5);
        consumer_under_test second(R"({"path":")" + (dir / "*") + R"(","format":"lines",)" + group + "}");
        CHECK(second.connect().contains("already has a reader"));
    }
    std::filesystem::rename(dir / "a", dir / "renamed");
    std::filesystem::copy_file(dir / "b c", dir / "copy");
    write_file(dir / "line\nfeed", "2\n", true);
    CHECK(reader(dir, group, true, "*").all() == texts{"1", "2"});
}

TEST_CASE("a journal that is cut or damaged costs the newest position of one file at most") {
    const scratch dir;
    write_file(dir / "a.log", "1\n2\n3\n4\n");
    {
        reader input(dir, group);
        acknowledge(input, 3);
    }
    const std::string whole = content_of(dir / ".g.offsets");
    const std::size_t last = whole.rfind('\n', whole.size() - 2) + 1;
    for (std::size_t at = last; at + 1 < whole.size(); at += 7) {
        std::string flipped = whole;
        flipped[at] = static_cast<char>(flipped[at] ^ 1);
        for (const std::string& text : {whole.substr(0, at), flipped}) {
            write_file(dir / ".g.offsets", text);
            reader input(dir, group, true);
            CHECK(input.all() == texts{"3", "4"});
            CHECK(input.host.warnings.size() == (text == flipped ? 1 : 0));
        }
    }
    for (const std::string bad : {"", "\n\n", "7 of a newer version\n", "1 \n", "4  \n"}) {
        write_file(dir / ".g.offsets", bad);
        CHECK(reader(dir, group, true).all().size() == 4);
    }
}

TEST_CASE("the lines of earlier releases are taken, and a file of another birth is none of theirs") {
    const scratch dir;
    write_file(dir / "a.log", "1\n2\n3\n");
    const std::string born = mqb::sdk::join(mqb::file::look_at_path(dir / "a.log").value().born, ' ');
    for (const auto& [version, birth] : {std::pair("2", born), {"2", "0 "}, {"1", ""}}) {
        write_file(dir / ".g.offsets", old_line(version, dir / "a.log", birth));
        reader input(dir, group, true);
        CHECK(input.all() == texts{"2", "3"});
        CHECK(input.host.warnings.empty());
    }
    write_file(dir / ".g.offsets", old_line("2", dir / "a.log", "12345 "));
    std::filesystem::rename(dir / "a.log", dir / "b.log");
    if (born != "0 ") CHECK(reader(dir, group, true).all() == texts{"1", "2", "3"});
}

TEST_CASE("an upgrade finishes the rotated file and those after it, and reads no older one") {
    const scratch dir;
    write_file(dir / "a.log.3", "older\n");
    std::filesystem::last_write_time(dir / "a.log.3", std::filesystem::file_time_type::clock::now() - std::chrono::hours(1));
    write_file(dir / "a.log", "1\n2\n3\n");
    write_file(dir / ".g.offsets", old_line("2", dir / "a.log", "0 "));
    std::filesystem::rename(dir / "a.log", dir / "a.log.2");
    write_file(dir / "a.log.1", "4\n");
    write_file(dir / "a.log", "5\n");
    reader input(dir, group, true);
    CHECK(input.all() == texts{"2", "3", "4", "5"});
    CHECK(input.host.warnings.empty());
}

TEST_CASE("the journal does not grow without end") {
    const scratch dir;
    write_file(dir / "a.log", std::string(1200, '\n'));
    reader input(dir, group, true, "*.log", R"("format":"lines","keep_empty_lines":true)");
    acknowledge(input, 1200);
    CHECK(std::ranges::count(content_of(dir / ".g.offsets"), '\n') < 300);
}

TEST_CASE("a journal that could not be written at first has all its positions later") {
    const scratch dir;
    write_file(dir / "a.log", "1\n2\n");
    {
        reader input(dir, group);
        acknowledge(input, 1);
    }
    consumer_under_test input(R"({"path":")" + (dir / "*.log") + R"(","format":"lines",)" + group + "}");
    {
        const file_size_limit limit(0);
        CHECK(input.connect().contains("cannot write"));
    }
    CHECK(input.connect().empty());
    CHECK(input.all() == texts{"2"});
}
