// Gives the fields of a row the types of its message, and decodes their values.
#pragma once

#include "sql/dialect.hpp"
#include "sql/json_fields.hpp"
#include "types/schema_cache.hpp"

#include <mqb/sdk/metadata.hpp>

namespace mqb::sqlx::schema {

// The end of an error about a value for this column.
std::string column_note(const column& target);

// Shared by the tables of an output. Threads: one. Errors: rejected.
class message_types {
public:
    // Null if the message has none. The same pointer means the same types.
    std::shared_ptr<const types::field> read(sdk::metadata_view metadata);
    // Follows the column_note() of this column. Empty without a column, or if the message states no type for its field.
    std::string field_note(std::string_view column_name, sdk::metadata_view metadata);

private:
    types::schema_cache<types::field> roots_;
};

// Threads: one. Errors: rejected.
class typed_fields {
public:
    explicit typed_fields(const dialect& language) : language_(language) {}

    // Both pointers can be null. The result is valid until the next call, and while `fields` and `root` are.
    std::span<const json_field> apply(std::span<const json_field> fields, const types::field* root, const table_description* table);
    // The same for the message's own row. Only its nulls can be JSON values by their types, unlike those of an old row.
    std::span<const json_field> apply_to_payload(std::span<const json_field> fields, const types::field* root,
                                                 const table_description* table);

private:
    void make_plain(json_field& field, const table_description* table);
    bool keeps_encoding(const json_field& field, const table_description* table) const;
    void decode(json_field& field);

    const dialect& language_;
    std::vector<json_field> fields_;
    std::deque<std::string> texts_;  // of the decoded fields
    json::document document_{json_levels(1)};
};

}  // namespace mqb::sqlx::schema
