// Recognises credentials by the names of headers and query parameters, and hides their values.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace mqb::net {

inline constexpr std::string_view masked_value = "***";

// Letter case does not matter, and `_` counts as `-`. Names of cursors, such as `page_token`, do not match.
bool is_credential_name(std::string_view name) noexcept;

// Letter case does not matter, and a pattern that ends in `*` is a prefix.
bool is_listed(std::string_view name, std::span<const std::string> patterns) noexcept;

// Replaces the value of each credential with `masked_value`, unless `kept` lists its name. Every other byte stays.
std::string masked_query(std::string_view query, std::span<const std::string> kept = {});
std::string without_masked_parameters(std::string_view query);

}  // namespace mqb::net
