// Moves a consumer group back because an output has lost commits. Errors: as for connection.
#pragma once

#include "connection.hpp"

namespace mqb::redis_streams {

// Throws rejected if the stream may have been trimmed beyond `after`, or an entry in (after, last] was deleted.
void require_entries(sdk::host_ref host, connection& server, std::string_view stream, entry_id after, entry_id last);

// The group delivers the entries after `after` again, in order. It never moves forward.
void rewind_group(connection& server, std::string_view stream, std::string_view group, entry_id after);

}  // namespace mqb::redis_streams
