// A line and a column, counted from 1.
#pragma once

#include <mqb/base/utf8.hpp>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

namespace mqb::xml {

struct text_place {
    std::int64_t line = 1;
    std::int64_t column = 1;

    void advance(std::string_view text) noexcept {
        for (std::size_t end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
            text.remove_prefix(end + 1);
            ++line;
            column = 1;
        }
        column += static_cast<std::ptrdiff_t>(base::count_characters(text));
    }
    std::string name() const { return "line " + std::to_string(line) + ", column " + std::to_string(column); }
};

}  // namespace mqb::xml
