// Reads JSON by pointer, and checks the JSON that templates produce. No number is converted.
#pragma once

#include "json/path.hpp"
#include "json/text.hpp"

#include <mqb/sdk/host.hpp>
#include <mqb/sdk/json.hpp>

namespace mqb::http_bulk {

using json::unquoted;
using optional_text = std::optional<std::string>;

// Throws retry_later unless the body is JSON.
json::node parse_result(json::document& parser, std::string_view body);
// Absent if the pointer is not set.
json::node optional_value_at(const json::node& root, const optional_text& pointer);
// Neither absent nor null.
bool has_value(const json::node& value);
// Has a value that is neither false nor empty.
bool is_error(const json::node& value);
// The start of a text, on one line, for an error.
std::string excerpt(std::string_view text);

std::size_t find_outside_strings(std::string_view json, std::string_view wanted);
// Removes and returns the text up to the first line break outside all brackets.
std::string_view take_json_line(std::string_view& text);

// These throw rejected, naming `option`. `field` is an option with json_template_schema.
void render_json(sdk::host_ref host, std::string_view option, const sdk::json_value& field, const mqb_message& message,
                 std::string& output);
void append_valid_json(std::string_view option, std::string_view json, std::string& output);

inline constexpr std::string_view json_template_schema = R"("type":"string","x-mqb-template":"json")";

}  // namespace mqb::http_bulk
