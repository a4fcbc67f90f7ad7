// Finds what would stop the mirror of one table, without changing anything.
#pragma once

#include "mirror/report.hpp"
#include "table_model.hpp"

namespace mqb::sqlx::schema {

// An error is certain to stop the table's rows, and a warning depends on their values. The texts do not name the table.
std::vector<mirror::finding> check_target(const table_model& model, const std::string& name);

// For tables that refer to each other by keys that the mirror cannot suspend.
std::optional<mirror::finding> check_key_cycles(connection& database);

}  // namespace mqb::sqlx::schema
