// Functions that sort and group arrays or treat them as sets. All rest on one total order of values, which extends that of jq.
#include "core/expressions/library/collections.hpp"
#include "core/expressions/string_rules.hpp"

#include <numeric>

namespace mqb::core::expressions::collections {

namespace {

using position_group = std::span<const std::size_t>;

// A copy that is cheap to compare: nothing in it is raw, and its objects are sorted by key.
value sort_key(const call& c, const value& item) {
    if (item.is_number()) return value::of(c.by.number_of(c.at, item));
    if (item.is_text() || item.is_bytes()) return value::of(c.by.text_of(item));
    if (!is_container(item)) return item;
    const machine::deeper level{c.by, c.at};
    if (item.is_list()) {
        const auto children = elements(c, item);
        builder<value> copy{c, children.size()};
        for (const value& child : children) copy.push(sort_key(c, child));
        return array_value(copy.items());
    }
    const auto children = fields(c, item);
    builder<member> copy{c, children.size()};
    for (const member& child : children) copy.push({child.key, sort_key(c, child.what)});
    std::ranges::sort(copy.items(), {}, &member::key);
    return object_value(copy.items());
}

int type_rank(const value& key) noexcept {
    switch (key.what) {
        case kind::null: return 0;
        case kind::boolean: return key.flag ? 2 : 1;
        case kind::number: return 3;
        case kind::date: return 4;
        case kind::text: return 5;
        case kind::list: return 6;
        case kind::object: return 7;
        default: return 8;
    }
}

int compare_sizes(std::size_t left, std::size_t right) noexcept { return (left > right) - (left < right); }

// Takes results of sort_key, which has bounded their depth.
int compare_keys(const call& c, const value& left, const value& right) {
    c.by.spend(c.at, 1);
    if (left.what != right.what || left.is_null() || left.what == kind::boolean) return type_rank(left) - type_rank(right);
    if (left.is_list()) {
        for (std::size_t i = 0; i < left.items.size && i < right.items.size; ++i)
            if (const int order = compare_keys(c, left.items.data[i], right.items.data[i])) return order;
        return compare_sizes(left.items.size, right.items.size);
    }
    if (left.is_text()) {
        c.by.spend(c.at, std::min(left.text.size, right.text.size) / 64);
        return order_strings(left.view(), right.view(), string_rule::as_text);
    }
    if (!left.is_object()) return c.by.order(c.at, left, right);
    const auto left_fields = left.members_view();
    const auto right_fields = right.members_view();
    for (std::size_t i = 0; i < left_fields.size() && i < right_fields.size(); ++i)
        if (const int order = compare_keys(c, value::of(left_fields[i].key), value::of(right_fields[i].key))) return order;
    if (const int order = compare_sizes(left_fields.size(), right_fields.size())) return order;
    for (std::size_t i = 0; i < left_fields.size(); ++i)
        if (const int order = compare_keys(c, left_fields[i].what, right_fields[i].what)) return order;
    return 0;
}

std::span<value> own_keys(const call& c, std::span<const value> items) {
    builder<value> result{c, items.size()};
    for (const value& item : items) result.push(sort_key(c, item));
    return result.items();
}

std::span<value> closure_keys(const call& c, std::span<const value> items) {
    builder<value> result{c, items.size()};
    for (std::size_t i = 0; i < items.size(); ++i) result.push(sort_key(c, c.by.apply(node_at(c, 1), {items[i], index_value(i)})));
    return result.items();
}

// Replaces timestamps with their instants, unless another string is among the keys: no total order has both rules.
std::span<value> with_instants(const call& c, std::span<value> keys) {
    const auto is_other_string = [](const value& key) { return key.is_text() && !instant_of(key.view()); };
    if (rule_of(c.at) == string_rule::as_text || std::ranges::any_of(keys, is_other_string)) return keys;
    for (value& key : keys)
        if (const auto instant = key.is_text() ? instant_of(key.view()) : std::nullopt) key = value::of(*instant);
    return keys;
}

// Stable in both directions.
position_group sorted_positions(const call& c, std::span<const value> keys, bool is_descending) {
    const auto positions = c.by.memory().array<std::size_t>(keys.size());
    std::iota(positions.begin(), positions.end(), std::size_t{0});
    std::sort(positions.begin(), positions.end(), [&](std::size_t left, std::size_t right) {
        const int order = compare_keys(c, keys[left], keys[right]);
        return order == 0 ? left < right : (order > 0) == is_descending;
    });
    return positions;
}

std::span<position_group> groups_by_key(const call& c, std::span<const value> keys) {
    position_group rest = sorted_positions(c, keys, false);
    builder<position_group> groups{c, keys.size()};
    while (!rest.empty()) {
        std::size_t size = 1;
        while (size < rest.size() && compare_keys(c, keys[rest.front()], keys[rest[size]]) == 0) ++size;
        groups.push(rest.first(size));
        rest = rest.subspan(size);
    }
    return groups.items();
}

value elements_at(const call& c, std::span<const value> items, position_group positions) {
    builder<value> result{c, positions.size()};
    for (const std::size_t position : positions) result.push(items[position]);
    return array_value(result.items());
}

constexpr const char* direction_error = R"(the direction must be "asc" or "desc")";

template <std::size_t Position>
std::shared_ptr<const void> check_direction(const call_site& site) {
    const auto direction = site.literal_text(Position);
    if (site.literal(Position) && direction != "asc" && direction != "desc") site.fail(Position, direction_error);
    return nullptr;
}

// sortBy(items, "price") would give every element the same key, and so do nothing.
std::shared_ptr<const void> check_key(const call_site& site) {
    if (site.literal(1)) site.fail(1, "the key is the same for every element; write an expression such as #.name");
    return check_direction<2>(site);
}

bool is_descending_at(const call& c, std::size_t i) {
    const std::string_view direction = i < c.size() ? string_at(c, i) : "asc";
    if (direction != "asc" && direction != "desc") c.by.fail(node_at(c, i), direction_error);
    return direction == "desc";
}

value sort_elements(const call& c) {
    const auto items = array_at(c, 0);
    return elements_at(c, items, sorted_positions(c, with_instants(c, own_keys(c, items)), is_descending_at(c, 1)));
}

value sort_by(const call& c) {
    const auto items = array_at(c, 0);
    return elements_at(c, items, sorted_positions(c, with_instants(c, closure_keys(c, items)), is_descending_at(c, 2)));
}

value group_by(const call& c) {
    const auto items = array_at(c, 0);
    const auto groups = groups_by_key(c, closure_keys(c, items));
    builder<value> result{c, groups.size()};
    for (const position_group group : groups) result.push(elements_at(c, items, group));
    return array_value(result.items());
}

// An object that has, for each key, the number of its elements or the last of them.
value object_by_key(const call& c, bool is_count) {
    const auto items = array_at(c, 0);
    const auto names = closure_keys(c, items);
    for (value& name : names) name = value::of(c.by.key_of(node_at(c, 1), name));
    const auto groups = groups_by_appearance(c, names);
    builder<member> result{c, groups.size()};
    for (const position_group group : groups)
        result.push({names[group.front()].view(), is_count ? index_value(group.size()) : items[group.back()]});
    return object_value(result.items());
}

value key_by(const call& c) { return object_by_key(c, false); }
value count_by(const call& c) { return object_by_key(c, true); }

value first_of_each_key(const call& c, std::span<const value> items, std::span<const value> keys) {
    const auto groups = groups_by_appearance(c, keys);
    builder<value> result{c, groups.size()};
    for (const position_group group : groups) result.push(items[group.front()]);
    return array_value(result.items());
}

value distinct_elements(const call& c) {
    const auto items = concatenate(c).elements_view();
    return first_of_each_key(c, items, own_keys(c, items));
}

value distinct_by(const call& c) {
    const auto items = array_at(c, 0);
    return first_of_each_key(c, items, closure_keys(c, items));
}

value filter_by_membership(const call& c, bool keeps_members) {
    const auto items = array_at(c, 0);
    const auto others = own_keys(c, array_at(c, 1));
    const position_group positions = sorted_positions(c, others, false);
    builder<value> result{c, items.size()};
    for (const value& item : items) {
        const value key = sort_key(c, item);
        const auto match = std::ranges::partition_point(positions, [&](std::size_t i) { return compare_keys(c, others[i], key) < 0; });
        const bool is_member = match != positions.end() && compare_keys(c, others[*match], key) == 0;
        if (is_member == keeps_members) result.push(item);
    }
    return array_value(result.items());
}

value array_intersection(const call& c) { return filter_by_membership(c, true); }
value array_difference(const call& c) { return filter_by_membership(c, false); }

value extreme_by(const call& c, int sign) {
    const auto items = array_at(c, 0);
    const auto keys = with_instants(c, closure_keys(c, items));
    value best_key;
    value best_item;
    for (std::size_t i = 0; i < items.size(); ++i) {
        if (keys[i].is_null()) continue;
        if (best_key.is_null() || sign * compare_keys(c, keys[i], best_key) > 0) {
            best_key = keys[i];
            best_item = items[i];
        }
    }
    return best_item;
}

value min_by(const call& c) { return extreme_by(c, -1); }
value max_by(const call& c) { return extreme_by(c, 1); }

constexpr function sorting_table[] = {
    {"countBy", 2, 2, false, true, &count_by, &check_key, {1}}, {"difference", 2, 2, false, true, &array_difference},
    {"distinct", 1, 1, false, true, &distinct_elements},        {"distinctBy", 2, 2, false, true, &distinct_by, &check_key, {1}},
    {"groupBy", 2, 2, false, true, &group_by, &check_key, {1}}, {"intersection", 2, 2, false, true, &array_intersection},
    {"keyBy", 2, 2, false, true, &key_by, &check_key, {1}},     {"maxBy", 2, 2, false, true, &max_by, &check_key, {1}},
    {"minBy", 2, 2, false, true, &min_by, &check_key, {1}},     {"sort", 1, 2, false, true, &sort_elements, &check_direction<1>},
    {"sortBy", 2, 3, false, true, &sort_by, &check_key, {1}},   {"union", 2, variadic, false, true, &distinct_elements},
};

}  // namespace

std::span<const position_group> groups_by_appearance(const call& c, std::span<const value> keys) {
    const auto groups = groups_by_key(c, keys);
    std::sort(groups.begin(), groups.end(), [](position_group left, position_group right) { return left.front() < right.front(); });
    return groups;
}

std::span<const function> sorting_functions() noexcept { return sorting_table; }

}  // namespace mqb::core::expressions::collections
