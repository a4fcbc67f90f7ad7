// The changes of a table that the stream has passed on and that a read view does not show.
#pragma once

#include "events/change.hpp"

#include <map>

namespace mqb::sqlx::snapshots {

// Brings the view's rows up to the place of the stream. Threads: one.
class overlay {
public:
    // False if the change cannot be taken into account, so that the view is useless.
    bool add(const events::table_definition& table, const events::change& change);
    // Whether the changes have the columns and the key of `table`.
    bool fits(const events::table_definition& table) const;
    // The row as it is at the place of the stream, valid until the next call. Nothing if the stream has replaced or deleted it.
    std::optional<values> apply(values row);
    // For a table without a key: the rows that the view lacks.
    std::vector<std::vector<value>> added_rows() const;

private:
    struct changed_row {
        std::map<std::size_t, owned_value> cells;  // by column
        std::int64_t copies = 0;                   // without a key: inserted minus deleted
        bool is_superseded = false;
    };

    std::string identity_of(values row) const;
    changed_row& entry_for(values row);
    void keep_cells(changed_row& entry, const events::change& change);

    std::optional<events::table_definition> table_;
    std::map<std::string, changed_row> rows_;
    std::vector<value> merged_;
    std::size_t bytes_ = 0;
};

}  // namespace mqb::sqlx::snapshots
