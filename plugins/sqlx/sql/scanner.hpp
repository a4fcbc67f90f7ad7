// Consumes text from its front.
#pragma once

#include <mqb/base/text.hpp>

#include <algorithm>
#include <string_view>

namespace mqb::sqlx {

struct scanner {
    std::string_view rest;

    bool skip(std::string_view prefix) noexcept {
        if (!rest.starts_with(prefix)) return false;
        rest.remove_prefix(prefix.size());
        return true;
    }
    bool skip_one_of(std::string_view characters) noexcept {
        if (rest.empty() || characters.find(rest.front()) == std::string_view::npos) return false;
        rest.remove_prefix(1);
        return true;
    }
    std::string_view take(std::size_t count) noexcept {
        const std::string_view taken = rest.substr(0, count);
        rest.remove_prefix(taken.size());
        return taken;
    }
    std::string_view take_while(auto is_wanted) noexcept {
        return take(static_cast<std::size_t>(std::ranges::find_if_not(rest, is_wanted) - rest.begin()));
    }
    std::string_view digits() noexcept { return base::take_digits(rest); }
    void skip_spaces() noexcept {
        take_while([](char c) { return c == ' ' || (c >= '\t' && c <= '\r'); });
    }
};

}  // namespace mqb::sqlx
