// Shell patterns for keys. `*`, `?` and `[…]` match within one part of a key, and the part `**` matches any number of parts.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace mqb::object_store {

// A hidden name begins with . or _, like the markers and the unfinished files of a batch job. A partition such as _day=1 is not hidden.
enum class hidden_names { match, need_literal_start };

class key_pattern {
public:
    // A final slash stands for everything below it.
    explicit key_pattern(std::string_view text);
    static std::size_t first_wildcard(std::string_view text) noexcept { return text.find_first_of("*?["); }

    bool matches(std::string_view key, hidden_names rule = hidden_names::match) const;
    // Of a matching key; SIZE_MAX if there is no limit.
    std::size_t max_parts() const;

private:
    std::vector<std::string> parts_;
};

}  // namespace mqb::object_store
