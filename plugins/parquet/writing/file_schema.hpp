// Translates between fields and the schema in a Parquet footer.
#pragma once

#include "writing/schema.hpp"

#include <parquet/schema.h>

namespace mqb::parquet_format {

// The only column of a file that has neither rows nor a schema.
inline constexpr const char* placeholder_column = "_empty";

std::shared_ptr<parquet::schema::GroupNode> to_file_schema(const field& schema);
// Columns of types that cannot be written are left to inference, and their paths are added to `unsupported`.
field from_file_schema(const parquet::schema::GroupNode& root, std::vector<std::string>& unsupported);

}  // namespace mqb::parquet_format
