// What a source's definition and the output's options ask of a table, and how an existing table differs from that.
#pragma once

#include "options/config.hpp"
#include "source_table.hpp"
#include "table_editor.hpp"

namespace mqb::sqlx::schema {

bool have_same_names(std::span<const std::string> first, std::span<const std::string> second);
// Whether it is one of the types that MariaDB has and MySQL lacks.
bool is_mariadb_only(const sql_type& declared);
// For a new column. With `repair`, such a type stays if the server has it.
sql_type type_in_target(const config& settings, connection& database, const source_column& source);
// How a new column of this type would be described, as far as conversions depend on it.
column description_of(const new_column& added);

// It only reads from the connection. Errors: those of the connection, and rejected for a malformed definition.
class table_model {
public:
    // `definition` is `cdc.columns`, or empty. `options` and `target` must outlive it.
    table_model(const config& options, connection& target, std::string_view definition, bool has_steps);

    // Whether the option `fields` selects it.
    bool is_written(std::string_view field) const;
    std::string column_name(std::string_view field) const;
    // Null also if the column belongs to a field that differs in case.
    const column* column_of(const table_description& table, std::string_view field) const;
    // The source must have the field.
    new_column column_for(const std::string& field) const;
    bool may_add(const table_description& table, std::string_view field) const;
    // Null if the source has no such column.
    const column_facts* facts_of(const column& target) const;
    // Whether its NOT NULL refuses rows that the source can have.
    bool refuses_null(const table_description& table, const column& target) const;
    // Whether the types differ in more than size. A type that no mirror of this source would create is taken for the operator's choice.
    bool has_other_kind(const column& target, const std::string& field) const;
    bool uses_source_key() const;
    // Unless `is_exact`, a key with further columns serves too, and any key serves a source without one.
    bool has_other_key(const table_description& table, bool is_exact) const;

    const config& settings;
    const write_policy policy;
    connection& database;
    const source_table source;
    const bool predicts_rows;  // otherwise the rows can have other fields and types than `source`
};

}  // namespace mqb::sqlx::schema
