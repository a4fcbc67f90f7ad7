// String functions that the readers and translators share.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::connect_import {

using names = std::initializer_list<std::string_view>;

std::string trim(std::string_view text);
/// Trims the parts and omits the empty ones.
std::vector<std::string> split(std::string_view text, char separator = ',');
std::string join(const std::vector<std::string>& parts, std::string_view separator);
std::string replace_all(std::string_view text, std::string_view from, std::string_view to);
bool is_any(std::string_view text, names candidates);
/// The pattern may contain one `*`, which matches any text.
bool matches(std::string_view text, std::string_view pattern);
/// A Java class name without its package.
std::string simple_name(std::string_view class_name);
/// Escapes `$`, so that a route file reads no variable in the text. The variables that replace config providers are kept.
std::string literal(std::string_view text);
/// Writes control characters as `\n` or `\xNN`.
std::string printable(std::string_view text);

}  // namespace mqb::connect_import
