#include "table/row_index.hpp"

#include <algorithm>

namespace mqb::file::table {

void append_key_part(std::string& key, std::string_view value) { key.append(std::to_string(value.size())).append(1, ':').append(value); }

std::optional<std::uint64_t> row_index::add(std::string_view key, std::string_view row, std::uint64_t line) {
    if (const auto taken = entries_.find(key); taken != entries_.end()) return (*taken)->line;
    const std::size_t size = sizeof(entry) + key.size() + row.size();
    char* const room = static_cast<char*>(memory_.allocate(size, alignof(entry)));
    const entry* const added = new (room) entry{line, static_cast<std::uint32_t>(key.size()), static_cast<std::uint32_t>(row.size())};
    std::ranges::copy(row, std::ranges::copy(key, room + sizeof(entry)).out);
    stored_bytes_ += size;
    entries_.insert(added);
    return std::nullopt;
}

std::string_view row_index::find(std::string_view key) const {
    const auto found = entries_.find(key);
    if (found == entries_.end()) return {};
    return {(*found)->text() + (*found)->key_size, (*found)->row_size};
}

}  // namespace mqb::file::table
