// Holds the rows of a table in memory, and finds one by its key in constant time.
#pragma once

#include <boost/unordered/unordered_flat_set.hpp>

#include <cstdint>
#include <memory_resource>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::file::table {

// Appends the value of one key column, so that different values never give the same key.
void append_key_part(std::string& key, std::string_view value);

// Threads: one adds the rows; after that, any number may find them.
class row_index {
public:
    // Copies the key and the row. If the key is taken, it adds nothing, and returns the line of the row that has it.
    std::optional<std::uint64_t> add(std::string_view key, std::string_view row, std::uint64_t line);
    // Empty if no row has the key.
    [[nodiscard]] std::string_view find(std::string_view key) const;

    [[nodiscard]] std::size_t size() const noexcept { return entries_.size(); }
    [[nodiscard]] std::uint64_t bytes() const noexcept { return stored_bytes_ + (entries_.bucket_count() * (sizeof(void*) + 1)); }

private:
    // In `memory_`, the key and the row follow it directly.
    struct entry {
        std::uint64_t line;
        std::uint32_t key_size, row_size;

        [[nodiscard]] const char* text() const noexcept { return reinterpret_cast<const char*>(this + 1); }
    };
    static std::string_view key_of(std::string_view key) noexcept { return key; }
    static std::string_view key_of(const entry* stored) noexcept { return {stored->text(), stored->key_size}; }
    struct key_hash {
        using is_transparent = void;
        std::size_t operator()(const auto& subject) const noexcept { return std::hash<std::string_view>{}(key_of(subject)); }
    };
    struct key_equality {
        using is_transparent = void;
        bool operator()(const auto& left, const auto& right) const noexcept { return key_of(left) == key_of(right); }
    };

    std::pmr::monotonic_buffer_resource memory_;
    std::uint64_t stored_bytes_ = 0;
    boost::unordered_flat_set<const entry*, key_hash, key_equality> entries_;
};

}  // namespace mqb::file::table
