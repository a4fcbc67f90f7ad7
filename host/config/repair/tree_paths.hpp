// Finds the way to a position in a document, and makes changed copies of its nodes.
#pragma once

#include "host/config/node.hpp"

#include <span>
#include <vector>

namespace mqb::config::repair {

// An entry of a map, or an item of a list.
struct member_place {
    node_ptr owner;
    std::size_t index = 0;

    [[nodiscard]] bool is_item() const noexcept { return owner->what == shape::list; }
    [[nodiscard]] const node_ptr& value() const { return is_item() ? owner->items[index] : owner->entries[index].value; }
    // Empty for an item.
    [[nodiscard]] std::string_view key() const { return is_item() ? std::string_view{} : owner->entries[index].key; }
    [[nodiscard]] position at() const { return is_item() ? value()->at : owner->entries[index].at; }
};

using trail = std::vector<member_place>;  // from the root downwards

// The innermost member that starts at the position, or else the last one before it. Empty if there is none.
[[nodiscard]] trail trail_to(const node_ptr& root, position at);

// Replaces the node in every place that shares it, as an edit below its anchor would.
[[nodiscard]] node_ptr with_replaced(const node_ptr& root, const node* old, const node_ptr& fresh);

[[nodiscard]] node_ptr map_node(std::vector<entry> entries, position at);
[[nodiscard]] node_ptr list_node(std::vector<node_ptr> items, position at);
// A copy of the member's owner. Without a value, the member is removed, and an owner that becomes empty is an omitted null.
[[nodiscard]] node_ptr with_member(const member_place& member, node_ptr value);
// A copy of the map with `added` in place of `count` entries. Null if a key would repeat.
[[nodiscard]] node_ptr with_entries(const node& map, std::size_t first, std::size_t count, std::span<const entry> added);

}  // namespace mqb::config::repair
