// Corrects the change events that do not show the state of their document, by querying the collection.
#pragma once

#include "client.hpp"
#include "config.hpp"

#include <deque>

namespace mqb::mongodb {

// The events are read ahead, and one `find` by `_id` covers all that are in doubt. Its answer can be newer than an event, but then a later
// event follows. These are in doubt:
// - Any update, if the output keeps a copy of the documents that match `receive_query`. A change stream can only drop the events that fail
//   a query, and the driver cannot evaluate one.
// - An update without its document, in a sharded collection. The server looks for it under the shard key from before the update.
// - A delete in a sharded collection. A move to another shard is a delete and an insert, in either order.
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
    // Starts with a new stream.
    void restart(bool is_through_mongos) noexcept {
        ahead_.clear();
        is_through_mongos_ = is_through_mongos;
    }
    bool is_needed() const noexcept { return config_.deletes_unmatched || is_through_mongos_; }

private:
    void read_ahead(mongoc_change_stream_t* stream);
    bool is_in_doubt(value event) const;
    void correct_events(const client& server);

    const config& config_;
    const document& query_;
    std::deque<read_event> ahead_;
    bool is_through_mongos_ = false;
};

}  // namespace mqb::mongodb
