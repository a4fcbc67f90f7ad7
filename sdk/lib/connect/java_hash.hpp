// The order of a Java HashMap with string keys. It needs no library.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <map>
#include <string_view>

namespace mqb::connect {

// String.hashCode, which is defined on UTF-16.
inline std::uint32_t java_hash(std::string_view text) {
    std::uint32_t hash = 0;
    while (!text.empty()) {
        const auto first = static_cast<unsigned char>(text.front());
        const std::string_view character = text.substr(0, static_cast<std::size_t>(std::max(1, std::countl_one(first))));
        text.remove_prefix(character.size());
        std::uint32_t code = first & (0xffU >> character.size());
        for (const char byte : character.substr(1)) code = code << 6 | (static_cast<unsigned char>(byte) & 63U);
        if (code > 0xffff) {
            hash = 31 * hash + 0xd7c0 + (code >> 10);
            code = 0xdc00 + (code & 0x3ff);
        }
        hash = 31 * hash + code;
    }
    return hash;
}

// Each member has a `name`. `capacity` is the map's initial one.
template <class Members>
void order_by_hash(Members& members, std::size_t capacity = 16) {
    std::size_t buckets = std::bit_ceil(capacity);
    while (members.size() > buckets * 3 / 4) buckets *= 2;
    std::multimap<std::size_t, typename Members::value_type> table;
    for (auto& member : members) {
        const std::uint32_t hash = java_hash(member.name);
        table.emplace((hash ^ hash >> 16) % buckets, std::move(member));
    }
    members.clear();
    for (auto& entry : table) members.push_back(std::move(entry.second));
}

}  // namespace mqb::connect
