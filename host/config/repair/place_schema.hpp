// Tells which options are known at a place in a document that may be invalid.
#pragma once

#include "host/config/known_types.hpp"
#include "host/config/repair/tree_paths.hpp"
#include "host/config/schema.hpp"

namespace mqb::config::repair {

// The schema of the value at the end of the trail. Null for a value that no component or route describes.
[[nodiscard]] const schema* schema_at(std::span<const member_place> way, const known_types& types);

// The options that a value in place of the whole map may have meant, the likeliest first. `key` is the key of that map.
[[nodiscard]] std::vector<std::string> main_options(const schema& options, std::string_view key);

}  // namespace mqb::config::repair
