#include <dlfcn.h>
#include <glob.h>

#include <functional>
#include <utility>

#include "matched_test.hpp"

using namespace mqb::file::testing;

namespace {

thread_local std::function<void()> after_next_glob;

}  // namespace

// Replaces the C library's function in this test program.
extern "C" int glob(const char* pattern, int flags, int (*on_error)(const char*, int), glob_t* found) noexcept {
    static auto* const real = reinterpret_cast<decltype(&glob)>(::dlsym(RTLD_NEXT, "glob"));
    const int result = real(pattern, flags, on_error, found);
    if (after_next_glob) std::exchange(after_next_glob, {})();
    return result;
}

TEST_CASE("a file that a directory scan misses is not overtaken by a later one") {
    scratch dir;
    write_file(dir / "a.log", "1\n");
    write_file(dir / "c.log", "3\n");
    after_next_glob = [&] { write_file(dir / "b.log", "2\n"), write_file(dir / "d.log", "4\n"); };
    reader input(dir, consume, true);
    CHECK(input.all() == std::vector<std::string>{"1", "2", "3", "4"});
    CHECK(input.last == MQB_END);
}

TEST_CASE("a drain reads its last file although that was renamed after the scan") {
    for (const bool is_replaced : {false, true}) {
        CAPTURE(is_replaced);
        const scratch dir;
        write_file(dir / "a.log", "1\n");
        write_file(dir / "b.log", "2\n");
        reader input(dir, consume, true);
        std::filesystem::rename(dir / "b.log", dir / "c.log");
        if (is_replaced) write_file(dir / "b.log", "");
        CHECK(input.all() == std::vector<std::string>{"1", "2"});
        CHECK(input.last == MQB_END);
    }
}
