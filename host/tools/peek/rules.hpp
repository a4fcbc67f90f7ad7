// Applies the `peek` rules of an input's surface (docs/extend/plugin-surface.md) to its planned options.
#pragma once

#include "core/route.hpp"
#include "host/config/known_types.hpp"

namespace mqb::host {

// What the rules read as `peek`.
struct peek_request {
    bool follows = false;
    std::uint64_t max_held = 0;
};

struct peek_method {
    std::vector<std::string> effects;  // the user must accept them
    bool settles = false;              // settling concerns only this reader; otherwise the messages are held, and then returned
    bool is_live = false;              // the source has no stored messages, and so no end
};

// Rewrites `input`. Fails with the reason if it cannot be peeked, or if a rule cannot be applied.
[[nodiscard]] core::result<peek_method> apply_peek_rules(core::endpoint_definition& input, const config::known_types& types,
                                                         const peek_request& request);

}  // namespace mqb::host
