#include "pattern.hpp"

#include "settings.hpp"

#include <re2/re2.h>

namespace mqb::connect {

namespace {

// RE2 would accept a nested class or an intersection with another meaning.
std::string in_re2_syntax(std::string_view expression, std::string_view key) {
    std::string result;
    bool is_in_class = false;
    while (!expression.empty()) {
        if (is_in_class && (expression.starts_with('[') || expression.starts_with("&&")))
            throw setting_error(key, "combines character classes, which is not supported; write one class");
        if (expression.starts_with('[')) is_in_class = true;
        if (expression.starts_with(']')) is_in_class = false;
        const bool is_named_group = !is_in_class && expression.starts_with("(?<");
        const std::string_view piece = expression.substr(0, is_named_group || expression.starts_with('\\') ? 2 : 1);
        result += piece;
        if (is_named_group) result += 'P';
        expression.remove_prefix(piece.size());
    }
    return result;
}

}  // namespace

pattern::pattern(std::string_view expression, std::string_view key)
    : regex_(std::make_shared<const RE2>(in_re2_syntax(expression, key), RE2::Quiet)) {
    if (!regex_->ok()) throw setting_error(key, "is not valid in RE2, which has no lookaround or backreferences: " + regex_->error());
}

// Reads what follows a dollar sign. Returns -1 if it names no group.
int pattern::take_group(std::string_view& reference) const {
    if (const std::size_t end = reference.find('}'); reference.starts_with('{') && end != std::string_view::npos) {
        const auto& groups = regex_->NamedCapturingGroups();
        const auto found = groups.find(std::string(reference.substr(1, end - 1)));
        reference.remove_prefix(end + 1);
        return found == groups.end() ? -1 : found->second;
    }
    int group = -1;
    while (const auto digit = parse_number<int>(reference.substr(0, 1))) {
        const int longer = std::max(group, 0) * 10 + *digit;
        if (longer > regex_->NumberOfCapturingGroups()) break;
        group = longer;
        reference.remove_prefix(1);
    }
    return group;
}

void pattern::set_replacement(std::string_view replacement, std::string_view key) {
    while (!replacement.empty()) {
        if (replacement.starts_with('$')) {
            replacement.remove_prefix(1);
            const int group = take_group(replacement);
            if (group < 0 || group > 9) throw setting_error(key, "has a $ that names none of the expression's first nine groups");
            replacement_.append("\\").append(std::to_string(group));
            continue;
        }
        if (replacement.starts_with('\\')) replacement.remove_prefix(1);
        if (replacement.empty()) throw setting_error(key, "ends with a backslash");
        replacement_.append(replacement.starts_with('\\') ? 2 : 1, replacement.front());
        replacement.remove_prefix(1);
    }
}

bool pattern::matches(const std::string& text) const { return RE2::FullMatch(text, *regex_); }

void pattern::rewrite(std::string& text) const {
    if (matches(text)) RE2::Replace(&text, *regex_, replacement_);
}

}  // namespace mqb::connect
