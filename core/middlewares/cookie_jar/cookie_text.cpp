#include "core/middlewares/cookie_jar/cookie_text.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>

namespace mqb::core {

namespace {

constexpr std::size_t longest_cookie = 4096;  // which is what browsers keep

bool is_control(char c) noexcept { return (static_cast<unsigned char>(c) < 0x20 && c != '\t') || c == 0x7f; }

bool is_max_age(std::string_view name) noexcept { return base::equals_ignoring_case(name, "max-age"); }

// The seconds of a Max-Age, as far as their sign goes.
enum class seconds { none, some, no_number };
seconds read_seconds(std::string_view text) noexcept {
    const bool is_negative = text.starts_with('-');
    const std::string_view digits = text.substr(is_negative ? 1 : 0);
    if (digits.empty() || !std::ranges::all_of(digits, base::is_digit)) return seconds::no_number;
    return is_negative || digits.find_first_not_of('0') == digits.npos ? seconds::none : seconds::some;
}

}  // namespace

std::optional<cookie> read_cookie(std::string_view pair) noexcept {
    pair = base::trim(pair);
    const std::size_t equals = pair.find('=');
    if (equals == pair.npos || pair.size() > longest_cookie || std::ranges::any_of(pair, is_control)) return std::nullopt;
    const cookie read{base::trim(pair.substr(0, equals)), base::trim(pair.substr(equals + 1))};
    return read.name.empty() ? std::nullopt : std::optional{read};
}

std::optional<set_cookie> read_set_cookie(std::string_view line) noexcept {
    const auto what = read_cookie(line.substr(0, line.find(';')));
    if (!what) return std::nullopt;
    set_cookie read{*what};
    for (std::size_t end = line.find(';'); end != line.npos; end = line.find(';')) {
        line = line.substr(end + 1);
        const std::string_view attribute = line.substr(0, line.find(';'));
        const std::size_t equals = attribute.find('=');
        if (equals == attribute.npos || !is_max_age(base::trim(attribute.substr(0, equals)))) continue;
        if (const seconds age = read_seconds(base::trim(attribute.substr(equals + 1))); age != seconds::no_number)
            read.is_deletion = age == seconds::none;
    }
    return read;
}

std::vector<std::string_view> parts_of(std::string_view text, char separator) {
    std::vector<std::string_view> parts;
    while (!text.empty()) {
        const std::size_t end = std::min(text.find(separator), text.size());
        if (const std::string_view part = base::trim(text.substr(0, end)); !part.empty()) parts.push_back(part);
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return parts;
}

}  // namespace mqb::core
