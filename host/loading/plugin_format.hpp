// Checks and uses the format table of a plugin, as far as the host needs it to validate options.
#pragma once

#include "host/loading/library.hpp"

#include <mqb/format.h>

namespace mqb::loading {

struct plugin_format {
    std::shared_ptr<const library> from;
    mqb_format table{};
    offer what;

    // Creates and frees an instance. Only bad_config is a fault of the options.
    [[nodiscard]] core::result<void> check(const std::string& options, const std::string& compression, std::uint32_t side) const;
};

// Null if the library has no format. A failure names the file.
[[nodiscard]] core::result<std::shared_ptr<plugin_format>> format_in(const std::shared_ptr<const library>& plugin);

}  // namespace mqb::loading
