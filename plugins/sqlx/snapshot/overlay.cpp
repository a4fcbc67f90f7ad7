#include "overlay.hpp"

#include <algorithm>

namespace mqb::sqlx::snapshots {

namespace {

constexpr std::size_t max_overlay_bytes = 16 << 20, map_node_bytes = 128;

}  // namespace

std::string overlay::identity_of(values row) const {
    const std::vector<std::size_t>& key = table_.value().key;
    std::string identity;
    for (std::size_t i = 0; i < (key.empty() ? row.size() : key.size()); ++i) {
        const value cell = row[key.empty() ? i : key[i]];
        identity.append(std::to_string(cell.data.size())).append(cell.is_null() ? "-" : ":").append(cell.data);
    }
    return identity;
}

overlay::changed_row& overlay::entry_for(values row) {
    const auto [entry, is_new] = rows_.try_emplace(identity_of(row));
    if (is_new) bytes_ += entry->first.size() + map_node_bytes;
    return entry->second;
}

void overlay::keep_cells(changed_row& entry, const events::change& change) {
    for (std::size_t i = 0; i < change.after.size(); ++i) {
        if (std::ranges::find(change.unchanged, i) != change.unchanged.end()) continue;
        entry.cells.insert_or_assign(i, owned_value(change.after[i]));
        bytes_ += change.after[i].data.size() + map_node_bytes;
    }
}

bool overlay::add(const events::table_definition& table, const events::change& change) {
    if (change.what == events::operation::truncate || !fits(table)) return false;
    if (!table_) table_ = table;
    if (!change.unchanged.empty()) {
        if (table.key.empty() || change.what != events::operation::update || events::changes_key(table, change)) return false;
        keep_cells(entry_for(change.after), change);
    } else if (!table.key.empty()) {
        for (const values row : {change.before, change.after})
            if (!row.empty()) entry_for(row).is_superseded = true;
    } else {
        if (!change.before.empty()) --entry_for(change.before).copies;
        if (!change.after.empty()) {
            changed_row& entry = entry_for(change.after);
            ++entry.copies;
            keep_cells(entry, change);
        }
    }
    return bytes_ <= max_overlay_bytes;
}

bool overlay::fits(const events::table_definition& table) const {
    constexpr auto name = &events::column_definition::name;
    return !table_ ||
           (std::ranges::is_permutation(table_->key, table.key) && std::ranges::equal(table_->columns, table.columns, {}, name, name));
}

std::optional<values> overlay::apply(values row) {
    const auto found = rows_.empty() ? rows_.end() : rows_.find(identity_of(row));
    if (found == rows_.end()) return row;
    changed_row& entry = found->second;
    if (entry.is_superseded) return {};
    if (entry.copies < 0) {
        ++entry.copies;
        return {};
    }
    merged_.assign(row.begin(), row.end());
    for (const auto& [index, cell] : entry.cells) merged_[index] = cell.view();
    return merged_;
}

std::vector<std::vector<value>> overlay::added_rows() const {
    std::vector<std::vector<value>> added;
    for (const auto& [identity, entry] : rows_) {
        for (std::int64_t copy = 0; copy < entry.copies; ++copy) {
            std::vector<value>& row = added.emplace_back();
            for (const auto& [index, cell] : entry.cells) row.push_back(cell.view());
        }
    }
    return added;
}

}  // namespace mqb::sqlx::snapshots
