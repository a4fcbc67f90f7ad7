// Recognises a replica set that was restored from a backup, which accepts the resume token of an idle change stream without an error.
//
// A mark is the timestamp of an oplog entry that a majority has stored. Such an entry survives every election, and retention removes it
// only together with all older ones. If it is missing while older ones exist, history was rewritten. 0 is no mark.
#pragma once

#include "client.hpp"

namespace mqb::mongodb {

// A router of a sharded cluster has no mark.
std::int64_t current_oplog_mark(const client& server);

// Throws server_error if the user may not read the oplog.
bool has_lost_oplog_mark(const client& server, std::int64_t mark);

}  // namespace mqb::mongodb
