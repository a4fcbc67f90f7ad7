// Keeps the marks of a route's outputs in the stream, for hosts that lack the state directory.
#pragma once

#include "connection.hpp"

#include <mqb/sdk/carried_marks.hpp>

namespace mqb::redis_streams {

// They are the name of a member of the stamper's marker group, which needs no other key and is replicated and deleted with the stream.
// Replicas that write at once leave a member each, and the next write merges them.
// Threads: one. Errors: as for connection, but a command that the server refuses is ignored.
class stream_marks {
public:
    stream_marks(std::string_view stream, std::string_view group) : stream_(stream), prefix_(sdk::join(group.size(), ':', group, ' ')) {}

    // Stores `changed`. The first call returns the stored marks.
    std::vector<sdk::commit_mark> exchange(connection& server, std::span<const sdk::commit_mark> changed);

private:
    [[nodiscard]] std::vector<std::string> load(connection& server) const;
    bool change_member(connection& server, std::string_view action, const std::string& text) const;

    std::string stream_;
    std::string prefix_;  // of the members that belong to this input's group
    bool is_loaded_ = false;
};

}  // namespace mqb::redis_streams
