#include "bulk.hpp"

#include <bit>
#include <unordered_set>

namespace mqb::sqlx {

namespace {

void append_copy_value(std::string& to, value cell) {
    if (cell.is_null()) {
        to += "\\N";
        return;
    }
    if (cell.kind == type::binary) {
        constexpr std::string_view digits = "0123456789abcdef";
        to += "\\\\x";
        std::size_t at = to.size();
        to.resize(at + 2 * cell.data.size());
        for (const unsigned byte : sdk::bytes_of(cell.data)) to[at++] = digits[byte >> 4], to[at++] = digits[byte & 15];
        return;
    }
    if (!may_need_escapes(cell.data)) {
        to += cell.data;
        return;
    }
    for (const char c : cell.data) {
        const char escape = c == '\\' ? c : c == '\n' ? 'n' : c == '\r' ? 'r' : c == '\t' ? 't' : '\0';
        if (escape != '\0') to += '\\';
        to += escape != '\0' ? escape : c;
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

}  // namespace

void bulk::add(std::uint64_t ticket, std::shared_ptr<const row_shape> shape, values cells, std::size_t key_hash) {
    std::size_t bytes = 0;
    for (const value cell : cells) bytes += cell.data.size();
    auto* const copies = static_cast<value*>(memory_.allocate(cells.size_bytes() + bytes + 1, alignof(value)));
    char* data = reinterpret_cast<char*>(copies + cells.size());
    for (std::size_t i = 0; i < cells.size(); ++i) {
        std::construct_at(copies + i, value{cells[i].kind, {data, cells[i].data.size()}});
        data += cells[i].data.copy(data, cells[i].data.size());
    }
    rows_.push_back({ticket, std::move(shape), {copies, cells.size()}, bytes, key_hash});
    bytes_ += bytes + cells.size_bytes();
}

std::span<const statement> bulk::statements() {
    append_statements(rows().subspan(std::exchange(converted_, rows_.size())), statements_);
    return statements_;
}

std::vector<statement> bulk::statements_for(std::span<const row> some) const {
    std::vector<statement> out;
    append_statements(some, out);
    return out;
}

void bulk::append_statements(std::span<const row> some, std::vector<statement>& to) const {
    while (!some.empty()) {
        const row& first = some.front();
        const std::size_t count = first.shape->kind == row_shape::form::multi ? rows_for_insert(some) : 1;
        if (first.shape->kind == row_shape::form::multi) {
            to.push_back(insert_of(some.first(count)));
        } else if (first.shape->kind == row_shape::form::single) {
            (to.emplace_back(language_) << first.shape->head).parameters.assign(first.cells.begin(), first.cells.end());
        } else {
            if (to.empty() || to.back().sql != first.shape->head) (to.emplace_back(language_) << first.shape->head).copy_data.emplace();
            std::string& data = to.back().copy_data.value();
            for (const value cell : first.cells) {
                append_copy_value(data, cell);
                data += '\t';
            }
            data.back() = '\n';
        }
        some = some.subspan(count);
    }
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
