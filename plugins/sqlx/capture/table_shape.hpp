// What the catalog says about a table's stored rows, and what a difference means for the rows that were delivered.
#pragma once

#include "catalog.hpp"

#include <map>

namespace mqb::sqlx {

// Checkpoints store these entries:
//   table            the OID
//   column NUMBER    the xmin of its catalog row, its type's OID, whether it is in the key, whether old rows have its default, its name
//   dropped NAME     a former column; without a name, one that came and went between two checks
//   unused NUMBER    the number of a former column
//   file OID         the file of the table or a partition, which a rewrite replaces
//   attached OID     a partition that has been a table of its own
//   label OID        the text of an enum value
using table_shape = std::map<std::string, std::string>;

// By OID. Takes no table locks. Errors: as for connection.
std::map<std::uint32_t, table_shape> read_shapes(connection& database, std::span<const published_table> tables);

struct schema_change {
    enum class effect {
        unknown,       // the table has a new file, which is harmless unless it was unlogged for a while
        leftover,      // a copy keeps something that the source has removed
        stale_values,  // a snapshot corrects the copy
        stale_keys,    // the copy has rows that a snapshot would not replace
    };
    effect result;
    std::string description;
};

// Also adds the former columns to `after`.
std::vector<schema_change> compare_shapes(const table_shape& before, table_shape& after);

}  // namespace mqb::sqlx
