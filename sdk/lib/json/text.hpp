// Writes JSON text, and rewrites text that is known to be valid.
#pragma once

#include <mqb/base/json_escapes.hpp>

#include <string>
#include <string_view>

namespace mqb::json {

// Both append a comma unless `output` ends with an opening bracket.
inline void begin_element(std::string& output) {
    if (!output.ends_with('{') && !output.ends_with('[')) output += ',';
}
void begin_member(std::string& output, std::string_view name);

// The JSON string for a text in UTF-8.
std::string string_of(std::string_view text);
// The same with the escapes of Jackson, Kafka Connect's library. Kafka partitions and compacts by the bytes of a key.
void append_jackson_string(std::string& output, std::string_view text);

// The content of a string, and any other value as it is. It has no unpaired surrogate.
std::string unquoted(std::string_view value);
// Without line breaks, which would split a record in a line-based output.
void append_on_one_line(std::string& output, std::string_view value);
// Without the white space between tokens.
std::string compact(std::string_view value);

// These return the end of what they have written, which is never longer than their input.
char* put_compact(char* to, std::string_view value) noexcept;
using base::put_unescaped;

// The end of the string that starts at `at`, in a text that ends at `end`.
const char* end_of_string(const char* at, const char* end) noexcept;

}  // namespace mqb::json
