#include "sql_tokens.hpp"

#include <algorithm>
#include <utility>

namespace mqb::sqlx::binlog {

namespace {

bool is_sql_blank(char character) { return static_cast<unsigned char>(character) <= ' '; }

bool is_sql_word_part(char character) {
    const auto code = static_cast<unsigned char>(character);
    return code >= 0x80 || std::isalnum(code) != 0 || character == '_' || character == '$';
}

std::string_view text_behind(std::string_view text, std::string_view end) {
    const std::size_t found = text.find(end);
    return found == std::string_view::npos ? std::string_view() : text.substr(found + end.size());
}

}  // namespace

sql_tokens::sql_tokens(std::string_view text, std::uint64_t sql_mode) : rest_(text), sql_mode_(sql_mode) { take(); }

bool sql_tokens::is(keywords alternatives) const noexcept { return std::ranges::find(alternatives, keyword_) != alternatives.end(); }

bool sql_tokens::accept(keywords alternatives) {
    if (!is(alternatives)) return false;
    take();
    return true;
}

void sql_tokens::skip_all(keywords alternatives) {
    while (is(alternatives)) take();
}

bool sql_tokens::skip_past(keywords alternatives) {
    while (!at_end() && !is(alternatives)) take();
    return accept(alternatives);
}

std::string sql_tokens::take() {
    if (keyword_ == "(") ++depth_;
    if (keyword_ == ")") --depth_;
    std::string taken = std::exchange(token_, {});
    keyword_.clear();
    skip_blanks();
    is_at_end_ = rest_.empty();
    is_string_ = rest_.starts_with('\'');
    if (is_at_end_) return taken;
    if (rest_[0] == '`' || rest_[0] == '"' || rest_[0] == '\'') {
        read_quoted();
        return taken;
    }
    token_.assign(rest_.begin(), std::max(rest_.begin() + 1, std::ranges::find_if_not(rest_, is_sql_word_part)));
    rest_.remove_prefix(token_.size());
    for (const char letter : token_) keyword_ += letter >= 'a' && letter <= 'z' ? static_cast<char>(letter - 'a' + 'A') : letter;
    return taken;
}

// The server has already turned the versioned comments that it did not execute into ordinary ones.
void sql_tokens::skip_blanks() {
    while (!rest_.empty()) {
        const bool is_line_comment = rest_[0] == '#' || (rest_.starts_with("--") && (rest_.size() == 2 || is_sql_blank(rest_[2])));
        if (is_sql_blank(rest_[0]))
            rest_.remove_prefix(1);
        else if (is_line_comment)
            rest_ = text_behind(rest_, "\n");
        else if (rest_.starts_with("/*!") || rest_.starts_with("/*M!"))
            rest_.remove_prefix(std::min(rest_.size(), rest_.find_first_not_of("0123456789", rest_.find('!') + 1)));
        else if (rest_.starts_with("/*"))
            rest_ = text_behind(rest_.substr(2), "*/");
        else if (rest_.starts_with("*/"))
            rest_.remove_prefix(2);
        else
            return;
    }
}

void sql_tokens::read_quoted() {
    constexpr std::uint64_t ansi_quotes = 1 << 2, no_backslash_escapes = 1 << 20;
    const char delimiter = rest_[0];
    const bool is_name = delimiter == '`' || (delimiter == '"' && (sql_mode_ & ansi_quotes) != 0);
    const bool has_escapes = !is_name && (sql_mode_ & no_backslash_escapes) == 0;
    rest_.remove_prefix(1);
    while (!rest_.empty()) {
        const char character = rest_[0];
        rest_.remove_prefix(1);
        if (character == delimiter && !rest_.starts_with(delimiter)) return;
        const bool is_escape = character == delimiter || (has_escapes && character == '\\' && !rest_.empty());
        token_ += is_escape ? rest_[0] : character;
        if (is_escape) rest_.remove_prefix(1);
    }
}

}  // namespace mqb::sqlx::binlog
