// Prepares a mirrored table for the application's own writes.
#pragma once

#include "mirror/report.hpp"
#include "table_model.hpp"

namespace mqb::sqlx::schema {

// Sets its sequences. A note says what was done, a warning what the table lacks, and an error which sequence could not be set.
// The texts do not name the table. Errors: those of the connection.
std::vector<mirror::finding> cut_over(sdk::host_ref host, const table_model& model, const std::string& name);
// Likewise for a standalone sequence, which may have no name in the target.
mirror::finding cut_over_sequence(connection& database, const std::optional<std::string>& name, std::string_view source_next);

}  // namespace mqb::sqlx::schema
