// The syntax of HTTP header fields, and which of them are special.
#pragma once

#include <mqb/sdk/metadata_writer.hpp>

#include <string>
#include <string_view>

namespace mqb::net {

bool equals_ignoring_case(std::string_view first, std::string_view second) noexcept;
void assign_lower_case(std::string& to, std::string_view text);
std::string upper_case(std::string_view text);
std::string_view trim_spaces(std::string_view text) noexcept;

// Header names and methods are tokens.
bool is_token(std::string_view text) noexcept;
// It has no control character other than a tab, so it cannot end its line.
bool is_header_value(std::string_view text) noexcept;

// These take a name in lower case. A connection header describes one connection or the framing of one message.
bool is_connection_header(std::string_view name) noexcept;
bool is_credential_header(std::string_view name) noexcept;

// The last value with this key, or an empty string.
std::string_view value_of(sdk::metadata_view headers, std::string_view key) noexcept;
// Adds a string, or bytes if the value is not UTF-8.
void add_value(sdk::metadata_block& to, std::string_view key, std::string_view value);

// Removes the first element from a list such as "a, b" and returns it without surrounding spaces.
std::string_view pop_element(std::string_view& list, char separator = ',') noexcept;

}  // namespace mqb::net
