// What the text of an insert_query tells about its effects.
#pragma once

#include "value.hpp"

#include <algorithm>

namespace mqb::sqlx {

// Such a statement cannot commit on MySQL, nor can its triggers and functions.
inline bool is_plain_write(std::string_view query) {
    const std::string text = lower_case(base::trim(query));
    return text.starts_with("insert") || text.starts_with("update") || text.starts_with("delete") || text.starts_with("replace");
}

inline bool names_column(std::string_view query, std::string_view name) {
    std::string words = lower_case(query);
    const auto is_separator = [](char c) { return std::string_view("(),=`\"\t\r\n").find(c) != std::string_view::npos; };
    std::ranges::replace_if(words, is_separator, ' ');
    return words.find(' ' + lower_case(name) + ' ') != std::string::npos;
}

// Whether the statement looks for rows, and has no clause that skips a message on purpose.
inline bool expects_matching_row(std::string_view query) {
    const std::string text = lower_case(query);
    const auto has = [&](std::string_view part) { return text.find(part) != std::string::npos; };
    constexpr std::array skipping_clauses{"on conflict", "insert ignore", "or ignore", "not exists", "delete from"};
    return (has("update") || has("select")) && std::ranges::none_of(skipping_clauses, has);
}

}  // namespace mqb::sqlx
