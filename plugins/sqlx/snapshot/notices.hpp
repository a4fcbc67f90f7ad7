// The markers that need no read view, from their announcement until they are settled.
#pragma once

#include "schedule.hpp"

namespace mqb::sqlx::snapshots {

// Invariant: the record lists each notice that is not settled, in order, so a restart can repeat one but not lose it.
// Threads: one. Errors: as for the capture.
class notices {
public:
    using sender = std::function<void(const events::table_definition&, mirror::marker)>;

    // The references must outlive it.
    notices(schedule& tables, capture& source, const backlog& messages) : schedule_(tables), source_(source), backlog_(messages) {}

    // The schedule's next save includes it. If `table` has no columns, the catalog gives them.
    void add(events::table_definition table, const mirror::marker& content);
    bool has_unsent() const noexcept { return ends_.size() < schedule_.notes().notices.size(); }
    void send(const sender& push);
    // The messages before this number are settled.
    void settle(std::uint64_t end);

private:
    table_query describe(connection& database, const table_id& table) const;

    schedule& schedule_;
    capture& source_;
    const backlog& backlog_;
    std::deque<std::uint64_t> ends_;                               // for each sent notice, the number of the next message
    std::map<std::size_t, events::table_definition> definitions_;  // by the place among the unsent notices
};

// Whether the server refuses to show a table, so that reconnecting would not help.
inline bool is_refusal(const sdk::failure& error) noexcept {
    return error.answer == sdk::status::bad_config || error.answer == sdk::status::rejected;
}

}  // namespace mqb::sqlx::snapshots
