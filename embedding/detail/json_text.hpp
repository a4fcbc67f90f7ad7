// json_text: puts JSON texts together. Numbers stay as they were written.
#pragma once

#include <string>
#include <string_view>

namespace mqb::embedding {

[[nodiscard]] std::string in_quotes(std::string_view text);
// Why the text is no JSON value; empty: it is one, or there is none.
[[nodiscard]] std::string fault_in_json(std::string_view text);
[[nodiscard]] bool is_map(std::string_view json);
[[nodiscard]] bool is_list(std::string_view json);
// A map or a list without its end: what is appended goes into it.
[[nodiscard]] std::string opened(const std::string& json, char end);
void append_item(std::string& to, const std::string& item);

}  // namespace mqb::embedding
