// Applies the messages of one connection to the tables of a mirror.
#pragma once

#include "mirrored_table.hpp"

namespace mqb::clickhouse::mirroring {

// Errors: bad_config stops the route. After any error, it must be created again.
class writer {
public:
    writer(server& database, state_table& state, mirror::follower& follower, incoming& item, bool is_ordered);

    // False if the message has no effect.
    bool take(sdk::message_view message);
    bool is_full() const noexcept { return is_full_; }
    // Stores all that it has taken.
    void commit();

private:
    using table_key = std::array<std::string, 3>;  // the target, and the source's schema and table
    struct entry {
        table_progress progress;
        std::optional<mirrored_table> table;  // from its first message
    };

    bool dispatch(sdk::message_view message);
    bool is_ignored();
    mirrored_table& current_table();
    bool note_cascades(mirrored_table& table);
    void doubt_late_children(const stream_position& position);
    void advance(mirrored_table& table, stream_position position);
    bool apply(mirrored_table& table);
    void doubt_children(const table_progress& parent, const std::function<bool(const cascade&)>& is_triggered);
    bool triggers(const cascade& link) const;

    const mirror_context context_;
    const config& settings_;
    std::map<table_key, entry> tables_;
    std::map<std::string, std::set<const table_progress*>> children_;  // by the name of a table that they refer to, or once did
    std::set<mirrored_table*> changed_;
    std::size_t bytes_ = 0;
    bool is_full_ = false, expects_tombstones_ = false;
};

}  // namespace mqb::clickhouse::mirroring
