// Gets the source position of each message from an input, without changing what its route sees.
#pragma once

#include "core/metadata_edit.hpp"
#include "core/route.hpp"

namespace mqb::host {

class source_positions {
public:
    // Sets `source_metadata` on the route's input, if its surface lists the `source_keys` that the option adds.
    source_positions(core::route_definition& route, const core::CustomEndpointFactory& types);

    [[nodiscard]] bool is_position(std::string_view key) const noexcept;

    struct batch_copy {
        std::vector<core::message> messages;
        core::counted_block metadata;
    };
    // Returns the messages without the entries that only tracing has asked for. The result may point into `storage`.
    [[nodiscard]] core::message_list hide(const core::message_list& messages, batch_copy& storage) const;

private:
    void add_keys(const core::endpoint_definition& input, const core::CustomEndpointFactory& types);

    std::vector<std::string> prefixes_;
    bool is_hidden_ = false;
};

}  // namespace mqb::host
