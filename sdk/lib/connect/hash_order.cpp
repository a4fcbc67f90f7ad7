#include "hash_order.hpp"

#include <algorithm>
#include <bit>
#include <map>

namespace mqb::connect {

namespace {

// String.hashCode, which is defined on UTF-16.
std::uint32_t java_hash(std::string_view text) {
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

}  // namespace

void order_members(sdk::json_value& object, std::size_t capacity) {
    std::size_t buckets = std::bit_ceil(capacity);
    while (object.members.size() > buckets * 3 / 4) buckets *= 2;
    std::multimap<std::size_t, sdk::json_member> table;
    for (sdk::json_member& member : object.members) {
        const std::uint32_t hash = java_hash(member.name);
        table.emplace((hash ^ hash >> 16) % buckets, std::move(member));
    }
    object.members.clear();
    for (auto& entry : table) object.members.push_back(std::move(entry.second));
}

void order_all_members(sdk::json_value& value) {
    for (sdk::json_value& item : value.items) order_all_members(item);
    for (sdk::json_member& member : value.members) order_all_members(member.value);
    order_members(value);
}

bool order_maps(json_value& value, const data_schema& schema) {
    bool has_order = schema.keys && value.members.size() + value.items.size() > 1;
    for (std::size_t i = 0; i < value.members.size(); ++i)
        has_order |= order_maps(value.members[i].value, schema.items ? *schema.items : *schema.fields[i].schema);
    for (json_value& item : value.items) {
        if (schema.keys) has_order |= order_maps(item.items[0], *schema.keys);
        has_order |= order_maps(schema.keys ? item.items[1] : item, *schema.items);
    }
    if (schema.keys) order_members(value);
    return has_order;
}

bool has_member_order(const sdk::json_value& value) {
    if (value.members.empty()) return std::ranges::any_of(value.items, has_member_order);
    return value.members.size() > 1 || has_member_order(value.members.front().value);
}

}  // namespace mqb::connect
