#include "host/config/row_tokens.hpp"

#include "host/config/near_match.hpp"
#include "host/config/scalar.hpp"

#include <mqb/base/text.hpp>
#include <mqb/base/utf8.hpp>

#include <algorithm>
#include <format>
#include <optional>
#include <vector>

namespace mqb::config {

namespace {

constexpr std::string_view row_token_start = "${row:";
constexpr std::size_t max_row_text_bytes = 1U << 20U;

struct row_token {
    std::string_view column;
    std::optional<std::string_view> fallback;
    std::string_view filter;
    std::string_view before, after;  // the text around it
};

enum class row_target : std::uint8_t { option, route_name };

std::unexpected<row_fault> wrong_row_token(std::string text) { return std::unexpected{row_fault{std::move(text), false}}; }

// `$$` is an escaped dollar sign, which starts nothing.
std::size_t find_row_token(std::string_view text, std::size_t from) noexcept {
    for (std::size_t at = text.find('$', from); at != std::string_view::npos; at = text.find('$', at + 1)) {
        if (text.substr(at).starts_with(row_token_start)) return at;
        if (text.substr(at).starts_with("$$")) ++at;
    }
    return std::string_view::npos;
}

std::expected<row_token, row_fault> read_row_token(std::string_view text, std::size_t start) {
    const std::size_t end = text.find('}', start);
    if (end == std::string_view::npos) return wrong_row_token(R"("${row:" has no closing "}")");
    std::string_view inside = text.substr(0, end).substr(start + row_token_start.size());
    if (inside.contains("${")) return wrong_row_token("${row:…} cannot contain a variable or another token");
    row_token token{.column = {}, .fallback = {}, .filter = {}, .before = text.substr(0, start), .after = text.substr(end + 1)};
    if (const std::size_t bar = inside.rfind('|'); bar != std::string_view::npos) {
        token.filter = base::trim(inside.substr(bar + 1));
        if (token.filter != "json" && token.filter != "raw") return wrong_row_token(R"(the filter of ${row:…} must be "json" or "raw")");
        inside = base::trim(inside.substr(0, bar));
    }
    const std::size_t dash = inside.find(":-");
    if (dash != std::string_view::npos) token.fallback = inside.substr(dash + 2);
    token.column = base::trim(inside.substr(0, dash));
    return token;
}

bool is_plain_word(std::string_view value) {
    const auto is_plain = [](char c) { return base::is_alphanumeric(c) || !base::is_ascii(c) || c == '_' || c == '-' || c == '.'; };
    // These leave a directory, or start a comment in SQL.
    return std::ranges::all_of(value, is_plain) && value != "." && !value.contains("..") && !value.contains("--");
}

bool is_between_quotes(const row_token& token) {
    return (token.before.ends_with('"') && token.after.starts_with('"')) || (token.before.ends_with('\'') && token.after.starts_with('\''));
}

bool stays_between_quotes(std::string_view value) {
    const auto is_special = [](char c) { return static_cast<unsigned char>(c) < ' ' || std::string_view{"\"'`\\${}"}.contains(c); };
    return std::ranges::none_of(value, is_special);
}

std::string with_dollars_as(std::string_view value, std::string_view spelling) {
    std::string out;
    for (const char& c : value) out += c == '$' ? spelling : std::string_view{&c, 1};
    return out;
}

// The text to insert, or why the value cannot stand there.
std::expected<std::string, std::string> spelled_row_value(const std::string& value, const row_token& token, row_target target) {
    const bool is_word = is_plain_word(value) && !(value.starts_with('-') && token.before.ends_with('-'));
    if (token.filter == "json") return row_value_as_json(value);
    if (is_word) return value;
    if (target == row_target::route_name)
        return std::unexpected{R"(cannot be part of a route's name; use only letters, digits, "_", and single "-" and ".")"};
    if (token.before.empty() && token.after.empty()) {
        if (!value.contains("${")) return with_dollars_as(value, "$$");
        return std::unexpected{R"(contains "${", but a row cannot hold a variable or a template; write that in the route)"};
    }
    if (token.filter == "raw") {
        if (!value.contains('$') && !(token.before.ends_with('$') && value.starts_with('{'))) return value;
        return std::unexpected{R"(could start a variable or a template, which even "| raw" does not allow)"};
    }
    if (is_between_quotes(token) && stays_between_quotes(value)) return value;
    return std::unexpected{
        std::format("could change the meaning of the text around it; write ${{row:{0} | json}} for a string with its "
                    "quotes in an expression or in JSON, or ${{row:{0} | raw}} to insert the value as it is",
                    token.column)};
}

std::string missing_column_text(std::string_view column, const node& row) {
    constexpr std::size_t max_listed = 8;
    std::vector<std::string> columns;
    std::string listed;
    for (const entry& cell : row.entries) {
        if (columns.size() < max_listed) listed += std::format(R"({}"{}")", listed.empty() ? "; it has " : ", ", cell.key);
        columns.push_back(cell.key);
    }
    const std::string hint = did_you_mean(column, columns);
    return std::format(R"(the row has no column "{}"{})", column, hint.empty() ? listed : hint);
}

std::expected<void, row_fault> append_row_value(const row_token& token, const node& row, row_target target, node& into) {
    const auto refuse = [](std::string text) { return std::unexpected{row_fault{std::move(text), true}}; };
    if (target == row_target::route_name && !token.filter.empty()) return wrong_row_token("a token in a route's name takes no filter");
    const entry* const cell = row.find(token.column);
    if (cell != nullptr && (cell->value->what == shape::list || cell->value->what == shape::map))
        return refuse(std::format(R"(the column "{}" must have one value, not a list or a map)", token.column));
    if (cell == nullptr || cell->value->text.empty()) {
        if (!token.fallback && cell == nullptr) return refuse(missing_column_text(token.column, row));
        if (!token.fallback)
            return refuse(std::format(R"(the column "{0}" is empty; fill it in, or write ${{row:{0}:-DEFAULT}})", token.column));
        into.text += token.filter == "json" ? json_string(*token.fallback) : std::string{*token.fallback};
        return {};
    }
    const node& value = *cell->value;
    const auto spelled = spelled_row_value(value.text, token, target);
    if (!spelled) return refuse(std::format(R"(the value in the column "{}" {})", token.column, spelled.error()));
    // A secret file can be read again only if its place in the final text is known, which escapes and variables would move.
    if (token.filter != "json" && !into.text.contains('$'))
        for (const file_span& file : value.files) into.files.push_back({file.path, into.text.size() + file.offset, file.size});
    into.text += *spelled;
    into.is_secret |= value.is_secret;
    into.is_external |= value.is_external;
    if (into.text.size() > max_row_text_bytes) return refuse("the text would be longer than 1 MiB");
    return {};
}

std::expected<node, row_fault> substitute_row(const node& scalar, const node& row, row_target target) {
    const std::string_view text = scalar.text;
    node out = scalar;
    out.text.clear();
    out.is_quoted = true;
    std::size_t done = 0;
    for (std::size_t start = find_row_token(text, 0); start != std::string_view::npos; start = find_row_token(text, done)) {
        out.text += text.substr(done, start - done);
        const auto token = read_row_token(text, start);
        if (!token) return std::unexpected{token.error()};
        if (const auto appended = append_row_value(*token, row, target, out); !appended) return std::unexpected{appended.error()};
        done = text.size() - token->after.size();
    }
    out.text += text.substr(done);
    return out;
}

}  // namespace

bool has_row_token(std::string_view text) noexcept { return find_row_token(text, 0) != std::string_view::npos; }

std::string row_value_as_json(std::string_view value) { return with_dollars_as(json_string(value), "\\u0024"); }

std::expected<node, row_fault> with_row_values(const node& scalar, const node& row) {
    return substitute_row(scalar, row, row_target::option);
}

std::expected<std::string, row_fault> route_name_for_row(std::string_view name, const node& row) {
    node written;
    written.text = name;
    return substitute_row(written, row, row_target::route_name).transform([](const node& made) { return made.text; });
}

}  // namespace mqb::config
