// What the input of a comparison knows about each table.
#pragma once

#include "mirror/marker.hpp"
#include "mirror/report.hpp"
#include "snapshot/capture.hpp"
#include "snapshot/progress.hpp"

#include <map>

namespace mqb::sqlx::comparing {

// What may have changed rows in one round without a change in the log.
struct disturbances {
    std::string migration;  // or an unfinished copy
    std::string updated_parent;
    std::string deleted_parent;
};

struct compared_table {
    table_id id;
    std::vector<snapshots::listed_table> parts;  // the table itself, or its partitions
    events::table_definition definition;         // of the first part
    std::vector<mirror::key_span> spans;         // to which its passes are limited
    mirror::table_report answer;                 // the output's latest
    disturbances unlogged;
    unsigned passes = 0;                // since the last migration
    unsigned max_cascaded_deletes = 1;  // how often deletes of parents can change one row
    std::uint64_t rows_read = 0;
    std::uint64_t rows_expected = 0;
    bool follows_migration = false;  // the output must forget the previous round
    bool is_finished = false;

    // Whether the route has yet to copy or repair it.
    bool awaits_rows(const snapshots::progress_record& copies) const;
    // Why the rows that have differed in every pass may still be in flight. Empty if they are not.
    std::string doubt() const;
};

// By table_id::text().
using table_map = std::map<std::string, compared_table>;

// All captured tables if there are no names. Throws bad_config for an unknown or ambiguous name.
table_map select_tables(std::vector<snapshots::listed_table> listed, std::span<const std::string> names);

}  // namespace mqb::sqlx::comparing
