// Metadata blocks and message ids as the texts that a runtime shows.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace mqb::bindings {

// In the order of the block. Numbers, booleans and times are in their text form.
[[nodiscard]] std::vector<std::pair<std::string, std::string>> metadata_entries(std::string_view block);
// A key without a value is removed. Other entries keep their types. Throws std::invalid_argument if the result is not valid metadata.
[[nodiscard]] std::string edit_metadata(std::string_view block,
                                        const std::vector<std::pair<std::string, std::optional<std::string>>>& changes);
// The 16 bytes of a UUID or a number, or a hash of any other text.
[[nodiscard]] std::string id_bytes(std::string_view text);

}  // namespace mqb::bindings
