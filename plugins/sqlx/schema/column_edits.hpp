// Repeats a source's ADD, RENAME and DROP COLUMN in its mirror, with one statement each.
#pragma once

#include "mirror/marker.hpp"
#include "table_migration.hpp"
#include "table_model.hpp"

namespace mqb::sqlx::schema {

// Returns why the existing rows need a pass, or an empty text. A repeated call changes nothing. Errors: those of table_editor.
std::string apply_column_edits(sdk::host_ref host, const table_model& model, table_migration& migration,
                               std::span<const mirror::column_edit> edits);

}  // namespace mqb::sqlx::schema
