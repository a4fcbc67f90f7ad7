#include "sdk/dropin/versions.hpp"

#include <mqb/sdk/version.hpp>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <ranges>
#include <vector>

namespace mqb::dropin {

namespace {

bool is_version_digit(char character) { return character >= '0' && character <= '9'; }

// Removes the number at the start of the text.
std::optional<std::uint64_t> take_number(std::string_view& text) {
    std::uint64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc{}) return std::nullopt;
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    return number;
}

struct parsed_version {
    std::vector<std::uint64_t> numbers;  // without zeros at the end
    std::string_view suffix;
};

std::optional<parsed_version> parse_version(std::string_view text) {
    text = text.substr(0, text.find('+'));
    if (text.starts_with('v')) text.remove_prefix(1);
    parsed_version version;
    while (true) {
        const std::optional<std::uint64_t> number = take_number(text);
        if (!number) return std::nullopt;
        version.numbers.push_back(*number);
        if (text.size() < 2 || text[0] != '.' || !is_version_digit(text[1])) break;
        text.remove_prefix(1);
    }
    while (!version.numbers.empty() && version.numbers.back() == 0) version.numbers.pop_back();
    version.suffix = text;
    return version;
}

// rc9 is before rc10.
std::strong_ordering compare_suffixes(std::string_view left, std::string_view right) {
    if (left.empty() || right.empty()) return left.empty() <=> right.empty();
    while (!left.empty() && !right.empty()) {
        const std::strong_ordering by_character = left.front() <=> right.front();
        const std::optional<std::uint64_t> left_number = take_number(left);
        const std::optional<std::uint64_t> right_number = take_number(right);
        if (left_number && right_number) {
            if (*left_number != *right_number) return *left_number <=> *right_number;
            continue;
        }
        if (left_number || right_number) return right_number.has_value() <=> left_number.has_value();
        if (std::is_neq(by_character)) return by_character;
        left.remove_prefix(1);
        right.remove_prefix(1);
    }
    return left.size() <=> right.size();
}

std::string_view without_blanks(std::string_view text) {
    text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
    return text.substr(0, text.find_last_not_of(' ') + 1);
}

std::optional<bool> meets_comparison(std::string_view version, std::string_view comparison) {
    const std::string_view sign = comparison.substr(0, comparison.find_first_not_of("<>="));
    const std::string_view bound = without_blanks(comparison.substr(sign.size()));
    // Ranges of other tools, such as ^1.2 and 1.x, must not pass as versions that never match.
    if (bound.empty() || bound.find_first_of(" <>=^~*|!") != std::string_view::npos || bound.ends_with(".x")) return std::nullopt;
    const std::optional<std::strong_ordering> order = compare_versions(version, bound);
    if (sign.empty() || sign == "=") return order ? std::is_eq(*order) : version == bound;
    if (!parse_version(bound)) return std::nullopt;
    if (sign == ">=") return order && std::is_gteq(*order);
    if (sign == "<=") return order && std::is_lteq(*order);
    if (sign == ">") return order && std::is_gt(*order);
    if (sign == "<") return order && std::is_lt(*order);
    return std::nullopt;
}

}  // namespace

std::optional<std::strong_ordering> compare_versions(std::string_view left, std::string_view right) {
    const std::optional<parsed_version> first = parse_version(left);
    const std::optional<parsed_version> second = parse_version(right);
    if (!first || !second) return std::nullopt;
    if (first->numbers != second->numbers) return first->numbers <=> second->numbers;
    return compare_suffixes(first->suffix, second->suffix);
}

std::optional<bool> is_in_range(std::string_view version, std::string_view range) {
    if (range.empty()) return std::nullopt;
    bool meets_all = true;
    for (const auto comparison : std::views::split(range, ',')) {
        const std::optional<bool> meets = meets_comparison(version, without_blanks(std::string_view{comparison}));
        if (!meets) return std::nullopt;
        meets_all = meets_all && *meets;
    }
    return meets_all;
}

std::string fault_in_oldest_host(std::string_view oldest_host) {
    if (oldest_host.empty()) return {};
    const std::optional<std::strong_ordering> order = compare_versions(MQB_SDK_VERSION, oldest_host);
    if (!order) return R"("oldest_host" must be a version of mqbridge, such as ")" MQB_SDK_VERSION "\"";
    if (std::is_gteq(*order)) return {};
    return "needs mqbridge " + std::string{oldest_host} +
           " or later, and this is " MQB_SDK_VERSION "; upgrade mqbridge, or install an earlier version of the plugin";
}

}  // namespace mqb::dropin
