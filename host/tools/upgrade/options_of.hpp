// The options of a component whose type may be missing.
#pragma once

#include "host/config/schema.hpp"

namespace mqb::host::upgrade {

// A missing factory and a malformed schema give a schema without properties.
template <class Factory>
[[nodiscard]] const config::schema& options_of(const std::shared_ptr<Factory>& factory) {
    const auto options = config::read_schema(factory ? factory->schema() : "{}");
    return options ? **options : **config::read_schema("{}");
}

}  // namespace mqb::host::upgrade
