// Hides the credentials that arrive in the metadata of a message, wherever it is shown.
#pragma once

#include <string>
#include <string_view>

namespace mqb::core {

// "***" if the key names a credential. Otherwise the value, with the credentials of its query masked.
[[nodiscard]] std::string masked_value(std::string_view key, std::string_view value);
// A copy of a metadata block with masked values.
[[nodiscard]] std::string masked_metadata(std::string_view block);

}  // namespace mqb::core
