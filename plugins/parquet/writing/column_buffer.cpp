#include "writing/column_buffer.hpp"

#include <algorithm>
#include <array>

namespace mqb::parquet_format {

namespace {

std::size_t data_size(const column_buffer& column) {
    switch (storage_of(column.definition->type)) {
        case storage::boolean: return column.slots.size();
        case storage::int32:
        case storage::float32: return column.slots.size() * 4;
        case storage::int64:
        case storage::float64: return column.slots.size() * 8;
        case storage::fixed: return column.slots.size() * fixed_size(column.definition->type);
        default: return column.definition->type.is_repeated() ? 0 : column.last_end();
    }
}

// A value of an inferred number column × 10^scale.
int128 rescaled(const column_buffer& column, std::size_t index, int scale) {
    const value_type& type = column.definition->type;
    if (type.kind == type_kind::floating) {
        std::array<char, 32> text;
        const char* const end = std::to_chars(text.begin(), text.end(), column.get<double>(index), std::chars_format::scientific).ptr;
        return exact_number::parse({text.data(), end}).value().scaled(max_precision, scale);
    }
    int128 value = 0;
    if (type.kind == type_kind::signed_integer)
        value = column.get<std::int64_t>(index);
    else if (type.kind == type_kind::unsigned_integer)
        value = column.get<std::uint64_t>(index);
    else
        for (const std::uint8_t byte : column.get<std::array<std::uint8_t, 16>>(index)) value = value << 8 | byte;
    for (int place = type.scale; place < scale; ++place) value *= 10;
    return value;
}

// Inference widens along int64, uint64 or double, decimal. The only other change of a column with values is from an empty struct to json.
void convert_values(column_buffer& column, const value_type& type) {
    if (type.kind == type_kind::unsigned_integer) return;
    column_buffer converted;
    for (std::size_t index = 0; index < column.slots.size(); ++index) {
        if (type.kind == type_kind::json)
            converted.put_bytes("{}");
        else if (type.kind == type_kind::floating)
            converted.put(static_cast<double>(column.get<std::int64_t>(index)));
        else
            converted.put_int128(rescaled(column, index, type.scale));
    }
    column.data = std::move(converted.data);
    column.ends = std::move(converted.ends);
}

}  // namespace

storage storage_of(const value_type& type) {
    switch (type.kind) {
        case type_kind::boolean: return storage::boolean;
        case type_kind::signed_integer:
        case type_kind::unsigned_integer: return type.width == 64 ? storage::int64 : storage::int32;
        case type_kind::floating:
            if (type.width == 16) return storage::fixed;
            return type.width == 32 ? storage::float32 : storage::float64;
        case type_kind::decimal:
            if (type.width <= 9) return storage::int32;
            return type.width <= 18 ? storage::int64 : storage::fixed;
        case type_kind::binary: return type.width == 0 ? storage::bytes : storage::fixed;
        case type_kind::interval:
        case type_kind::uuid: return storage::fixed;
        case type_kind::null:
        case type_kind::date: return storage::int32;
        case type_kind::time: return type.scale == 3 ? storage::int32 : storage::int64;
        case type_kind::timestamp:
        case type_kind::local_timestamp: return storage::int64;
        default: return storage::bytes;
    }
}

std::size_t fixed_size(const value_type& type) {
    switch (type.kind) {
        case type_kind::floating: return 2;
        case type_kind::interval: return 12;
        case type_kind::decimal: return type.width <= max_precision ? 16 : 32;
        case type_kind::binary: return static_cast<std::size_t>(type.width);
        default: return 16;
    }
}

void column_buffer::adopt(const field& wider) {
    if (definition && definition->type != wider.type) convert_values(*this, wider.type);
    definition = &wider;
    child_indexes.clear();
    required_children = static_cast<std::size_t>(std::ranges::count_if(wider.children, &field::is_required));
    children.resize(wider.children.size());
    for (std::size_t index = 0; index < children.size(); ++index) children[index].adopt(wider.children[index]);
}

void column_buffer::truncate(std::uint32_t slot) {
    slots.erase(std::ranges::lower_bound(slots, slot), slots.end());
    ends.resize(std::min(ends.size(), slots.size()));
    data.resize(data_size(*this));
    const std::uint32_t child_slots = definition->type.is_repeated() ? last_end() : static_cast<std::uint32_t>(slots.size());
    for (column_buffer& child : children) child.truncate(child_slots);
}

std::size_t column_buffer::find_child(std::string_view name) {
    if (child_indexes.empty())
        for (std::size_t index = 0; index < children.size(); ++index) child_indexes.emplace(definition->children[index].name, index);
    const auto found = child_indexes.find(name);
    return found == child_indexes.end() ? children.size() : found->second;
}

void column_buffer::put_bytes(std::string_view bytes) {
    data.append(bytes);
    ends.push_back(static_cast<std::uint32_t>(data.size()));
}

void column_buffer::put_int128(int128 value) {
    for (int shift = 120; shift >= 0; shift -= 8) data.push_back(static_cast<char>(value >> shift));
}

}  // namespace mqb::parquet_format
