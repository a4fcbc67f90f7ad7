#include "host/config/repair/move_edits.hpp"

#include "host/config/equivalents.hpp"
#include "host/config/repair/place_schema.hpp"

#include <algorithm>
#include <format>
#include <set>

namespace mqb::config::repair {

namespace {

constexpr std::size_t longest_run = 24;
constexpr std::size_t most_levels = 4;

using key_run = std::span<const entry>;

std::string names_of(key_run run) {
    std::string names;
    for (const entry& one : run) {
        if (!names.empty()) names += &one == &run.back() ? " and " : ", ";
        names += '"' + one.key + '"';
    }
    return names;
}

tree_edit moving(key_run run, std::string cause, const node* old, node_ptr fresh) {
    tree_edit edit{std::move(cause), old, std::move(fresh), evidence::all_keys};
    for (const entry& one : run) edit.keys.push_back(one.at);
    edit.moves_keys = true;
    edit.at = run.front().at;
    return edit;
}

// The runs that start with this key, the shortest first.
std::vector<key_run> runs_from(const member_place& member) {
    const key_run rest = key_run{member.owner->entries}.subspan(member.index);
    std::vector<key_run> runs;
    for (std::size_t size = 1; size <= std::min(rest.size(), longest_run); ++size) runs.push_back(rest.first(size));
    if (rest.size() > longest_run) runs.push_back(rest);
    return runs;
}

// Appends the run to the value of `outer`, or to its last member `levels` deeper. Returns the new value, or null, and the last key above.
std::pair<node_ptr, std::string> with_appended(const member_place& outer, key_run run, std::size_t levels) {
    const node_ptr& value = outer.value();
    if (levels == 0 && value->is_omitted) return {map_node({run.begin(), run.end()}, outer.at()), std::string{outer.key()}};
    if (levels == 0 && value->what == shape::map) return {with_entries(*value, value->entries.size(), 0, run), std::string{outer.key()}};
    const std::size_t size = value->entries.size() + value->items.size();
    if (levels == 0 || size == 0) return {};
    const member_place last{value, size - 1};
    auto [inner, key] = with_appended(last, run, levels - 1);
    if (!inner) return {};
    return {with_member(last, std::move(inner)), key.empty() ? std::string{outer.key()} : key};
}

void move_under(const member_place& member, key_run run, std::size_t sibling, std::size_t levels, std::vector<tree_edit>& edits) {
    const member_place target{member.owner, sibling};
    const auto [value, key] = with_appended(target, run, levels);
    if (!value) return;
    tree_edit edit = moving(run, std::format("indent {} under \"{}\"", names_of(run), key), member.owner.get(),
                            with_entries(*with_member(target, value), member.index, run.size(), {}));
    if (sibling + 1 != member.index) {
        edit.cause = std::format("move {} under \"{}\"", names_of(run), key);
    } else if (target.value()->is_omitted) {
        edit.proof = evidence::any_key;
        edit.cause_if_free = edit.cause;
    } else {
        edit.cause_if_free = std::format("unknown key; if it belongs to \"{}\", indent it", key);
    }
    edits.push_back(std::move(edit));
}

void move_inwards(const member_place& member, std::vector<tree_edit>& edits) {
    const std::vector<key_run> runs = runs_from(member);
    if (member.index > 0) {
        for (std::size_t levels = 0; levels < most_levels; ++levels)
            for (const key_run run : runs) move_under(member, run, member.index - 1, levels, edits);
    }
    for (std::size_t sibling = 0; sibling < std::min(member.owner->entries.size(), longest_run); ++sibling) {
        if (sibling == member.index || sibling + 1 == member.index) continue;
        move_under(member, runs.front(), sibling, 0, edits);
        move_under(member, runs.front(), sibling, 1, edits);
    }
}

// The value of `way[level]` without the run, which starts at the end of `way`. Null if that leaves an empty list item.
node_ptr without_run(const trail& way, std::size_t level, std::size_t size) {
    node_ptr value = with_member(way.back(), nullptr);
    if (size > 1) value = with_member({with_entries(*way.back().owner, way.back().index + 1, size - 1, {}), way.back().index}, nullptr);
    for (std::size_t i = way.size() - 2;; --i) {
        if (way[i].is_item() && value->is_omitted) value = nullptr;
        if (i == level) return value;
        value = with_member(way[i], std::move(value));
    }
}

void move_behind(const trail& way, std::size_t level, key_run run, std::vector<tree_edit>& edits) {
    const member_place& outer = way[level];
    const node_ptr rest = without_run(way, level, run.size());
    if (!rest) return;
    const node_ptr owner = with_member(outer, rest);
    if (outer.is_item()) {
        if (level + 2 == way.size() && way.back().index == 0) return;  // the steps would change their order
        auto list = std::make_shared<node>(*owner);
        list->items.insert(list->items.begin() + static_cast<std::ptrdiff_t>(outer.index + 1),
                           map_node({run.begin(), run.end()}, outer.at()));
        edits.push_back(moving(run, std::format(R"("{}" needs a list item of its own, which starts with "- ")", run.front().key),
                               outer.owner.get(), list));
        edits.back().adds_level = true;
        return;
    }
    const bool is_one = run.size() == 1;
    edits.push_back(moving(run,
                           std::format("{} {} indented too far, and {} beside \"{}\"", names_of(run), is_one ? "is" : "are",
                                       is_one ? "belongs" : "belong", outer.key()),
                           outer.owner.get(), with_entries(*owner, outer.index + 1, 0, run)));
    if (rest->is_omitted) edits.back().proof = evidence::none;  // it must not trade the error for an empty value
}

void move_outwards(const trail& way, std::vector<tree_edit>& edits) {
    const std::vector<key_run> runs = runs_from(way.back());
    // Other tools enable single features with this key. Taken from there, it would disable the route.
    const std::size_t max_levels = way.back().key() == "enabled" ? 1 : most_levels;
    for (std::size_t levels = 1; levels < way.size() && levels <= max_levels; ++levels)
        for (const key_run run : runs) move_behind(way, way.size() - 1 - levels, run, edits);
}

void put_under(const member_place& member, key_run run, const std::string& key, bool may_be_free, std::vector<tree_edit>& edits) {
    const position at{member.at().line, std::max(member.at().column, 2U) - 1, member.at().source};
    const entry wrapper{key, at, map_node({run.begin(), run.end()}, at)};
    tree_edit edit = moving(run, std::format("put {} under \"{}\"", names_of(run), key), member.owner.get(),
                            with_entries(*member.owner, member.index, run.size(), {&wrapper, 1}));
    if (may_be_free) edit.cause_if_free = edit.cause;
    edits.push_back(std::move(edit));
}

void name_route(const trail& way, std::vector<tree_edit>& edits) {
    if (way.size() != 2 || way.front().key() != "routes" || way.back().owner->find("input") == nullptr) return;
    put_under({way.back().owner, 0}, way.back().owner->entries, "main", false, edits);
    edits.back().cause = R"(a route under "routes" needs a name, with its keys under it)";
}

// Adds the level that the user has left out.
void add_level(const trail& way, const known_types& types, std::vector<tree_edit>& edits) {
    const member_place& member = way.back();
    const std::vector<key_run> runs = runs_from(member);
    if (way.size() == 1)
        for (const key_run run : runs) put_under(member, run, "routes", false, edits);
    name_route(way, edits);
    const schema* const options = schema_at(std::span{way}.first(way.size() - 1), types);
    if (options == nullptr) return;
    const bool is_all_unknown = std::ranges::none_of(member.owner->entries, [&](const entry& one) { return options->find(one.key); });
    for (const property& option : options->properties) {
        const bool is_free = option.what.takes_others && is_all_unknown && member.index == 0 && option.what.takes(is_object);
        if (is_free) put_under(member, runs.back(), option.name, true, edits);
        if (!option.what.is_endpoint && option.what.find(member.key()) == nullptr) continue;
        if (way.size() > 1 && way[way.size() - 2].key() == option.name) continue;
        for (const key_run run : runs) {
            put_under(member, run, option.name, false, edits);
            edits.back().adds_level = !option.what.is_endpoint;
        }
    }
}

// Removes a level that we do not have, such as `config:` or a name above the type.
void remove_level(const member_place& member, std::vector<tree_edit>& edits) {
    const node& inner = member.value()->items.size() == 1 ? *member.value()->items.front() : *member.value();
    if (inner.entries.empty()) return;
    tree_edit edit = moving(inner.entries, std::format("there is no level \"{}\"; write its keys in its place", member.key()),
                            member.owner.get(), with_entries(*member.owner, member.index, 1, inner.entries));
    edit.at = member.at();
    edit.proof = evidence::any_key;
    if (is_listed("extra_level", member.key()) || (member.owner->entries.size() == 1 && inner.find("type") != nullptr)) {
        edit.proof = evidence::pattern;
        edit.keys.clear();
    }
    edits.push_back(std::move(edit));
}

node_ptr with_step(const node_ptr& map, const entry& step) {
    const node_ptr item = map_node({step}, step.at);
    const auto steps = std::ranges::find(map->entries, "steps", &entry::key);
    if (steps == map->entries.end()) {
        const entry added{"steps", step.at, list_node({item}, step.at)};
        const auto output = std::ranges::find(map->entries, "output", &entry::key);
        return with_entries(*map, static_cast<std::size_t>(output - map->entries.begin()), 0, {&added, 1});
    }
    if (steps->value->what != shape::list && !steps->value->is_omitted) return nullptr;
    std::vector<node_ptr> items = steps->value->items;
    items.push_back(item);
    const position at = steps->value->is_omitted ? steps->at : steps->value->at;
    return with_member({map, static_cast<std::size_t>(steps - map->entries.begin())}, list_node(std::move(items), at));
}

}  // namespace

void make_step(const trail& way, const entry& step, std::vector<tree_edit>& edits) {
    const std::string cause = step.key == way.back().key() ? std::format(R"("{}" is a step, so list it under "steps")", step.key)
                                                           : std::format(R"(unknown key; the step "{}" does that)", step.key);
    const auto propose = [&](const node_ptr& old, const node_ptr& rest) {
        edits.push_back(moving({&step, 1}, cause, old.get(), with_step(rest, step)));
        edits.back().proof = evidence::none;
    };
    propose(way.back().owner, with_member(way.back(), nullptr));
    if (way.size() < 2 || way[way.size() - 2].is_item()) return;
    const member_place& outer = way[way.size() - 2];
    propose(outer.owner, with_member(outer, with_member(way.back(), nullptr)));
}

void move_outer_key(const trail& way, std::vector<tree_edit>& edits) {
    const trail outer{way.begin(), way.end() - 1};
    if (outer.empty() || outer.back().is_item()) return;
    const std::size_t first = edits.size();
    move_inwards(outer.back(), edits);
    move_outwards(outer, edits);
    name_route(outer, edits);
    for (tree_edit& edit : std::span{edits}.subspan(first)) edit.cause_if_free.clear();
}

void move_key(const trail& way, const known_types& types, std::vector<tree_edit>& edits) {
    const member_place& member = way.back();
    move_inwards(member, edits);
    if (member.value()->is_omitted && member.index + 1 < member.owner->entries.size())
        move_inwards({member.owner, member.index + 1}, edits);
    move_outwards(way, edits);
    add_level(way, types, edits);
    make_step(way, member.owner->entries[member.index], edits);
    remove_level(member, edits);
}

}  // namespace mqb::config::repair
