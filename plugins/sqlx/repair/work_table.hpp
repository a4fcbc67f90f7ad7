// The table into which a pass is written, so that the server can compare it with the mirrored table.
#pragma once

#include "options/config.hpp"
#include "sql/connection.hpp"
#include "sql/json_fields.hpp"
#include "support/interrupter.hpp"

namespace mqb::sqlx::repair {

enum class lifetime : std::uint8_t { durable, session };

// In the schema of `target`. `owner` tells the routes apart that write to one database.
table_id work_table_id(connection& database, std::string_view owner, const table_id& target);
// Also drops the tables that its comparison has left. It need not exist.
void drop_work_table(connection& database, const table_id& work);
// Drops all work tables of `owner`.
void drop_work_tables(connection& database, std::string_view owner);
// The option `key`, else the source's key, or the target's if a step has renamed that.
std::vector<std::string> work_key(const config& options, const table_description& target, std::span<const std::string> source_key);
// A mirror's session, but with hours for each statement. `cancellation` must outlive it, and serve no other connection.
std::unique_ptr<connection> connect_for_comparison(const config& options, support::interrupter& cancellation);

// Invariant: it has only those columns of its target that the route writes, with their types and constant defaults.
// They are the ones that are compared.
// Each call needs an idle connection. Errors: those of the connection.
class work_table {
public:
    // Replaces an existing table. It starts with the columns of `key`.
    static work_table create(connection& database, const table_id& id, const table_description& target, std::span<const std::string> key,
                             lifetime life = lifetime::durable);
    // Nothing: there is no such durable table.
    static std::optional<work_table> open(connection& database, const table_id& id);

    // For a source that does not log cascades. Call it once, after create().
    void copy_cascades(connection& database, const table_description& target);
    // Whether it can take a row with these fields. It runs no SQL.
    bool fits(const table_description& target, std::span<const json_field> fields) const;
    // Adds the target's columns for the fields and `extra_column`, and follows the types that have changed.
    void fit(connection& database, const table_description& target, std::span<const json_field> fields,
             const std::optional<std::string>& extra_column = {});
    // For each row that is inserted after fit(). Throws rejected if it omits a column whose default the work table cannot repeat.
    void require_cells(const auto& row) const {
        for (const std::size_t index : computed_)
            if (!row.has(index)) refuse_omission(table_.columns[index].name);
    }

    const table_description& description() const noexcept { return table_; }
    lifetime life() const noexcept { return life_; }

private:
    work_table(table_description table, lifetime life) : table_(std::move(table)), life_(life) {}
    void create_on_server(connection& database, std::span<const std::string> constraints);
    std::string type_for(const dialect& language, const column& original) const;
    [[noreturn]] static void refuse_omission(std::string_view name);
    bool has_column(const column& original) const;
    void append_column(const column& original);

    table_description table_;
    lifetime life_;
    std::vector<std::size_t> computed_;          // the columns with such a default
    std::optional<std::string> target_version_;  // whose types it has
};

}  // namespace mqb::sqlx::repair
