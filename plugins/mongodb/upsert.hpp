// Updates or inserts one document, optionally only if the update has a higher version.
#pragma once

#include "client.hpp"

namespace mqb::mongodb {

struct upsert_result {
    document stored;
    bool is_applied = true;  // false: the stored document has the same or a higher version
};

// Errors: as of client; rejected for an update that does not set `version_field`.
upsert_result upsert(const client& server, const std::string& collection, const document& filter, value update,
                     const std::optional<std::string>& version_field);

}  // namespace mqb::mongodb
