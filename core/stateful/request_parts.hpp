// Finds the parts of a message on which an endpoint's response can depend (docs/extend/plugin-surface.md#requests).
#pragma once

#include "core/route/chain/asked_endpoint.hpp"
#include "core/templates/text_template.hpp"

#include <string>
#include <vector>

namespace mqb::core {

// When in doubt, a part counts.
struct request_parts {
    bool has_payload = true;
    bool has_metadata = true;                      // except the keys `mqb.src.…`
    bool has_source_metadata = false;              // those keys
    bool has_id = false;                           // otherwise the id only identifies the request
    bool omits_record_key = false;                 // the metadata `key` is removed from the request
    std::vector<std::string> ignored_keys;         // of `has_metadata`; they only identify the request too
    std::vector<templates::text_template> tokens;  // of the endpoint's options, one in each template, escaped for JSON
};

[[nodiscard]] request_parts request_parts_of(const endpoint_definition& endpoint, const CustomEndpointFactory& endpoints,
                                             const CustomMiddlewareFactory& steps);

}  // namespace mqb::core
