#include "bulk.hpp"

#include <mqb/base/chunk_search.hpp>
#include <mqb/base/hex.hpp>

#include <bit>
#include <set>
#include <unordered_set>

namespace mqb::sqlx {

namespace {

void append_copy_value(std::string& to, value cell) {
    if (cell.is_null()) {
        to += "\\N";
        return;
    }
    if (cell.kind == type::binary) {
        to += "\\\\x";
        base::append_hex(to, cell.data);
        return;
    }
    const auto may_be_special = [](base::chunk16 bytes) { return bytes.control() | bytes.equal(base::chunk16::filled('\\')); };
    for (std::string_view rest = cell.data;;) {
        const std::size_t plain = base::unmarked_prefix(rest, may_be_special);
        to.append(rest.data(), plain);
        if (plain == rest.size()) return;
        const char c = rest[plain];
        const char escape = c == '\\' ? c : c == '\n' ? 'n' : c == '\r' ? 'r' : c == '\t' ? 't' : '\0';
        if (escape != '\0') to += '\\';
        to += escape != '\0' ? escape : c;
        rest.remove_prefix(plain + 1);
    }
}

// The number of rows at the front that fit into one INSERT. An upsert cannot change a row twice, so a repeated key ends it.
std::size_t rows_for_insert(std::span<const bulk::row> rows) {
    constexpr std::size_t max_rows = 128, max_parameters = 32'000, max_bytes = 256 << 10;
    const std::size_t limit = std::min({rows.size(), max_rows, max_parameters / rows.front().cells.size()});
    std::unordered_set<std::size_t> keys;
    std::size_t count = 0;
    for (std::size_t bytes = 0; count < limit && rows[count].shape == rows.front().shape; ++count) {
        bytes += rows[count].bytes;
        if (bytes > max_bytes || (rows[count].key_hash != 0 && !keys.insert(rows[count].key_hash).second)) break;
    }
    return std::bit_floor(std::max<std::size_t>(count, 1));  // few sizes keep the statement cache small
}

bool is_plain_insert(const row_shape& shape) {
    return (shape.kind == row_shape::form::multi || shape.kind == row_shape::form::copy) && shape.tail.empty() && shape.table;
}

// The number of plain inserts at the front that share one INSERT although their columns differ. Such a statement is prepared for one
// use, so the result is 0 unless it replaces several others.
std::size_t rows_for_mixed_insert(std::span<const bulk::row> rows) {
    constexpr std::size_t max_rows = 64, max_cells = 2048, max_bytes = 256 << 10, min_replaced = 8;
    const row_shape& first = *rows.front().shape;
    if (!is_plain_insert(first)) return 0;
    const std::size_t limit = std::min({rows.size(), max_rows, std::max(min_replaced, max_cells / first.table->columns.size())});
    std::size_t count = 0, replaced = 0;
    for (std::size_t bytes = 0; count < limit; ++count) {
        const row_shape& shape = *rows[count].shape;
        bytes += rows[count].bytes;
        if (bytes > max_bytes || shape.table != first.table || !is_plain_insert(shape)) break;
        if (count == 0 || &shape != rows[count - 1].shape.get()) ++replaced;
    }
    return replaced >= min_replaced ? count : 0;
}

// Returns the number of rows at the front that it has taken.
std::size_t append_copy_rows(std::string& data, std::span<const bulk::row> rows) {
    std::size_t count = 0, size = data.size();
    for (; count < rows.size() && rows[count].shape == rows.front().shape; ++count) size += rows[count].bytes + rows[count].cells.size();
    if (size > data.capacity()) data.reserve(size);
    for (const bulk::row& row : rows.first(count)) {
        for (const value cell : row.cells) {
            append_copy_value(data, cell);
            data += '\t';
        }
        data.back() = '\n';
    }
    return count;
}

}  // namespace

std::string table_with_columns(const dialect& language, const table_description& table, std::span<const std::size_t> indexes) {
    std::string text = table.sql_name + " (";
    for (const std::size_t index : indexes)
        text.append(index == indexes.front() ? "" : ", ").append(language.quote(table.columns[index].name));
    return text + ')';
}

std::string insert_into(const dialect& language, const table_description& table, std::span<const std::size_t> indexes) {
    return sdk::join("INSERT INTO ", table_with_columns(language, table, indexes), language.text.insert_override);
}

void bulk::add(std::uint64_t ticket, std::shared_ptr<const row_shape> shape, values cells, std::size_t key_hash) {
    rows_.push_back(stored(ticket, std::move(shape), cells));
    rows_.back().key_hash = key_hash;
}

void bulk::add_mark(std::uint64_t ticket, std::shared_ptr<const row_shape> shape, values cells) {
    marks_.push_back(stored(ticket, std::move(shape), cells));
}

bulk::row bulk::stored(std::uint64_t ticket, std::shared_ptr<const row_shape> shape, values cells) {
    std::size_t bytes = 0;
    for (const value cell : cells) bytes += cell.data.size();
    auto* const copies = static_cast<value*>(memory_.allocate(cells.size_bytes() + bytes + 1, alignof(value)));
    char* data = reinterpret_cast<char*>(copies + cells.size());
    for (std::size_t i = 0; i < cells.size(); ++i) {
        std::construct_at(copies + i, value{cells[i].kind, {data, cells[i].data.size()}});
        data += cells[i].data.copy(data, cells[i].data.size());
    }
    bytes_ += bytes + cells.size_bytes();
    return {ticket, std::move(shape), {copies, cells.size()}, bytes};
}

std::span<const statement> bulk::statements() {
    append_statements(rows().subspan(std::exchange(converted_, rows_.size())), statements_);
    return statements_;
}

std::vector<statement> bulk::take_statements() {
    statements();
    append_marks(rows_, statements_);
    return std::move(statements_);
}

std::vector<statement> bulk::statements_for(std::span<const row> some) const {
    std::vector<statement> out;
    append_statements(some, out);
    append_marks(some, out);
    return out;
}

void bulk::append_marks(std::span<const row> some, std::vector<statement>& to) const {
    const auto first = std::ranges::lower_bound(marks_, some.front().ticket, {}, &row::ticket);
    std::unordered_set<const row_shape*> seen;
    for (auto mark = std::ranges::upper_bound(marks_, some.back().ticket, {}, &row::ticket); mark != first;) {
        --mark;
        if (seen.insert(mark->shape.get()).second) to.push_back(single_of(*mark));
    }
}

void bulk::append_statements(std::span<const row> some, std::vector<statement>& to) const {
    while (!some.empty()) {
        const row_shape& shape = *some.front().shape;
        const std::size_t mixed = language_.traits.has_default_in_values ? rows_for_mixed_insert(some) : 0;
        std::size_t count = 1;
        if (mixed > 0) {
            count = mixed;
            to.push_back(mixed_insert_of(some.first(count)));
        } else if (shape.kind == row_shape::form::multi) {
            count = rows_for_insert(some);
            to.push_back(insert_of(some.first(count)));
        } else if (shape.kind == row_shape::form::single) {
            to.push_back(single_of(some.front()));
        } else if (shape.kind == row_shape::form::copy) {
            if (to.empty() || to.back().sql != shape.head) (to.emplace_back(language_) << shape.head).copy_data.emplace();
            count = append_copy_rows(to.back().copy_data.value(), some);
        }
        some = some.subspan(count);
    }
}

statement bulk::single_of(const row& only) const {
    statement out(language_);
    out << only.shape->head;
    out.parameters.assign(only.cells.begin(), only.cells.end());
    return out;
}

statement bulk::mixed_insert_of(std::span<const row> run) const {
    const table_description& table = *run.front().shape->table;
    std::set<std::size_t> used;
    for (const row& member : run)
        for (const row_shape::parameter& parameter : member.shape->parameters) used.insert(parameter.column);
    const std::vector<std::size_t> indexes(used.begin(), used.end());
    statement out(language_);
    out << insert_into(language_, table, indexes);
    for (const row& member : run) {
        out << (&member == run.data() ? " VALUES " : ",");
        std::size_t next = 0;
        for (const std::size_t index : indexes) {
            out << (index == indexes.front() ? "(" : ",");
            if (next < member.cells.size() && member.shape->parameters[next].column == index)
                out << member.cells[next++];
            else
                out << language_.missing_value(table.columns[index]);
        }
        out << ")";
    }
    return out;
}

statement bulk::insert_of(std::span<const row> run) const {
    statement out(language_);
    out << run.front().shape->head;
    for (const row& one : run) {
        out << (&one == run.data() ? "(" : ",(");
        for (const value& cell : one.cells) out << (&cell == one.cells.data() ? "" : ",") << cell;
        out << ")";
    }
    return std::move(out << run.front().shape->tail);
}

}  // namespace mqb::sqlx
