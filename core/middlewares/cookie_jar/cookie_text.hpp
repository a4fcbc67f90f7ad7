// cookie_text: what the texts of cookies say (RFC 6265), as far as a jar goes by it. Functions without state; any thread.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

namespace mqb::core {

// Parts of the text that was read.
struct cookie {
    std::string_view name;
    std::string_view value;
};

struct set_cookie {
    cookie what;
    bool is_deletion = false;  // by the last Max-Age that is a number
};

// One `name=value`. None: it has no name or no `=`, has control characters, or is longer than a jar keeps (4096 bytes).
[[nodiscard]] std::optional<cookie> read_cookie(std::string_view pair) noexcept;
// cookie := pair (";" attribute)*. Of the attributes only Max-Age counts.
[[nodiscard]] std::optional<set_cookie> read_set_cookie(std::string_view line) noexcept;
// Without white space around them, and without empty ones.
[[nodiscard]] std::vector<std::string_view> parts_of(std::string_view text, char separator);

}  // namespace mqb::core
