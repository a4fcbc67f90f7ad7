// The order of a Java HashMap with string keys. It needs no library.
#pragma once

#include <mqb/base/utf8.hpp>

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
        char32_t code = base::take_code_point(text);
        if (code > 0xffff) {
            hash = 31 * hash + base::high_surrogate(code);
            code = base::low_surrogate(code);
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
