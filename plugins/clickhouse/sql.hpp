// The text of statements: quoted names, and parameters in a URL.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace mqb::clickhouse {

using url_parameters = std::map<std::string, std::string>;

struct statement {
    std::string sql;
    url_parameters parameters = {};

    // Sets the value of `{name:Type}`.
    void bind(std::string_view name, std::string_view value);
};

std::string quoted_name(std::string_view name);
std::string quoted_string(std::string_view text);
inline void add_to_list(std::string& list, std::string_view entry) { list.append(list.empty() ? "" : ", ").append(entry); }
// Percent-encoded, with a leading `?`.
std::string query_string(const url_parameters& parameters);
// Removes the text up to and including the separator, and returns it without the separator.
std::string_view take_until(std::string_view& text, char separator);

}  // namespace mqb::clickhouse
