// The values of one field in the row group that is being collected.
#pragma once

#include "writing/schema.hpp"

#include <cstring>
#include <unordered_map>

namespace mqb::parquet_format {

// Parquet's physical types.
enum class storage { boolean, int32, int64, float32, float64, fixed, bytes };

storage storage_of(const value_type& type);
// The bytes of a value with storage::fixed.
std::size_t fixed_size(const value_type& type);

// Only values that are not null are stored, so a sparse or newly added column costs nothing in the other rows.
// A slot is a place for a value: there is one for each value of a parent struct, or for each element of a parent list or map.
struct column_buffer {
    const field* definition = nullptr;
    std::vector<std::uint32_t> slots;  // of each value, ascending
    std::vector<std::uint32_t> ends;   // of each value: in `data` for storage::bytes, in the children's slots for a list or map
    std::string data;
    std::vector<column_buffer> children;

    std::unordered_map<std::string_view, std::size_t> child_indexes;  // built on demand
    std::size_t required_children = 0;
    std::uint64_t last_object = 0;  // the serial number of the last object that had this member

    // Converts the values to a widened schema. The previous schema must still exist, and `wider` must outlive its use here.
    void adopt(const field& wider);
    // Removes the values from this slot on, including an incomplete one.
    void truncate(std::uint32_t slot);
    // Returns children.size() for an unknown name.
    std::size_t find_child(std::string_view name);

    std::uint32_t last_end() const noexcept { return ends.empty() ? 0 : ends.back(); }
    void put_bytes(std::string_view bytes);
    void put_int128(int128 value);
    template <class Value>
    void put(Value value) {
        data.append(reinterpret_cast<const char*>(&value), sizeof value);
    }
    template <class Value>
    Value get(std::size_t index) const {
        Value value;
        std::memcpy(&value, data.data() + index * sizeof value, sizeof value);
        return value;
    }
};

}  // namespace mqb::parquet_format
