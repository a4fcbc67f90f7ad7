#include "host/config/repair/token_edits.hpp"

#include "host/config/foreign_syntax.hpp"
#include "host/config/surface/option_tree.hpp"

#include <mqb/base/text.hpp>

namespace mqb::config::repair {

namespace {

constexpr std::size_t most_rewritten_values = 8;

// `${NAME:a}` and `${NAME-a}` as `${NAME:-a}`.
std::string with_our_defaults(std::string text) {
    const auto is_in_name = [](char c) { return base::is_upper(c) || base::is_digit(c) || c == '_'; };
    for (std::size_t start = text.find("${"); start != std::string::npos; start = text.find("${", start + 2)) {
        std::size_t end = start + 2;
        while (end < text.size() && is_in_name(text[end])) ++end;
        const std::string_view rest = std::string_view{text}.substr(end);
        if (end == start + 2 || rest.starts_with(":-") || rest.starts_with(":?")) continue;
        if (rest.starts_with(':') || rest.starts_with('-')) text.replace(end, rest.starts_with(":=") ? 2 : 1, ":-");
    }
    return text;
}

// `{id}` as `{{id}}`. Empty if the text has any other kind of token.
std::string with_doubled_braces(const std::string& text) {
    if (text.contains("${") || text.contains("%{") || text.contains("{{")) return {};
    std::string doubled;
    for (const char c : text) doubled.append(c == '{' || c == '}' ? 2 : 1, c);
    return doubled;
}

// The text from its first token to its last. Empty if that has a default, which can be a secret.
std::string span_of_tokens(const std::string& text) {
    const std::size_t first = text.find("${");
    if (first == std::string::npos || text.contains(":-")) return {};
    return text.substr(first, text.rfind('}') + 1 - first);
}

void rewrite_tokens_of(const node_ptr& value, bool has_rows, const finding& error, std::vector<tree_edit>& edits) {
    const auto propose = [&](const std::string& ours, std::string cause) {
        if (ours.empty() || ours == value->text) return;
        auto fresh = std::make_shared<node>(*scalar_node(ours, value->at));
        fresh->is_quoted = true;
        tree_edit edit{std::move(cause), value.get(), std::move(fresh)};
        const std::string shown = with_hidden_url_secrets(ours);
        edit.is_advised = error.text.contains(advice_to_write(shown));
        if (edit.is_advised) edit.cause = error.text;
        edit.is_whole_fix = edit.is_advised;
        const std::string tokens = edit.is_advised ? "" : span_of_tokens(shown);
        edit.text_without_lines = tokens.empty() ? error.text : edit.cause + "; write " + tokens;
        edits.push_back(std::move(edit));
    };
    const std::string doubled = with_doubled_braces(value->text);
    if (has_rows) {
        const std::string start = error.text.contains("${payload:") ? without_advice(error.text) + "; " : "";
        for (const std::string& ours : row_templates(doubled.empty() ? value->text : doubled))
            propose(ours, start + "a column of the row needs a ${row:…} token");
    }
    if (!error.excerpt.empty()) return;  // an expression
    const std::string cause = without_advice(error.text);
    propose(as_our_template(doubled), doubled == value->text ? cause : "braces alone are not replaced by a field");
    if (!error.text.contains("${")) return;  // the error is not about a token
    propose(with_our_defaults(value->text), cause);
    propose(as_our_template(value->text), cause);
    if (error.text.contains("${payload:")) propose(as_field_token(value->text), cause);
}

}  // namespace

void rewrite_tokens(const trail& way, const finding& error, std::vector<tree_edit>& edits) {
    const bool has_rows = way.size() > 2 && way[1].value()->find("for_each") != nullptr;
    const node_ptr& value = way.back().value();
    if (value->what == shape::scalar) return rewrite_tokens_of(value, has_rows, error, edits);
    if (value->entries.size() > most_rewritten_values || error.code == finding_code::wrong_shape) return;
    for (const entry& member : value->entries)
        if (member.value->what == shape::scalar) rewrite_tokens_of(member.value, has_rows, error, edits);
}

std::string as_field_token(const std::string& text) { return text.contains('{') ? std::string{} : as_our_template("{{" + text + "}}"); }

std::string without_advice(const std::string& error) { return error.substr(0, error.find(error.contains("; ") ? "; " : ": ")); }

}  // namespace mqb::config::repair
