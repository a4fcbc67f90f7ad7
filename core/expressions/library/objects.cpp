// Functions that map, filter and restructure all members of an object.
#include "core/expressions/library/collections.hpp"
#include "core/expressions/repeated_keys.hpp"

namespace mqb::core::expressions::collections {

namespace {

[[noreturn]] void reject_collision(const call& c, std::string_view key) {
    c.by.fail(c.at, "two fields would get the key \"" + abbreviated(key) + "\", and one of them would be lost");
}

value object_without_collisions(const call& c, std::span<const member> items) {
    builder<value> names{c, items.size()};
    for (const member& item : items) names.push(value::of(item.key));
    for (const auto group : groups_by_appearance(c, names.items()))
        if (group.size() > 1) reject_collision(c, items[group.front()].key);
    return object_value(items);
}

value to_entries(const call& c) {
    const auto items = object_at(c, 0);
    builder<value> result{c, items.size()};
    for (const member& item : items) {
        builder<member> pair{c, 2};
        pair.push({"key", value::of(item.key)});
        pair.push({"value", item.what});
        result.push(object_value(pair.items()));
    }
    return array_value(result.items());
}

member member_of_entry(const call& c, const value& item) {
    if (item.is_list()) {
        const auto pair = elements(c, item);
        if (pair.size() == 2) return {c.by.key_of(c.at, pair[0]), pair[1]};
    } else if (item.is_object()) {
        const auto parts = fields(c, item);
        const auto key = std::ranges::find(parts, std::string_view{"key"}, &member::key);
        const auto content = std::ranges::find(parts, std::string_view{"value"}, &member::key);
        if (key != parts.end() && content != parts.end()) return {c.by.key_of(c.at, key->what), content->what};
    }
    c.by.fail(c.at, "each entry of \"" + c.by.described(node_at(c, 0)) + "\" must be {key: …, value: …} or [key, value]");
}

value from_entries(const call& c) {
    const auto items = array_at(c, 0);
    builder<member> result{c, items.size()};
    for (const value& item : items) result.push(member_of_entry(c, item));
    return object_value(result.items().first(without_repeated(result.items(), c.by.memory())));
}

value map_values(const call& c) {
    const auto items = object_at(c, 0);
    builder<member> result{c, items.size()};
    for (const member& item : items) result.push({item.key, c.by.apply(node_at(c, 1), {item.what, value::of(item.key)})});
    return object_value(result.items());
}

std::string_view mapped_key(const call& c, const member& item) {
    return c.by.key_of(node_at(c, 1), c.by.apply(node_at(c, 1), {value::of(item.key), item.what}));
}

value map_keys(const call& c) {
    const auto items = object_at(c, 0);
    builder<member> result{c, items.size()};
    for (const member& item : items) result.push({mapped_key(c, item), item.what});
    return object_without_collisions(c, result.items());
}

value map_nested_keys(const call& c, const value& parent) {
    if (!is_container(parent)) return parent;
    const machine::deeper level{c.by, c.at};
    if (parent.is_list()) {
        const auto items = elements(c, parent);
        builder<value> result{c, items.size()};
        for (const value& item : items) result.push(map_nested_keys(c, item));
        return array_value(result.items());
    }
    const auto items = fields(c, parent);
    builder<member> result{c, items.size()};
    for (const member& item : items) result.push({mapped_key(c, item), map_nested_keys(c, item.what)});
    return object_without_collisions(c, result.items());
}

value map_keys_deep(const call& c) { return map_nested_keys(c, c[0]); }

value filter_keys(const call& c) {
    const auto items = object_at(c, 0);
    builder<member> result{c, items.size()};
    for (const member& item : items)
        if (c.by.satisfies(node_at(c, 1), {value::of(item.key), item.what})) result.push(item);
    return object_value(result.items());
}

value filter_values(const call& c) {
    const auto items = object_at(c, 0);
    builder<member> result{c, items.size()};
    for (const member& item : items)
        if (c.by.satisfies(node_at(c, 1), {item.what, value::of(item.key)})) result.push(item);
    return object_value(result.items());
}

// The replacement for a value with this key or index. None removes the value.
using rewrite_rule = std::optional<value> (*)(const call& c, const value& item, const value& key);

// Applies the rule to every value below the parent, innermost first.
value rewrite_descendants(const call& c, const value& parent, rewrite_rule rule) {
    if (!is_container(parent)) return parent;
    const machine::deeper level{c.by, c.at};
    if (parent.is_list()) {
        const auto items = elements(c, parent);
        builder<value> result{c, items.size()};
        for (std::size_t i = 0; i < items.size(); ++i)
            if (const auto child = rule(c, rewrite_descendants(c, items[i], rule), index_value(i))) result.push(*child);
        return array_value(result.items());
    }
    const auto items = fields(c, parent);
    builder<member> result{c, items.size()};
    for (const member& item : items)
        if (const auto child = rule(c, rewrite_descendants(c, item.what, rule), value::of(item.key))) result.push({item.key, *child});
    return object_value(result.items());
}

std::optional<value> closure_rule(const call& c, const value& item, const value& key) { return c.by.apply(node_at(c, 1), {item, key}); }

std::optional<value> non_null_rule(const call&, const value& item, const value&) {
    return item.is_null() ? std::nullopt : std::optional{item};
}

std::optional<value> non_empty_rule(const call& c, const value& item, const value&) {
    return is_empty_value(c, item) ? std::nullopt : std::optional{item};
}

value walk_values(const call& c) { return *closure_rule(c, rewrite_descendants(c, c[0], &closure_rule), {}); }
value remove_nulls(const call& c) { return rewrite_descendants(c, c[0], &non_null_rule); }
value remove_empty(const call& c) { return rewrite_descendants(c, c[0], &non_empty_rule); }

std::string_view key_separator(const call& c) {
    const std::string_view separator = c.size() > 1 ? string_at(c, 1) : ".";
    if (separator.empty()) c.by.fail(node_at(c, 1), "the separator must not be empty");
    return separator;
}

struct key_flattener {
    const call& c;
    std::string_view separator;
    bool enters_arrays;
    builder<member> leaves;

    [[nodiscard]] std::string_view child_key(std::string_view prefix, std::string_view name) const {
        const auto key = c.by.memory().array<char>(prefix.size() + separator.size() + name.size());
        auto end = key.begin();
        for (const std::string_view part : {prefix, separator, name}) end = std::copy(part.begin(), part.end(), end);
        return {key.data(), key.size()};
    }

    void add(std::string_view key, const value& item) {
        const bool is_branch = item.is_object() || (enters_arrays && item.is_list());
        if (!is_branch || is_empty_value(c, item)) return leaves.push({key, item});
        const machine::deeper level{c.by, c.at};
        if (item.is_object()) {
            for (const member& child : fields(c, item)) add(child_key(key, child.key), child.what);
            return;
        }
        const auto children = elements(c, item);
        for (std::size_t i = 0; i < children.size(); ++i) add(child_key(key, std::to_string(i)), children[i]);
    }
};

value flatten_keys(const call& c) {
    const auto items = object_at(c, 0);
    if (c.size() > 2 && c[2].what != kind::boolean) reject_argument(c, 2, "a boolean");
    key_flattener flattener{c, key_separator(c), c.size() > 2 && c[2].flag, builder<member>{c, items.size()}};
    for (const member& item : items) flattener.add(item.key, item.what);
    return object_without_collisions(c, flattener.leaves.items());
}

value nest_keys(const call& c, std::span<const member> items, std::string_view separator) {
    const machine::deeper level{c.by, c.at};
    builder<value> heads{c, items.size()};
    for (const member& item : items) heads.push(value::of(item.key.substr(0, place_of(separator, item.key))));
    const auto groups = groups_by_appearance(c, heads.items());
    builder<member> result{c, groups.size()};
    for (const auto group : groups) {
        const std::string_view head = heads.items()[group.front()].view();
        if (group.size() == 1 && items[group.front()].key == head) {
            result.push(items[group.front()]);
            continue;
        }
        builder<member> children{c, group.size()};
        for (const std::size_t position : group) {
            const member& item = items[position];
            if (item.key != head) {
                children.push({item.key.substr(head.size() + separator.size()), item.what});
            } else if (item.what.is_object()) {
                for (const member& child : fields(c, item.what)) children.push(child);
            } else {
                reject_collision(c, head);
            }
        }
        result.push({head, nest_keys(c, children.items(), separator)});
    }
    return object_value(result.items());
}

value unflatten_keys(const call& c) { return nest_keys(c, object_at(c, 0), key_separator(c)); }

constexpr function object_table[] = {
    {"entries", 1, 1, false, true, &to_entries},
    {"filterKeys", 2, 2, false, true, &filter_keys, nullptr, {1}},
    {"filterValues", 2, 2, false, true, &filter_values, nullptr, {1}},
    {"flattenKeys", 1, 3, false, true, &flatten_keys},
    {"fromEntries", 1, 1, false, true, &from_entries},
    {"mapKeys", 2, 2, false, true, &map_keys, nullptr, {1}},
    {"mapKeysDeep", 2, 2, false, true, &map_keys_deep, nullptr, {1}},
    {"mapValues", 2, 2, false, true, &map_values, nullptr, {1}},
    {"removeEmpty", 1, 1, false, true, &remove_empty},
    {"removeNulls", 1, 1, false, true, &remove_nulls},
    {"unflattenKeys", 1, 2, false, true, &unflatten_keys},
    {"walk", 2, 2, false, true, &walk_values, nullptr, {1}},
};

}  // namespace

std::span<const function> object_functions() noexcept { return object_table; }

}  // namespace mqb::core::expressions::collections
