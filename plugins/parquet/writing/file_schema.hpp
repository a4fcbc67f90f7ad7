// Translates between fields and the schema in a Parquet footer.
#pragma once

#include "writing/schema.hpp"

#include <parquet/schema.h>

namespace mqb::parquet_format {

std::shared_ptr<parquet::schema::GroupNode> to_file_schema(const field& schema);
// Leaves out columns of types that cannot be written.
field from_file_schema(const parquet::schema::GroupNode& root);

}  // namespace mqb::parquet_format
