#include "files/pattern.hpp"

#include "files/scratch_test.hpp"

#include <glob.h>
#include <algorithm>
#include <array>

using namespace mqb::files;
using mqb::files::testing::scratch;

namespace {

struct pattern_case {
    const char* text;
    const char* path;
    std::array<bool, 2> matches;  // under each of `policies`
};

constexpr std::array policies{file_policy, object_policy};
constexpr pattern_case pattern_cases[] = {
    {"day=*/part-?.[cj]*", "day=1/part-0.csv", {true, true}},
    {"*.csv", "a/b.csv", {false, false}},
    {"a?b", "a/b", {false, false}},
    {"*/b", "a/b", {true, true}},
    {"**/*.csv", "b.csv", {true, true}},
    {"**/*.csv", "a/b.csv", {true, true}},
    {"a/**/z/*.csv", "a/z/x/z/b.csv", {true, true}},
    {"a/**", "a/b/c", {true, true}},
    {"day=*/", "day=1/b", {true, true}},
    {"day=*/", "day=1/hour=2/b", {false, true}},
    {"day=*/", "day=1", {false, false}},
    {"*", ".b.crc", {false, false}},
    {"[.]*", ".b.crc", {false, false}},
    {".*.crc", ".b.crc", {true, true}},
    {"**/*", ".git/b", {false, false}},
    {"**/*", "_temporary/d.jsonl", {true, false}},
    {"*/_log/*", "a/_log/b", {true, true}},
    {"**/*", "_day=1/b", {true, true}},
    {"*", "g.tmp", {false, true}},
    {"a.log*", "a.log.group.offset", {false, true}},
    {"report[1].csv", "report1.csv", {true, true}},
    {"report[1].csv", "report[1].csv", {false, true}},
    {"report\\[1].*", "report[1].csv", {true, false}},
    {"a\\*", "a\\b", {false, true}},
};

std::vector<std::string> expanded(const std::string& text, const pattern_policy& policy) {
    return pattern(text, policy).expand([](const std::string& directory, int) { FAIL("cannot list ", directory); });
}

}  // namespace

TEST_CASE("each policy keeps its rules, for a key and on a disk") {
    for (const pattern_case& row : pattern_cases) {
        const scratch directory;
        directory.put(row.path);
        for (std::size_t index = 0; index < policies.size(); ++index) {
            INFO(std::string(row.text), " and ", std::string(row.path), " under policy ", index);
            CHECK(pattern(row.text, policies.at(index)).matches(row.path) == row.matches.at(index));
            const std::vector<std::string> paths = expanded(directory.root + row.text, policies.at(index));
            CHECK((std::ranges::count(paths, directory.root + row.path) == 1) == row.matches.at(index));
        }
    }
}

TEST_CASE("a file pattern spells its paths as glob does, because positions are saved under them") {
    const scratch directory;
    for (const char* name : {"a/x.log", "a/b/x.log", "a[/y.log", "c.log", "a/.h/x.log"}) directory.put(name);
    std::filesystem::create_directory_symlink("a", directory.root + "link");
    std::filesystem::create_symlink("nowhere", directory.root + "a/broken.log");
    std::filesystem::create_symlink("loop", directory.root + "loop");
    for (const char* text : {"*", "*/*.log", "a//*.log", "./a/../*/x.log", "*/b/x.log", "*/broken.log", "a[/*", "a/.*/x.log"}) {
        glob_t found{};
        REQUIRE(::glob((directory.root + text).c_str(), 0, nullptr, &found) == 0);
        const std::vector<std::string> expected(found.gl_pathv, found.gl_pathv + found.gl_pathc);
        ::globfree(&found);
        CHECK_MESSAGE(expanded(directory.root + text, file_policy) == expected, std::string(text));
    }
}

TEST_CASE("a link to an outer directory does not make the search endless") {
    const scratch directory;
    directory.put("a/x");
    std::filesystem::create_directory_symlink("..", directory.root + "a/up");
    CHECK(expanded(directory.root + "**/x", file_policy) == std::vector{directory.root + "a/x"});
}

TEST_CASE("hidden names can be included, and only deep parts lift the limit of parts") {
    CHECK(pattern("**", object_policy).matches_even_if_hidden("_temporary/.b"));
    CHECK(pattern("*/*", object_policy).max_parts() == 2);
    CHECK(pattern("*/", object_policy).max_parts() == SIZE_MAX);
}

TEST_CASE("an exclusion applies to the name, the relative path and the whole path") {
    for (const char* text : {"*.gz", "a.gz", "old/", "old/*", "/in/old/*"})
        CHECK(is_excluded(std::vector<std::string>{text}, "old/1/a.gz", "/in/old/1/a.gz"));
    CHECK_FALSE(is_excluded(std::vector<std::string>{"1/", "*.csv"}, "old/1/a.gz", "/in/old/1/a.gz"));
}
