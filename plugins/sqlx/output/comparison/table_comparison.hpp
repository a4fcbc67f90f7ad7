// Compares one mirrored table with the digests and rows of its source.
#pragma once

#include "mirror/comparison.hpp"
#include "options/config.hpp"
#include "output/mirror_records.hpp"
#include "output/outgoing.hpp"
#include "schema/typed_fields.hpp"

namespace mqb::sqlx {

// What the tables of a comparison share. It must outlive them.
struct comparison_context {
    sdk::host_ref host;
    const config& options;
    connection& database;
    changes::reader& reader;
    schema::message_types& types;
    mirror_records& records;
    const mirror::verdict_writer& verdicts;
    std::vector<std::string> used_tables = {};  // temporary ones, quoted, that the owner can drop
};

// `name` is the result of the template of `table` for the marker `item`.
std::unique_ptr<mirror::compared_table> compare_table(comparison_context& context, const std::string& name, const outgoing& item,
                                                      const mirror::marker& content);

}  // namespace mqb::sqlx
