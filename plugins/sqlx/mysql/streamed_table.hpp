// Gives the rows of a table map the definition and the values that a snapshot of the table has.
#pragma once

#include "binlog/rows.hpp"
#include "catalog.hpp"
#include "character_sets.hpp"

namespace mqb::sqlx::mysql {

// The log decides which columns a row has and how they are stored. The catalog, which may be newer, adds what the log lacks where it
// agrees with the log: defaults, foreign keys, and types such as BOOLEAN and MariaDB's JSON and UUID.
class streamed_table {
public:
    // `sets` must outlive it.
    streamed_table(binlog::table_map logged, const events::table_definition& current, character_sets& sets);

    const binlog::table_map& map() const noexcept { return map_; }
    const events::table_definition& definition() const noexcept { return definition_; }
    // Converts the cells in place.
    values convert(binlog::row_image& row) const;

private:
    enum class form : std::uint8_t { plain, text, json, boolean, uuid, address, rounded };
    struct conversion {
        character_set* characters = nullptr;
        int decimals = 0;
        form target = form::plain;
    };

    void add_column(binlog::logged_column& logged, const events::table_definition& current, const collation& order);
    static conversion conversion_for(const binlog::logged_column& logged, const std::string& declared_type, character_set& characters);
    static value convert_cell(value cell, const conversion& rule, std::string& buffer);

    binlog::table_map map_;
    events::table_definition definition_;
    std::vector<conversion> conversions_;  // for each column of the definition
};

// Reprints the numbers of a snapshot row, which depend on display attributes, as the stream has them.
class snapshot_numbers {
public:
    explicit snapshot_numbers(const events::table_definition& table);
    // The result is valid until the next call.
    values operator()(values row);

private:
    template <class Real>
    void reprint(std::size_t index);

    std::vector<std::size_t> floats_, doubles_, tiny_integers_;
    binlog::row_image row_;
};

}  // namespace mqb::sqlx::mysql
