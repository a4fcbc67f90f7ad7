// Which properties the classes of connectors, converters and transforms define. Connect ignores all others.
#pragma once

#include "../properties.hpp"

namespace mqb::connect_import {

/// Decides on a property that no translator has used. It is refused if one of the classes defines it, unless it has its default.
/// A connector's class has its package, and any other class has none. The classes see the key without the prefix.
void settle_property(properties& config, const std::string& key, const std::vector<std::string>& classes, std::string_view prefix = {});

}  // namespace mqb::connect_import
