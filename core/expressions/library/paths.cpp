// Functions that read, remove and write the values at paths.
#include "core/expressions/library/field_path.hpp"

#include <array>

namespace mqb::core::expressions::collections {

namespace {

using segment_form = path_segment::form;

bool is_dotted_key(const path_segment& segment, std::string_view key) noexcept { return !key.empty() && segment.dotted_key == key; }

// Finds the paths that can lead into a child of one container. Where both are many, it uses an index of their first segments.
class path_candidates {
public:
    path_candidates(const call& c, std::span<const field_path> paths, std::size_t child_count, bool is_array)
        : call_(c), paths_(paths), unindexed_(paths) {
        if (std::min(paths.size(), child_count) < container_notes::fewest_items) return;
        c.by.spend(c.at, paths.size());
        builder<field_path> unindexed{c, 0};
        builder<hash_index::entry> entries{c, paths.size()};
        const auto add_key = [&](std::string_view key, std::size_t path) {
            c.by.spend(c.at, key.size() / 64);
            entries.push(hash_index::entry_of(hash_of_text(key), path));
        };
        for (std::size_t i = 0; i < paths.size(); ++i) {
            const path_segment& head = paths[i].front();
            if (has_wildcard(paths[i].first(1)) || (is_array && !head.index)) {
                unindexed.push(paths[i]);
            } else if (!is_array) {
                add_key(head.name, i);
                if (!head.dotted_key.empty()) add_key(head.dotted_key, i);
            } else if (const auto position = head.position_in(child_count)) {
                entries.push(hash_index::entry_of(*position, i));
            }
        }
        unindexed_ = unindexed.items();
        index_.emplace(entries.items());
    }

    void for_member(std::string_view key, const auto& visit) const { for_hash(index_ ? hash_of_text(key) : 0, 1 + key.size() / 64, visit); }
    void for_element(std::size_t position, const auto& visit) const { for_hash(position, 1, visit); }

private:
    void for_hash(std::size_t hash, std::size_t steps_per_path, const auto& visit) const {
        call_.by.spend(call_.at, unindexed_.size() * steps_per_path);
        for (const field_path segments : unindexed_) visit(segments);
        if (!index_) return;
        for (const std::uint32_t path : index_->candidates(hash)) {
            call_.by.spend(call_.at, steps_per_path);
            visit(paths_[path]);
        }
    }

    const call& call_;
    std::span<const field_path> paths_;
    std::span<const field_path> unindexed_;
    std::optional<hash_index> index_;
};

// Follows any number of paths through a value at once, so that all indexes refer to the original.
//
// Each container is visited with the non-empty remainders of the paths that lead into it. A child at which a path ends is a match and is
// not entered. A child into which no path leads is not read, and so keeps its original text.
class path_selection {
public:
    enum class action : std::uint8_t { omit, pick, update, collect };

    path_selection(const call& c, action effect) : call_(c), effect_(effect), matches_(c, 0) {}

    [[nodiscard]] value visit(const value& container, std::span<const field_path> paths) {
        const machine::deeper level{call_.by, call_.at};
        builder<field_path> remainders{call_, paths.size()};
        if (container.is_list()) {
            const auto items = elements(call_, container);
            builder<value> result{call_, items.size()};
            const path_candidates candidates{call_, paths, items.size(), true};
            for (std::size_t i = 0; i < items.size(); ++i) {
                remainders.clear();
                candidates.for_element(i, [&](field_path segments) { enter_element(segments, i, items.size(), remainders); });
                if (const auto child = visit_child(items[i], index_value(i), remainders.items())) result.push(*child);
            }
            return array_value(result.items());
        }
        const auto items = fields(call_, container);
        builder<member> result{call_, items.size()};
        const path_candidates candidates{call_, paths, items.size(), false};
        for (const member& item : items) {
            remainders.clear();
            candidates.for_member(item.key, [&](field_path segments) { enter_member(segments, item.key, remainders); });
            if (const auto child = visit_child(item.what, value::of(item.key), remainders.items())) result.push({item.key, *child});
        }
        return object_value(result.items());
    }

    // Of `collect`.
    [[nodiscard]] std::span<const value> matches() const noexcept { return matches_.items(); }

private:
    static void enter_member(field_path segments, std::string_view key, builder<field_path>& remainders) {
        if (segments.front().what == segment_form::any_depth) {
            remainders.push(segments);
            segments = segments.subspan(1);
        }
        const path_segment& head = segments.front();
        if (head.what == segment_form::any_child || head.name == key) remainders.push(segments.subspan(1));
        if (is_dotted_key(head, key)) remainders.push({});
    }

    static void enter_element(field_path segments, std::size_t position, std::size_t size, builder<field_path>& remainders) {
        const bool is_recursive = segments.front().what == segment_form::any_depth;
        const bool applies_to_each = segments.front().what == segment_form::name && !segments.front().index;
        if (is_recursive || applies_to_each) remainders.push(segments);
        if (is_recursive) segments = segments.subspan(1);
        const path_segment& head = segments.front();
        if (head.what == segment_form::any_child || head.position_in(size) == position) remainders.push(segments.subspan(1));
    }

    // None removes the child.
    std::optional<value> visit_child(const value& child, const value& key, std::span<const field_path> remainders) {
        if (std::ranges::any_of(remainders, [](field_path rest) { return rest.empty(); })) {
            if (effect_ == action::omit) return std::nullopt;
            if (effect_ == action::collect) matches_.push(child);
            return effect_ == action::update ? call_.by.apply(node_at(call_, 2), {child, key}) : child;
        }
        if (remainders.empty() || !is_container(child)) return effect_ == action::pick ? std::nullopt : std::optional{child};
        const value result = visit(child, remainders);
        if (effect_ != action::pick || !is_empty_value(call_, result)) return result;
        // An array that a path names keeps its shape, even if nothing in it was picked.
        const bool is_named = std::ranges::any_of(remainders, [](field_path rest) { return rest.front().what != segment_form::any_depth; });
        return is_named && (child.is_list() || key.is_number()) ? std::optional{result} : std::nullopt;
    }

    const call& call_;
    action effect_;
    builder<value> matches_;
};

// The position of the member that the first segment names, or the size if there is none. Removes the segments that it has used.
std::size_t take_member(std::span<const member> items, field_path& segments) {
    const path_segment& head = segments.front();
    segments = segments.subspan(1);
    std::size_t position = items.size();
    for (std::size_t i = 0; i < items.size(); ++i) {
        if (is_dotted_key(head, items[i].key)) {
            segments = {};
            return i;
        }
        if (items[i].key == head.name) position = i;
    }
    return position;
}

// For a path without wildcards.
std::optional<value> value_at_path(const call& c, value current, field_path segments) {
    while (!segments.empty()) {
        if (current.is_object()) {
            const path_segment& head = segments.front();
            if (!head.dotted_key.empty())
                if (const auto whole_key = c.by.find_member(c.at, current, head.dotted_key)) return whole_key;
            const auto child = c.by.find_member(c.at, current, head.name);
            if (!child) return std::nullopt;
            current = *child;
            segments = segments.subspan(1);
        } else if (current.is_list()) {
            const auto items = c.by.elements_of(c.at, current);
            const auto position = segments.front().position_in(items.size());
            if (!position) return std::nullopt;
            current = items[*position];
            segments = segments.subspan(1);
        } else {
            return std::nullopt;
        }
    }
    return current;
}

value write_at_path(const call& c, const value& parent, field_path segments, const value& content) {
    if (segments.empty()) return content;
    const machine::deeper level{c.by, c.at};
    const path_segment& head = segments.front();
    if (parent.is_object() || (parent.is_null() && head.what == segment_form::name)) {
        const auto items = parent.is_null() ? std::span<const member>{} : fields(c, parent);
        builder<member> result{c, items.size() + 1};
        for (const member& item : items) result.push(item);
        const std::size_t position = take_member(items, segments);
        if (position == items.size()) result.push({head.name, {}});
        value& child = result.items()[position].what;
        child = write_at_path(c, child, segments, content);
        return object_value(result.items());
    }
    if (!head.index || (!parent.is_list() && !parent.is_null()))
        c.by.fail(c.at, '"' + abbreviated(head.name) + "\" cannot be set in a value of type " + std::string{type_name(parent.what)});
    const auto items = parent.is_null() ? std::span<const value>{} : elements(c, parent);
    builder<value> result{c, items.size() + 1};
    for (const value& item : items) result.push(item);
    if (head.index == std::ssize(items)) result.push({});
    const auto position = head.position_in(result.items().size());
    if (!position)
        c.by.fail(c.at, "the index " + std::to_string(*head.index) + " is outside an array of length " + std::to_string(items.size()));
    value& child = result.items()[*position];
    child = write_at_path(c, child, segments.subspan(1), content);
    return array_value(result.items());
}

constexpr const char* wildcard_error = R"(this path cannot have a wildcard; to change each element, write update(x, "items[*]", …))";

field_path single_path(const call& c, const value& source) {
    const field_path segments = field_path_of(c, source);
    if (has_wildcard(segments)) c.by.fail(c.at, wildcard_error);
    return segments;
}

const value& container_subject(const call& c) {
    if (!is_container(c[0])) reject_argument(c, 0, "an object or an array");
    return c[0];
}

// Each argument is a path or an array of paths.
value select_paths(const call& c, path_selection::action effect, std::span<const value> arguments) {
    builder<field_path> paths{c, arguments.size()};
    for (const value& argument : arguments) {
        const auto sources = argument.is_list() ? elements(c, argument) : std::span{&argument, 1};
        for (const value& source : sources) paths.push(field_path_of(c, source));
    }
    return path_selection{c, effect}.visit(container_subject(c), paths.items());
}

value omit_paths(const call& c) { return select_paths(c, path_selection::action::omit, c.arguments.subspan(1)); }
value pick_paths(const call& c) { return select_paths(c, path_selection::action::pick, c.arguments.subspan(1)); }
value update_paths(const call& c) { return select_paths(c, path_selection::action::update, c.arguments.subspan(1, 1)); }

std::span<const value> all_matches(const call& c, field_path segments) {
    if (!is_container(c[0])) return {};
    path_selection selection{c, path_selection::action::collect};
    (void)selection.visit(c[0], {&segments, 1});
    return selection.matches();
}

// Lets a lookup in a loop take no memory of the evaluation.
using short_path = std::array<path_segment, 4>;

value get_path(const call& c) {
    const value fallback = c.size() > 2 ? c[2] : value{};
    if (c[1].is_null()) return fallback;
    short_path room;
    const field_path segments = field_path_of(c, c[1], room);
    if (!has_wildcard(segments)) return value_at_path(c, c[0], segments).value_or(fallback);
    const auto matches = all_matches(c, segments);
    return matches.empty() && c.size() > 2 ? fallback : array_value(matches);
}

value has_path(const call& c) {
    if (c[1].is_null()) return value::of(false);
    short_path room;
    const field_path segments = field_path_of(c, c[1], room);
    return value::of(has_wildcard(segments) ? !all_matches(c, segments).empty() : value_at_path(c, c[0], segments).has_value());
}

value set_paths(const call& c) {
    value result = c[0];
    for (std::size_t i = 1; i < c.size(); i += 2) result = write_at_path(c, result, single_path(c, c[i]), c[i + 1]);
    return result;
}

// Reads all sources before it writes a target, so that two fields can swap names.
value rename_paths(const call& c) {
    const value& original = container_subject(c);
    builder<field_path> sources{c, c.size() / 2};
    builder<std::pair<field_path, value>> targets{c, c.size() / 2};
    for (std::size_t i = 1; i < c.size(); i += 2) {
        const field_path source = single_path(c, c[i]);
        const auto content = value_at_path(c, original, source);
        if (!content && (source.size() > 1 || original.is_list()) && !all_matches(c, source).empty())
            c.by.fail(node_at(c, i), R"(the path leads through an array; write update(x, "items[*]", rename(#, "old", "new")))");
        if (!content) continue;
        if (source.size() > 1 && all_matches(c, source).size() > 1)
            c.by.fail(node_at(c, i), "the path is ambiguous: it matches both a nested field and a key with dots; write an array of keys");
        sources.push(source);
        targets.push({single_path(c, c[i + 1]), *content});
    }
    value result = path_selection{c, path_selection::action::omit}.visit(original, sources.items());
    for (const auto& [target, content] : targets.items()) result = write_at_path(c, result, target, content);
    return result;
}

value explode_path(const call& c) {
    const field_path segments = single_path(c, c[1]);
    const value array = value_at_path(c, c[0], segments).value_or(value{});
    if (!array.is_list())
        c.by.fail(c.at, "the value at " + c.by.described(node_at(c, 1)) + " must be an array, but is of type " +
                            std::string{type_name(array.what)});
    const auto items = elements(c, array);
    builder<value> result{c, items.size()};
    for (const value& item : items) result.push(write_at_path(c, c[0], segments, item));
    return array_value(result.items());
}

void check_path_literal(const call_site& site, std::size_t i, const value* literal, bool allows_wildcard) {
    if (!literal || literal->is_list() || literal->is_number()) return;
    if (!literal->is_text()) site.fail(i, R"(a path must be a string such as "a.b" or an array of keys and integers)");
    arena scratch{workspace::most_memory};
    const field_path segments = parse_field_path(literal->view(), scratch);
    if (segments.empty()) site.fail(i, invalid_path_message(literal->view()));
    if (!allows_wildcard && has_wildcard(segments)) site.fail(i, wildcard_error);
}

// omit($root, password) would take the password for a path, and keep it.
void check_path_is_quoted(const call_site& site, std::size_t i) {
    if (site.program.nodes[site.arguments[i]].what == op::field)
        site.fail(i, "put the path in quotes; to take it from this field, write string(field), or array(field) for an array");
}

void check_path_list(const call_site& site, std::size_t i) {
    check_path_is_quoted(site, i);
    const value* const literal = site.literal(i);
    check_path_literal(site, i, literal, true);
    if (!literal || !literal->is_list()) return;
    for (const value& item : literal->elements_view()) check_path_literal(site, i, &item, true);
}

std::shared_ptr<const void> check_selection(const call_site& site) {
    for (std::size_t i = 1; i < site.size(); ++i) check_path_list(site, i);
    return nullptr;
}

std::shared_ptr<const void> check_update(const call_site& site) {
    check_path_list(site, 1);
    return nullptr;
}

template <bool AllowsWildcard>
std::shared_ptr<const void> check_one_path(const call_site& site) {
    check_path_literal(site, 1, site.literal(1), AllowsWildcard);
    return nullptr;
}

std::shared_ptr<const void> check_set(const call_site& site) {
    if (site.size() % 2 == 0) site.fail(site.size() - 1, "this path must be followed by its value");
    for (std::size_t i = 1; i < site.size(); i += 2) check_path_literal(site, i, site.literal(i), false);
    return nullptr;
}

std::shared_ptr<const void> check_rename(const call_site& site) {
    if (site.size() % 2 == 0) site.fail(site.size() - 1, "this path must be followed by its new path");
    for (std::size_t i = 1; i < site.size(); ++i) {
        check_path_is_quoted(site, i);
        check_path_literal(site, i, site.literal(i), false);
    }
    return nullptr;
}

constexpr function path_table[] = {
    {"explode", 2, 2, false, true, &explode_path, &check_one_path<false>},
    {"get", 2, 3, true, true, &get_path, &check_one_path<true>},
    {"has", 2, 2, true, true, &has_path, &check_one_path<true>},
    {"omit", 2, variadic, false, true, &omit_paths, &check_selection},
    {"pick", 2, variadic, false, true, &pick_paths, &check_selection},
    {"rename", 3, variadic, false, true, &rename_paths, &check_rename},
    {"set", 3, variadic, true, true, &set_paths, &check_set},
    {"update", 3, 3, false, true, &update_paths, &check_update, {2}},
};

}  // namespace

std::span<const function> path_functions() noexcept { return path_table; }

}  // namespace mqb::core::expressions::collections
