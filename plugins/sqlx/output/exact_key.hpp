// Finds the key columns whose collation would merge rows, such as those with the keys "a" and "A".
#pragma once

#include "outgoing.hpp"
#include "schema/source_table.hpp"
#include "table_statements.hpp"

namespace mqb::sqlx {

// Keys must be identical, unless a captured table declares the same collation, under which they are one key there too.
// Errors: rejected. Threads: one.
class exact_key_finder {
public:
    explicit exact_key_finder(const dialect& language) : language_(language) {}

    // Sets `exact_key` of the table.
    void apply_to(target_table& table) const { table.exact_key = columns_of(table); }

    // Reads the collations of the message's source. Returns whether `table` needs another call of apply_to().
    bool is_outdated(const target_table& table, const outgoing& item) {
        if (item.change.server != changes::origin::mysql) return false;
        if (std::ranges::none_of(table.key, [&](std::size_t index) { return can_merge(table.columns[index]); })) return false;
        const std::string_view definition = item.metadata("cdc.columns");
        if (definition.empty() || definition == definition_) return false;
        source_ = schema::source_table::parse(definition);
        definition_ = definition;
        return columns_of(table) != table.exact_key;
    }

private:
    // The labels of an ENUM are distinct under its collation.
    bool can_merge(const column& target) const {
        if (target.collation.empty() || target.declared_type.starts_with("enum(") || target.declared_type.starts_with("set(")) return false;
        return language_.compare_collations(target.collation, {}).has_value();
    }

    std::vector<std::size_t> columns_of(const target_table& table) const {
        std::vector<std::size_t> indexes;
        for (const std::size_t index : table.key) {
            const column& target = table.columns[index];
            const source_column* const source = source_.find(target.name);
            if (can_merge(target) && (source == nullptr || source->collation != target.collation)) indexes.push_back(index);
        }
        return indexes;
    }

    const dialect& language_;
    std::string definition_;
    schema::source_table source_;
};

}  // namespace mqb::sqlx
