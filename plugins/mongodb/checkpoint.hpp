// The position of a capture as a checkpoint: in a collection of this or another deployment, in a file, or in a store of the host.
#pragma once

#include "client.hpp"
#include "support/checkpoint.hpp"

namespace mqb::mongodb {

// Extended JSON, or "bson:" and base64 for a position whose _id would not survive that.
std::string encode_position(const document& position);
// Throws rejected.
document decode_position(std::string_view text);

// Throws bad_config.
void check_checkpoint_store(const config& settings);
// Requires `group`. `source` must outlive the result. Errors: as of client.
support::checkpoint open_checkpoint(sdk::host_ref host, const support::checkpoint_context& context, const config& settings,
                                    const client& source);
// Throws bad_config if the position is kept in a collection that the user may not write.
void require_writable_checkpoint(sdk::host_ref host, const config& settings, const client& source);

}  // namespace mqb::mongodb
