// Reads any bytes as a pattern and a path, which a line feed separates, and compares the matcher with fnmatch.
#include "check.hpp"
#include "files/pattern.hpp"

#include <fnmatch.h>
#include <algorithm>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    namespace files = mqb::files;
    const std::string_view input = std::string_view(reinterpret_cast<const char*>(data), size).substr(0, 700);
    const std::size_t end = input.find('\n');
    const std::string text(input.substr(0, end));
    const std::string path(input.substr(end + 1));
    for (const files::pattern_policy& policy : {files::file_policy, files::object_policy}) {
        const files::pattern pattern(text, policy);
        const bool matches = pattern.matches_even_if_hidden(path);
        check(matches || !pattern.matches(path));
        check(!matches || static_cast<std::size_t>(std::ranges::count(path, '/')) < pattern.max_parts());
    }
    files::is_excluded({&text, 1}, path, path);

    // Unlike glob, fnmatch lets a bracket or an escape span a slash.
    const bool has_special_bytes = input.find_first_of(std::string_view("[\\\0", 3)) != std::string_view::npos;
    if (has_special_bytes || text.empty() || text.ends_with('/')) return 0;
    if (('/' + text + '/').contains("/**/")) return 0;  // for fnmatch, that part matches one name
    const bool is_expected = ::fnmatch(text.c_str(), path.c_str(), FNM_PATHNAME | FNM_PERIOD) == 0;
    check(files::pattern(text, {.has_escapes = true}).matches(path) == is_expected);
    return 0;
}
