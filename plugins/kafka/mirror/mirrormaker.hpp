// Reads the positions that MirrorMaker 2 has stored in the target cluster.
#pragma once

#include "../config.hpp"

namespace mqb::kafka::mirror {

// The next offset to copy, by source topic and partition.
using start_offsets = std::map<std::pair<std::string, std::int32_t>, std::int64_t>;

// Blocks. Throws bad_config if there is none for the alias, because starting over would duplicate every record.
start_offsets read_mirrormaker_offsets(sdk::host_ref host, const config& target, const settings& options);

}  // namespace mqb::kafka::mirror
