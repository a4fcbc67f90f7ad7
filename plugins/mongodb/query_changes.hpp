// Turns the updates of documents that do not match `receive_query` into deletes, for an output that keeps a copy.
#pragma once

#include "client.hpp"
#include "config.hpp"

#include <deque>

namespace mqb::mongodb {

// A change stream can only drop the events that fail a query, and the driver cannot evaluate one. So the events are read ahead, and one
// `find` asks which of the updated documents match. Its answer can be newer than an event, but then a later event follows.
// Threads: one.
class query_changes {
public:
    struct read_event {
        document event;  // empty if the stream has nothing more for now
        document token;  // where the stream continues behind it; may be empty
    };

    query_changes(const config& settings, const document& query) : config_(settings), query_(query) {}

    // The events that the stream must deliver besides the matching ones. An `_id` never changes, so conditions on it still apply.
    document further_events() const;
    read_event next(mongoc_change_stream_t* stream, const client& server);
    void clear() noexcept { ahead_.clear(); }

private:
    void read_ahead(mongoc_change_stream_t* stream);
    void judge_updates(const client& server);

    const config& config_;
    const document& query_;
    std::deque<read_event> ahead_;
};

}  // namespace mqb::mongodb
