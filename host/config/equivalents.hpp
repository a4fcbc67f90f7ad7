// The keys, types and values that users know from other tools, as equivalents.json lists them.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::config {

// The error for a type that no plugin offers: one that names the equivalent, or else `fallback`. `kind` is "endpoint", "middleware", …
[[nodiscard]] std::string unknown_type_text(std::string_view kind, std::string_view name, std::string fallback);

// What a key of another tool can be called here, the likeliest first. A name can have dots between levels.
[[nodiscard]] std::vector<std::string> equivalent_names(std::string_view key);
[[nodiscard]] std::vector<std::string> equivalent_values(std::string_view value);
// Why a key of another tool is not needed here. Empty for other keys.
[[nodiscard]] std::string why_unneeded(std::string_view key);

// ` (did you mean "url"?)` for the equivalent of `key` or a similar name among those that are `known` in its place, or nothing.
[[nodiscard]] std::string key_hint(std::string_view key, std::span<const std::string> known);

// Whether the list of that name under "words" has the word.
[[nodiscard]] bool is_listed(std::string_view list, std::string_view word);
// The same for any word of a name such as `select_query` or `X-Auth-Token`.
[[nodiscard]] bool has_listed_word(std::string_view list, std::string_view name);

}  // namespace mqb::config
