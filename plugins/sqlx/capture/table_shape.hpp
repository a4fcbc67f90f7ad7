// What the catalog says about a table's stored rows, and what a difference means for the rows that were delivered.
#pragma once

#include "catalog.hpp"
#include "mirror/marker.hpp"

#include <map>

namespace mqb::sqlx {

// Checkpoints store these entries:
//   table            the OID
//   column NUMBER    the xmin of its catalog row, its type's OID, whether it is in the key, whether old rows have its default, its name
//   dropped NAME     a former column; without a name, one that came and went between two checks
//   unused NUMBER    the number of a former column
//   file OID         the file of the table or a partition, which a rewrite replaces
//   attached OID     a partition that has been a table of its own, and the transaction that attached it
//   loaded OID       likewise, but only within the transaction that created it
//   key              the numbers of the columns that identify a row
//   unsent NUMBER    a column that the publication leaves out
//   label OID        the text of an enum value
using table_shape = std::map<std::string, std::string>;

// By OID. Takes no table locks. Errors: as for connection.
std::map<std::uint32_t, table_shape> read_shapes(connection& database, std::span<const published_table> tables,
                                                 const std::string& publication);
// 0 for an empty shape.
std::uint32_t oid_of(const table_shape& shape);
// Whether a partition may have had rows before it became one. It waits briefly for a table lock.
bool has_attached_rows(connection& database, const table_shape& before, const table_shape& after);

struct numbered_column {
    std::uint64_t number = 0;
    std::string name;
    bool operator==(const numbered_column&) const = default;
};
// The columns that changes have, in their order.
using column_layout = std::vector<numbered_column>;

// Without the columns that are unsent in `present`.
column_layout layout_of(const table_shape& shape, const table_shape& present);
const numbered_column* find_name(const column_layout& layout, std::string_view name);

struct schema_change {
    enum class effect {
        none,          // without `repair`
        unknown,       // the table has a new file, which is harmless unless it was unlogged for a while
        leftover,      // a copy keeps something that the source has removed
        stale_values,  // a snapshot corrects the copy
        stale_keys,    // the copy has rows that a snapshot would not replace
    };
    effect result;
    std::string description;
    std::optional<mirror::pass_cause> cause = mirror::pass_cause::changed_rows;  // nothing if an edit of the mirror's column is enough
};

// Also adds the former columns to `after`.
std::vector<schema_change> compare_shapes(const table_shape& before, table_shape& after);

}  // namespace mqb::sqlx
