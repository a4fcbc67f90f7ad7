// Translates fields into the schema in a Parquet footer.
#pragma once

#include "writing/schema.hpp"

#include <parquet/schema.h>

namespace mqb::parquet_format {

// The only column of a file that has neither rows nor a schema.
inline constexpr const char* placeholder_column = "_empty";

std::shared_ptr<parquet::schema::GroupNode> to_file_schema(const field& schema);

}  // namespace mqb::parquet_format
