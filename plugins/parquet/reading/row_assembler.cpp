#include "row_assembler.hpp"

#include "file_types.hpp"

#include <mqb/sdk/json.hpp>
#include <mqb/sdk/status.hpp>
#include <mqb/sdk/utf8.hpp>

#include <arrow/type.h>
#include <parquet/arrow/schema.h>
#include <parquet/file_reader.h>

#include <unordered_set>

namespace mqb::parquet_format::reading {
namespace {

constexpr std::string_view inconsistent_levels = "its nesting contradicts that of another column";

}  // namespace

row_assembler::row_assembler(const parquet::SchemaDescriptor& schema) { add_children(root_, resolved_fields(schema)); }

void row_assembler::add_children(node& parent, const std::vector<parquet::arrow::SchemaField>& fields) {
    std::unordered_set<std::string_view> names;
    for (const parquet::arrow::SchemaField& field : fields) {
        const std::string& name = field.field->name();
        if (!sdk::is_utf8(name)) throw std::runtime_error("a column name is not UTF-8");
        if (!names.insert(name).second) throw sdk::rejected("two columns are named \"", name, "\"; write the file with distinct names");
        node child = node_of(field);
        if (parent.children.empty()) parent.first_column = child.first_column;
        if (child.first_column != parent.first_column + parent.column_count) throw std::runtime_error("a column belongs to no field");
        parent.column_count += child.column_count;
        parent.children.push_back(std::move(child));
    }
}

row_assembler::node row_assembler::node_of(const parquet::arrow::SchemaField& field) {
    node result;
    sdk::append_json_text(result.key, field.field->name());
    result.key += ':';
    result.definition = field.level_info.def_level;
    result.repetition = field.level_info.rep_level;
    if (field.is_leaf()) {
        result.kind = shape::value;
        result.first_column = static_cast<std::size_t>(field.column_index);
        result.column_count = 1;
        return result;
    }
    if (field.children.empty()) throw sdk::rejected("the group \"", field.field->name(), "\" of the Parquet schema has no column");
    const arrow::Type::type type = field.field->type()->id();
    if (type == arrow::Type::LIST || type == arrow::Type::MAP) {
        result.kind = type == arrow::Type::LIST ? shape::list : shape::map;
        --result.definition;  // Arrow gives the level of a list that has an element
    }
    add_children(result, field.children);
    return result;
}

void row_assembler::open_group(parquet::RowGroupReader& group) {
    for (std::size_t index = 0; index < root_.column_count; ++index)
        columns_.push_back(column_cursor::open(group.Column(static_cast<int>(index))));
}

void row_assembler::close_group() {
    for (const auto& column : columns_)
        if (!column->at_end()) column->fail("it has more values than the row group has rows");
    columns_.clear();
}

void row_assembler::skip_rows(std::int64_t count) {
    for (const auto& column : columns_) {
        for (std::int64_t row = 0; row < count; ++row) {
            column->skip();
            while (column->repetition() > 0) column->skip();
        }
    }
}

void row_assembler::next_row(json_row& row) {
    row.json.clear();
    row.rejection.clear();
    row.json_nulls.clear();
    for (const auto& column : columns_)
        if (column->repetition() != 0) column->fail("a row starts inside a list");
    write_object(root_, row);
}

void row_assembler::write(const node& field, int parent_definition, json_row& row) {
    column_cursor& column = *columns_[field.first_column];
    const int definition = column.definition();
    if (definition < parent_definition) column.fail(inconsistent_levels);
    if (definition < field.definition) {
        row.json += "null";
        skip_absent(field, definition);
    } else if (field.kind == shape::value) {
        column.take(row);
    } else if (field.kind == shape::object) {
        write_object(field, row);
    } else if (definition == field.definition) {
        row.json += field.kind == shape::list ? "[]" : "{}";
        skip_absent(field, definition);
    } else {
        write_elements(field, row);
    }
    if (row.json.size() > max_row_bytes) throw sdk::rejected("a row is larger than ", max_row_bytes >> 20, " MiB as JSON");
}

void row_assembler::write_object(const node& object, json_row& row) {
    row.json += '{';
    for (const node& member : object.children) {
        if (&member != object.children.data()) row.json += ',';
        row.json += member.key;
        write(member, object.definition, row);
    }
    row.json += '}';
}

void row_assembler::write_elements(const node& list, json_row& row) {
    const bool is_map = list.kind == shape::map;
    row.json += is_map ? '{' : '[';
    do {
        if (is_map)
            write_map_entry(list.children.front(), row);
        else
            write(list.children.front(), list.definition + 1, row);
        row.json += ',';
    } while (has_next_element(list));
    row.json.back() = is_map ? '}' : ']';
}

void row_assembler::write_map_entry(const node& entry, json_row& row) {
    const std::size_t start = row.json.size();
    write(entry.children.at(0), entry.definition, row);
    if (row.json[start] != '"') {
        const std::string key = row.json.substr(start);
        row.json.resize(start);
        sdk::append_json_text(row.json, key);
    }
    row.json += ':';
    write(entry.children.at(1), entry.definition, row);
}

bool row_assembler::has_next_element(const node& list) {
    const int repetition = columns_[list.first_column]->repetition();
    for (const auto& column : columns_of(list))
        if (column->repetition() != repetition) column->fail(inconsistent_levels);
    return repetition == list.repetition;
}

// A null or an empty list has one entry in each of its columns. For a null array of fixed size, DuckDB repeats it for each element.
void row_assembler::skip_absent(const node& field, int definition) {
    const bool is_repeated = field.kind == shape::list || field.kind == shape::map;
    const int parent_repetition = is_repeated ? field.repetition - 1 : field.repetition;
    for (const auto& column : columns_of(field)) {
        if (column->definition() != definition) column->fail(inconsistent_levels);
        column->skip();
        while (column->repetition() > parent_repetition && column->definition() == definition) column->skip();
    }
}

std::span<const std::unique_ptr<column_cursor>> row_assembler::columns_of(const node& field) const {
    return std::span(columns_).subspan(field.first_column, field.column_count);
}

}  // namespace mqb::parquet_format::reading
