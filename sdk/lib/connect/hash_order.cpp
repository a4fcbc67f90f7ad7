#include "hash_order.hpp"

#include "java_hash.hpp"

namespace mqb::connect {

void order_members(sdk::json_value& object, std::size_t capacity) { order_by_hash(object.members, capacity); }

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
