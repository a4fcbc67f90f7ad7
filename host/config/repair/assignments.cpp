#include "host/config/repair/assignments.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>
#include <format>
#include <optional>
#include <ranges>
#include <vector>

namespace mqb::config::repair {

namespace {

constexpr std::size_t longest_script = 2000;

struct assignment {
    std::string_view path;
    std::string_view value;      // empty: the field is removed
    bool reads_results = false;  // as in VRL, where a line sees the assignments above it
};

bool is_name_character(char c) { return base::is_alphanumeric(c) || c == '_'; }

std::optional<assignment> assignment_of(std::string_view line) {
    assignment one;
    if (line.starts_with("del(") && line.ends_with(')')) {
        one.path = line.substr(4, line.size() - 5);
    } else {
        const std::size_t sign = line.find('=');
        if (sign == std::string_view::npos) return std::nullopt;
        one.path = base::trim(line.substr(0, sign));
        one.value = base::trim(line.substr(sign + 1));
        if (one.value.empty() || one.value.starts_with('=')) return std::nullopt;
        if (one.value == "deleted()") one.value = {};
    }
    one.reads_results = one.path.starts_with('.');
    if (!one.reads_results && !one.path.starts_with("root.")) return std::nullopt;
    one.path.remove_prefix(one.path.find('.') + 1);
    const bool is_path = !one.path.empty() && std::ranges::all_of(one.path, [](char c) { return is_name_character(c) || c == '.'; });
    return is_path ? std::optional{one} : std::nullopt;
}

// Without `this.` or a dot in front of its fields. Empty if it reads one of these names.
std::string value_with_plain_fields(std::string_view value, const std::vector<std::string_view>& forbidden) {
    std::string result;
    while (!value.empty()) {
        const bool follows_operand =
            !result.empty() && (is_name_character(result.back()) || std::string_view{")]\""}.contains(result.back()));
        if (!follows_operand && !result.ends_with('.') && (value.starts_with("this.") || value.starts_with('.')))
            value.remove_prefix(value.find('.') + 1);
        if (value.empty()) return {};
        std::size_t size = std::string_view{value.begin(), std::ranges::find_if_not(value, is_name_character)}.size();
        if (std::ranges::contains(forbidden, value.substr(0, size))) return {};
        if (value.starts_with('"')) {
            for (size = 1; size < value.size() && value[size] != '"';) size += value[size] == '\\' ? 2U : 1U;
            ++size;
        }
        size = std::clamp(size, 1UZ, value.size());
        result += value.substr(0, size);
        value.remove_prefix(size);
    }
    return result;
}

}  // namespace

std::string assignments_as_expression(std::string_view script, bool starts_empty) {
    if (script.size() > longest_script) return {};
    std::string expression = starts_empty ? "{}" : "$root";
    std::vector<std::string_view> changed{"root"};  // our fields keep the values that they had in the message
    std::size_t count = 0;
    for (const auto part : std::views::split(script, '\n')) {
        const std::string_view line = base::trim(std::string_view{part});
        if (line.empty() || line.starts_with('#')) continue;
        if (++count == 1 && line == "root = this") {
            expression = "$root";
            continue;
        }
        const std::optional<assignment> one = assignment_of(line);
        if (!one) return {};
        const std::string value = value_with_plain_fields(one->value, changed);
        if (value.empty() != one->value.empty()) return {};
        if (one->reads_results) changed.push_back(one->path.substr(0, one->path.find('.')));
        if (value.empty())
            expression = std::format(R"(omit({}, "{}"))", expression, one->path);
        else if (expression.starts_with("set("))
            expression.insert(expression.size() - 1, std::format(R"(, "{}", {})", one->path, value));
        else
            expression = std::format(R"(set({}, "{}", {}))", expression, one->path, value);
    }
    return count == 0 ? std::string{} : expression;
}

}  // namespace mqb::config::repair
