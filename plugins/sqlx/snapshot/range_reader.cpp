#include "range_reader.hpp"
#include "sql/row_position.hpp"

namespace mqb::sqlx::snapshots {

range_reader::range_reader(read_view& view, const table_query& table, page_limit& page)
    : view_(view), page_(page), language_(view.database().language) {
    const std::string name = table_id{table.definition.schema, table.definition.name}.text();
    const table_description description = view.database().require_table(name);
    for (const events::column_definition& wanted : table.definition.columns) {
        const column* const found = description.find(wanted.name);
        if (found == nullptr) throw sdk::disconnected("the column ", broker::quoted(wanted.name), " of ", name, " is gone");
        columns_.push_back(*found);
    }
    for (const std::size_t index : table.definition.key) key_.push_back(columns_.at(index));
    from_ =
        sdk::join(table.from.empty() ? description.sql_name : table.from, " t WHERE (", table.filter.empty() ? "true" : table.filter, ')');
}

std::vector<std::string> range_reader::key_names() const {
    std::vector<std::string> names(key_.size());
    std::ranges::transform(key_, names.begin(), &column::name);
    return names;
}

std::string range_reader::key_types() const {
    std::string types;
    for (const column& part : key_) types += sdk::join(part.declared_type, ' ', part.collation, ';');
    return types;
}

// Without the table's alias, ORDER BY would prefer a selected expression of the same name.
std::string range_reader::reference_to(const column& source) const { return "t." + language_.quote(source.name); }

void range_reader::append_operand(statement& query, const column& target, value cell) {
    cell.data = operands_.emplace_back(cell.data);
    language_.append_operand(query, target, cell);
}

void range_reader::append_lower_bound(statement& query, std::span<const owned_value> after) {
    if (after.size() != key_.size())
        throw sdk::bad_config("the snapshot's checkpoint is damaged; remove it with `mqbridge checkpoint reset`, ",
                              "which on MySQL also skips the changes that are not yet delivered");
    if (language_.traits.indexes_row_comparisons) {
        for (std::size_t i = 0; i < key_.size(); ++i) query << (i == 0 ? " AND (" : ", ") << reference_to(key_[i]);
        for (std::size_t i = 0; i < key_.size(); ++i) append_operand(query << (i == 0 ? ") > (" : ", "), key_[i], after[i].view());
    } else {
        for (std::size_t last = 0; last < key_.size(); ++last) {
            query << (last == 0 ? " AND (" : " OR ");
            for (std::size_t i = 0; i <= last; ++i) {
                query << (i == 0 ? "" : " AND ") << reference_to(key_[i]) << (i == last ? " > " : " = ");
                append_operand(query, key_[i], after[i].view());
            }
        }
    }
    query << ")";
}

bool range_reader::read_keyed_page(const key_range& range, const stoppable_visitor& each) {
    operands_.clear();
    statement query = view_.database().sql("SELECT ");
    for (const column& source : columns_) query << (&source == columns_.data() ? "" : ", ") << language_.value_expression(source);
    for (const column& part : key_) query << ", " << language_.ordering_expression(part);
    query << " FROM " << from_;
    for (const column& part : key_)
        if (const auto wanted = range.equal.find(part.name); wanted != range.equal.end())
            append_operand(query << " AND " << reference_to(part) << " = ", part, decode_position(wanted->second).at(0).view());
    const std::string after = is_holding_ ? encode_position(values(held_).last(key_.size())) : range.after;
    if (!after.empty()) append_lower_bound(query, decode_position(after));
    for (const column& part : key_) query << (&part == key_.data() ? " ORDER BY " : ", ") << reference_to(part);
    const std::size_t limit = page_.rows();
    query << " LIMIT " << std::to_string(limit);

    std::size_t taken = 0;
    const bool has_room = view_.database().stream(std::move(query), [&](columns names, values row) {
        ++taken;
        return each(names, row);
    });
    page_.adapt(taken, has_room);
    return has_room && taken < limit;
}

void range_reader::hold(values row) {
    held_data_.resize(row.size());
    held_.resize(row.size());
    for (std::size_t i = 0; i < row.size(); ++i) {
        if (held_data_[i].capacity() > 1 << 20) std::string().swap(held_data_[i]);
        held_data_[i] = row[i].data;
        held_[i] = {row[i].kind, held_data_[i]};
    }
    is_holding_ = true;
}

bool range_reader::release(const visitor& each, bool is_last) const {
    if (!is_holding_) return true;
    return each(values(held_).first(columns_.size()), values(held_).last(key_.size()), is_last);
}

bool range_reader::read(const key_range& range, const visitor& each) {
    const stoppable_visitor take = [&](columns, values row) {
        const bool has_room = release(each, false);
        hold(row);
        return has_room;
    };
    if (!has_key() && !is_holding_) view_.begin_scan(columns_, from_);
    const bool has_ended = has_key() ? read_keyed_page(range, take) : view_.continue_scan(take);
    if (!has_ended) return false;
    release(each, true);
    is_holding_ = false;
    return true;
}

}  // namespace mqb::sqlx::snapshots
