#include "host/config/repair/tree_paths.hpp"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>

namespace mqb::config::repair {

namespace {

std::size_t member_count(const node& value) { return value.items.size() + value.entries.size(); }

}  // namespace

trail trail_to(const node_ptr& root, position at) {
    trail best;
    trail current;
    std::unordered_set<const node*> visited;
    const auto visit = [&](this const auto& self, const node_ptr& owner) -> void {
        if (member_count(*owner) == 0 || !visited.insert(owner.get()).second) return;
        for (std::size_t i = 0; i < member_count(*owner); ++i) {
            current.push_back({owner, i});
            const position here = current.back().at();
            const bool is_before = std::pair{here.line, here.column} <= std::pair{at.line, at.column};
            if (is_before && (best.empty() || here >= best.back().at())) best = current;
            self(node_ptr{current.back().value()});
            current.pop_back();
        }
    };
    visit(root);
    return best;
}

node_ptr with_replaced(const node_ptr& root, const node* old, const node_ptr& fresh) {
    std::unordered_map<const node*, node_ptr> done{{old, fresh}};
    const auto replace = [&](this const auto& self, const node_ptr& value) -> node_ptr {
        if (const auto known = done.find(value.get()); known != done.end()) return known->second;
        std::shared_ptr<node> copy;
        for (std::size_t i = 0; i < member_count(*value); ++i) {
            const member_place member{value, i};
            node_ptr changed = self(member.value());
            if (changed == member.value()) continue;
            if (!copy) copy = std::make_shared<node>(*value);
            (member.is_item() ? copy->items[i] : copy->entries[i].value) = std::move(changed);
        }
        node_ptr result = copy ? node_ptr{copy} : value;
        if (member_count(*value) != 0) done.emplace(value.get(), result);
        return result;
    };
    return replace(root);
}

node_ptr map_node(std::vector<entry> entries, position at) {
    auto map = std::make_shared<node>();
    map->what = shape::map;
    map->at = at;
    map->entries = std::move(entries);
    return map;
}

node_ptr list_node(std::vector<node_ptr> items, position at) {
    auto list = std::make_shared<node>();
    list->what = shape::list;
    list->at = at;
    list->items = std::move(items);
    return list;
}

node_ptr with_member(const member_place& member, node_ptr value) {
    auto owner = std::make_shared<node>(*member.owner);
    const auto index = static_cast<std::ptrdiff_t>(member.index);
    if (value)
        (member.is_item() ? owner->items[member.index] : owner->entries[member.index].value) = std::move(value);
    else if (member.is_item())
        owner->items.erase(owner->items.begin() + index);
    else
        owner->entries.erase(owner->entries.begin() + index);
    if (member_count(*owner) == 0) {
        owner->what = shape::null;
        owner->is_omitted = true;
    }
    return owner;
}

node_ptr with_entries(const node& map, std::size_t first, std::size_t count, std::span<const entry> added) {
    auto changed = std::make_shared<node>(map);
    changed->what = shape::map;
    changed->is_omitted = false;
    const auto start = changed->entries.begin() + static_cast<std::ptrdiff_t>(first);
    changed->entries.insert_range(changed->entries.erase(start, start + static_cast<std::ptrdiff_t>(count)), added);
    std::unordered_map<std::string_view, std::size_t> uses;
    for (const entry& one : added) uses.emplace(one.key, 0);
    for (const entry& one : changed->entries)
        if (const auto found = uses.find(one.key); found != uses.end() && ++found->second > 1) return nullptr;
    return changed;
}

}  // namespace mqb::config::repair
