// Parses the schema of each component type once.
#pragma once

#include "host/config/schema.hpp"

namespace mqb::host::upgrade {

class schema_cache {
public:
    // A missing factory and a malformed schema give a schema without properties.
    template <class Factory>
    [[nodiscard]] const config::schema& of(const std::shared_ptr<Factory>& factory) {
        std::shared_ptr<const config::schema>& known = schemas_[factory];
        if (known) return *known;
        const auto parsed = config::read_schema(factory ? factory->schema() : "{}");
        known = parsed ? *parsed : std::make_shared<const config::schema>();
        return *known;
    }

private:
    std::map<std::shared_ptr<const void>, std::shared_ptr<const config::schema>> schemas_;
};

}  // namespace mqb::host::upgrade
