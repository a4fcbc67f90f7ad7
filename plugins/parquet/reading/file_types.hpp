// Translates the schema in a Parquet footer into the types of its rows.
#pragma once

#include "types/type.hpp"

#include <set>

namespace parquet {
class SchemaDescriptor;
namespace arrow {
struct SchemaField;
}
}  // namespace parquet

namespace mqb::parquet_format::reading {

// Resolves the older encodings of lists and maps. Arrow has limited the depth to 100. Throws sdk::rejected.
std::vector<parquet::arrow::SchemaField> resolved_fields(const parquet::SchemaDescriptor& schema);

struct file_types {
    types::field root;
    std::vector<std::string> approximated;  // the paths of columns whose types are not kept
};

// A column that no type describes exactly is `unknown`.
file_types exact_types_of(const parquet::SchemaDescriptor& schema);
// Every column has a type. No unit has both the range and the precision of INT96, so such a column has microseconds unless its path is
// in `nanosecond_columns`.
file_types nearest_types_of(const parquet::SchemaDescriptor& schema, const std::set<std::string>& nanosecond_columns);

}  // namespace mqb::parquet_format::reading
