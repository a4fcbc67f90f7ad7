#include "sql.hpp"

#include <mqb/base/url.hpp>

#include <algorithm>

namespace mqb::clickhouse {

namespace {

// As in a quoted name and in a tab-separated field.
std::string with_backslashes(std::string_view text) {
    constexpr std::string_view specials = "\\`\t\n\r";
    constexpr std::string_view letters = "\\`tnr";
    std::string escaped;
    for (const char character : text) {
        const std::size_t special = specials.find(character);
        if (special != specials.npos) escaped += '\\';
        escaped += special == specials.npos ? character : letters[special];
    }
    return escaped;
}

void append_percent_encoded(std::string& url, std::string_view text) {
    base::append_percent_encoded(url, text, [](char character) { return base::is_alphanumeric(character) || character == '_'; });
}

}  // namespace

void statement::bind(std::string_view name, std::string_view value) {
    parameters[std::string("param_").append(name)] = with_backslashes(value);
}

std::string quoted_name(std::string_view name) { return std::string("`").append(with_backslashes(name)).append("`"); }

std::string quoted_string(std::string_view text) {
    std::string literal = "'";
    for (const char character : text) {
        if (character == '\\' || character == '\'') literal += '\\';
        literal += character;
    }
    return literal + '\'';
}

std::string query_string(const url_parameters& parameters) {
    std::string query;
    for (const auto& [name, value] : parameters) {
        query += query.empty() ? '?' : '&';
        append_percent_encoded(query, name);
        query += '=';
        append_percent_encoded(query, value);
    }
    return query;
}

std::string_view take_until(std::string_view& text, char separator) {
    const std::string_view part = text.substr(0, text.find(separator));
    text.remove_prefix(std::min(part.size() + 1, text.size()));
    return part;
}

}  // namespace mqb::clickhouse
