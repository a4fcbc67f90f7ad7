// The differences between two texts, as `patch -p0` reads them.
#pragma once

#include <string>
#include <string_view>

namespace mqb::host::upgrade {

// Neither text is empty.
[[nodiscard]] std::string unified_diff(const std::string& name, std::string_view before, std::string_view after);

}  // namespace mqb::host::upgrade
