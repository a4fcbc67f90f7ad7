// Json check: is a record JSON, by the rules of the base library?
#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace mqb::formats {

// One value, perhaps with white space around it. It has no byte order mark, so it can be walked or embedded as it is.
bool is_json(std::string_view text);
// Whether a text in pieces is one or more values with commas between them. An empty piece ends it. One value is in memory at a time.
bool is_json_list(const std::function<std::string()>& next_piece);
// For a text that is not JSON: the cause, as a clause such as "it has a trailing comma at byte 7".
std::string why_not_json(std::string_view text);

}  // namespace mqb::formats
