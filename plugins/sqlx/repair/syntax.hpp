// The SQL of comparisons and repairs that differs between the databases.
#pragma once

#include "work_table.hpp"

namespace mqb::sqlx::repair {

struct syntax_text {
    std::string_view digest_type = {};
    std::string_view ordered_join = " JOIN ";  // reads its left side once, unless the server has hash joins
    std::string_view drop_temporary = "DROP TABLE IF EXISTS ";
    std::string_view unlogged = {};       // before TABLE, for one that need not survive a crash
    std::string_view analyze = {};        // empty: the planner needs no statistics
    std::string_view full_identity = {};  // after ALTER TABLE: lets a published table without a key take deletes
    std::string_view tables_query = "SELECT table_schema s, table_name t FROM information_schema.tables";
};

// Each dialect has one immutable object. `row` is the alias of a table.
class syntax {
public:
    static const syntax& of(const dialect& language);

    const dialect& language;
    const syntax_text text;

    // "ROW.COLUMN, …", or only the names for an empty alias.
    std::string list(std::string_view row, columns selected) const;
    // That `t` and `w` have the same key, as its index compares it.
    std::string same_key(columns key) const;

    // That `t` and `w` are not identical in these columns, whatever their collations and operators say. It is never NULL.
    virtual std::string differ(columns compared) const = 0;
    // A value that is equal only for rows that are identical in these columns.
    virtual std::string digest(std::string_view row, columns compared) const = 0;
    virtual std::string concatenation(std::span<const std::string> parts) const { return joined(parts, " || "); }

    // These continue with WHERE. They change `t`, and the update takes its values from `w`.
    virtual std::string deletion(std::string_view table) const { return sdk::join("DELETE FROM ", table, " AS t"); }
    virtual std::string update(std::string_view table, std::string_view work, columns assigned) const;

    // A type that stores values as the column does, without its constraints. `key_size` is 0 outside a key.
    virtual std::string type_like(const column& original, std::size_t key_size) const = 0;
    // After ALTER TABLE. Empty if types cannot change.
    virtual std::string type_change(std::string_view /*quoted_name*/, std::string_view /*new_type*/) const { return {}; }
    // For each column of each foreign key to the table: the child's schema and name, the key's name, the column and the parent's column.
    virtual statement children_query(const table_description& parent) const = 0;
    virtual void prepare_session(connection& database, int lock_timeout_ms) const = 0;

protected:
    syntax(const dialect& own_language, const syntax_text& own_text) : language(own_language), text(own_text) {}
    ~syntax() = default;

    std::string cell(std::string_view row, const column& selected) const;
};

// Plans the statement anew, and attributes an unknown error to the rows instead of the connection.
text_rows run_once(connection& database, std::string_view sql);
void analyze_table(connection& database, std::string_view table);

// The tables that accompany a work table have its name and one of these suffixes.
inline constexpr std::string_view suspects_suffix = "_suspects";
inline constexpr std::string_view displaced_suffix = "_displaced";
std::string companion_name(const dialect& language, table_id work, std::string_view suffix);
// Replaces the table by one with `definitions` and nullable columns like `copied`.
void create_companion(connection& database, std::string_view table, lifetime life, std::vector<std::string> definitions, columns copied);
void drop_own_table(connection& database, std::string_view table, lifetime life);

}  // namespace mqb::sqlx::repair
