// What the snapshot engine needs from the capture that runs it.
#pragma once

#include "events/change.hpp"
#include "mirror/marker.hpp"
#include "sql/connection.hpp"
#include "support/interrupter.hpp"

#include <set>

namespace mqb::sqlx::snapshots {

// Ends each error that says how to continue after a gap.
inline constexpr std::string_view restart_effect =
    "Either way, the missing changes are not delivered, and a new snapshot can overwrite newer rows in the output. "
    "First check that `url` names the right database";

struct listed_table {
    table_id id;                // as the stream's table definitions name it
    std::string identity = {};  // the table is read again when this changes
    bool is_streamed_since_creation = false;
    bool awaits_privilege = false;  // if it joins later, its snapshot waits instead of failing; the capture warns of it
    std::string obstacle = {};      // why its rows cannot be read, and the fix; a pass sets the table aside until this is empty
    table_id root = {};             // of a partition that is captured by itself, which can have no pass
};

struct table_query {
    events::table_definition definition;
    std::string from = {};                      // PostgreSQL: what follows FROM
    std::string filter = {};                    // a condition in SQL
    std::function<values(values)> adjust = {};  // gives a row the form that it has in the stream; valid until the next call

    // For marker::row_filter.
    std::string filter_hash() const { return filter.empty() ? "" : broker::hex_of(sdk::id_from_text(filter).data()); }
};

// A place between two transactions of the stream. All transactions before it have been passed on.
struct stream_point {
    std::uint64_t offset = 0;  // the LSN, or the offset in `file`
    std::string file = {};     // MySQL and MariaDB
    std::string gtids = {};    // MySQL: the set of the transactions before this place
    std::string text = {};     // log_position::text for the rows that enter here
    // With any hexadecimal digits appended, it sorts after the positions of earlier changes and points, and before those of later ones.
    std::string order = {};

    // A snapshot that no stream follows has the highest offset.
    bool has_stream() const noexcept { return offset != UINT64_MAX; }
};

class engine;
class read_view;

class capture {
public:
    virtual ~capture() = default;

    // A new session on the stream's server, which prints values as the stream does.
    virtual std::unique_ptr<connection> connect_for_snapshot(support::interrupter& cancellation) = 0;
    // On such a session. If `exported` names a snapshot, that view is open and reached.
    virtual std::unique_ptr<read_view> make_view(std::unique_ptr<connection> session, const std::string& exported) = 0;
    // Without exact views: keeps writers away from the tables until `session` ends. Returns why that failed, or an empty text.
    virtual std::string exclude_writers(connection& /*session*/, const std::set<std::string>& /*tables*/) { return {}; }
    // The captured tables, in any order.
    virtual std::vector<listed_table> list_tables() = 0;
    // Whether the same tables were captured at the time of the exported snapshot that `database` has imported.
    virtual bool shows_listed_tables(connection& /*database*/) { return true; }
    // Must query only `database`, which has locked the table if its rows will be read. Nothing if the table is no longer captured.
    virtual std::optional<table_query> describe_table(connection& database, const table_id& table) = 0;
    // A view has locked the table for a pass. If it has lost a partition, a pass with that cause must replace this one.
    virtual void check_partitions(const table_id& /*table*/, engine& /*snapshots*/) {}
    // For the table's markers. It runs outside a transaction, on a session of the capture's own, and must not wait for a lock.
    virtual mirror::table_identity identify(const table_id& table) = 0;
    // From the statistics of the catalog; 0 if there are none. It must not wait for a lock.
    virtual std::uint64_t estimate_rows(connection& /*database*/, const table_id& /*table*/) { return 0; }
    // The progress record. An empty text stands for none. It is durable when save_progress() returns.
    virtual std::string load_progress() = 0;
    virtual void save_progress(const std::string& text) = 0;
};

}  // namespace mqb::sqlx::snapshots
