// Reports a gap when a table stops being published, which the replication stream does not show.
#pragma once

#include "records.hpp"
#include "table_selection.hpp"

#include <map>

namespace mqb::sqlx {

// It watches the tables that the publication lists one by one, since only those are bound to an OID.
// A table that is dropped or renamed stays on record, because a migration may give its name to a successor that is not published.
// Threads: one. Errors: as for connection and checkpoint.
class publication_watch {
public:
    // For one connection. The references must outlive it.
    publication_watch(sdk::host_ref host, const capture_config& settings, connection& database, const table_selection& selection,
                      capture_record& record);

    void check();

private:
    // By quoted name: a hash of the publication's OID, column list and row filter, a slash, and the OID of the membership.
    using members = std::map<std::string, std::string>;
    enum class table_state { absent, unpublished, published };

    std::optional<members> read_members() const;
    table_state state_of(const std::string& table) const;
    void save() const;

    sdk::host_ref host_;
    const capture_config& settings_;
    connection& database_;
    const table_selection& selection_;
    capture_record& record_;
    members known_;
    bool is_dropped_ = false;
};

}  // namespace mqb::sqlx
