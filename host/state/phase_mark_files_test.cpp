#include "host/state/phase_mark_files.hpp"
#include "host/state/state_test.hpp"

#include <doctest/doctest.h>

#include <fstream>
#include <iterator>

using namespace mqb;

namespace {

std::string text_of(const std::filesystem::path& path) {
    std::ifstream in{path};
    return {std::istreambuf_iterator<char>{in}, {}};
}

}  // namespace

TEST_CASE("marks of several sequences stand in one file, and what else is in it stays") {
    const state::scratch_folder in;
    state::phase_mark_files marks;
    const auto file = in.path() / "marks.json";
    const std::string store = "file://" + file.string();
    CHECK(*marks.load(store, "sequence:a") == std::nullopt);
    REQUIRE(marks.save(store, "sequence:a", "1 file,file").has_value());
    CHECK(text_of(file) == "{\"sequence:a\":\"1 file,file\"}\n");
    std::ofstream{file} << R"({"other":[1,2],"sequence:a":"1 file,file"})";
    REQUIRE(marks.save(store, "sequence:b", "2 x,y,z").has_value());
    CHECK(text_of(file) == "{\"other\":[1,2],\"sequence:a\":\"1 file,file\",\"sequence:b\":\"2 x,y,z\"}\n");
    CHECK(*marks.load(store, "sequence:a") == "1 file,file");
    CHECK_FALSE(std::filesystem::exists(file.string() + ".new"));
}

TEST_CASE("a file of marks that is none is never replaced, and is told with what to do") {
    const state::scratch_folder in;
    state::phase_mark_files marks;
    const auto file = in.path() / "marks.json";
    const std::string store = "file://" + file.string();
    for (const char* text : {"", "[]", "{\"a\":", "{\"sequence:a\":1}"}) {
        CAPTURE(text);
        std::ofstream{file} << text;
        const auto found = marks.load(store, "sequence:a");
        REQUIRE_FALSE(found.has_value());
        CHECK(found.error().what == core::status::bad_config);
        CHECK(found.error().text.find("repair it, or delete it to start from the beginning") != std::string::npos);
        if (text[0] == '{' && text[2] == 's') continue;
        CHECK_FALSE(marks.save(store, "sequence:b", "1 x,y").has_value());
        CHECK(text_of(file) == text);
    }
    CHECK_FALSE(marks.load("file://" + in.path().string(), "a").has_value());
    const auto nowhere = marks.save("file://" + (in.path() / "no" / "folder.json").string(), "a", "b");
    REQUIRE_FALSE(nowhere.has_value());
    CHECK(nowhere.error().what == core::status::retry);
}

TEST_CASE("a store is a file by its URL") {
    const state::phase_mark_files marks;
    CHECK(marks.fault_of("file:///a/b.json").empty());
    CHECK(marks.fault_of("sqlite:///a.db") == "\"sqlite:///a.db\" does not name a file: use file:///PATH");
    CHECK_FALSE(marks.fault_of("file://").empty());
    CHECK_FALSE(marks.fault_of("file:///a/").empty());
}
