#include "core/expressions/notation.hpp"

#include "core/expressions/code.hpp"
#include "core/expressions/functions.hpp"

#include <algorithm>

namespace mqb::core::expressions {

namespace {

// Without blanks around them, `-`, `/` and `%` are common in names.
bool has_operator(std::string_view text) {
    return text.find_first_of("(*+?<>=!|&'\"`{") != std::string_view::npos || text.contains(" - ") || text.contains(" / ") ||
           text.contains(" % ");
}

// Also one that does not compile, because the function is misspelt or lacks an argument.
bool is_function_call(std::string_view text) {
    const std::string_view name = text.substr(0, text.find('('));
    const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
    if (name.empty() || name.size() == text.size() || !text.ends_with(')') || name.front() < 'a') return false;
    return std::ranges::all_of(name, is_letter) && !near_function(name).empty();
}

}  // namespace

notation notation_of(std::string_view text) {
    if (text.contains("${") && !text.starts_with('`')) return notation::text_template;
    if (text.starts_with("$root.") || text.starts_with("$root[") || is_function_call(text)) return notation::expression;
    if (!has_operator(text)) return notation::path;
    // A path may begin with "$.", so a user also writes that inside an expression.
    std::string source{text};
    for (std::size_t at = source.find("$."); at != std::string::npos; at = source.find("$.", at)) source.erase(at, 2);
    const auto compiled = compile(source, purpose::transform, digest_check::at_evaluation);
    if (!compiled) return notation::path;
    const code& tree = compiled->internal();
    return tree.nodes[tree.start].what == op::field ? notation::path : notation::expression;
}

}  // namespace mqb::core::expressions
