#include "host/config/repair/structure_edits.hpp"

#include "host/config/equivalents.hpp"
#include "host/config/foreign_syntax.hpp"
#include "host/config/repair/place_schema.hpp"
#include "host/config/repair/value_edits.hpp"
#include "host/config/surface/option_tree.hpp"

#include <algorithm>
#include <format>

namespace mqb::config::repair {

namespace {

constexpr std::size_t most_restructured_members = 200;

bool stands_for(const entry& one, std::string_view ours) {
    return one.key == ours || std::ranges::contains(equivalent_names(one.key), ours);
}

const property* option_named(const schema& options, std::string theirs) {
    std::vector<std::string> names = equivalent_names(theirs);
    std::ranges::replace(theirs, '.', '_');
    names.insert(names.begin(), theirs);
    for (const std::string& name : names)
        if (const property* const option = options.find(name)) return option;
    return nullptr;
}

// Appends the options that the members of `group` stand for. False if one of them has no equivalent.
bool append_flattened(const entry& group, const std::string& path, const schema& options, std::vector<entry>& into) {
    if (group.value->entries.empty() || group.value->entries.size() > most_restructured_members) return false;
    for (const entry& one : group.value->entries) {
        const std::string own_path = path + '.' + one.key;
        if (const std::optional<entry> ours = equivalent_entry(one); ours && options.find(ours->key) != nullptr) {
            into.push_back(*ours);
            continue;
        }
        const property* option = option_named(options, own_path);
        if (option == nullptr && is_implied(entry{own_path, one.at, one.value})) continue;
        // Alone, `enabled: true` asks for the feature that the group names, such as TLS.
        const bool is_only_switch = one.key == "enabled" && std::ranges::all_of(group.value->entries, is_implied);
        if (option == nullptr && is_implied(one) && !is_only_switch) continue;
        if (option == nullptr) option = option_named(options, one.key);
        if (option == nullptr && is_listed("main_key", one.key)) option = option_named(options, group.key);
        if (one.value->what == shape::map && (option == nullptr || !option->what.takes(is_object))) {
            if (!append_flattened(one, own_path, options, into)) return false;
            continue;
        }
        if (option == nullptr) return false;
        const bool takes_one = one.value->items.size() == 1 && !option->what.takes(is_array);
        into.push_back({option->name, one.at, takes_one ? one.value->items.front() : one.value});
    }
    return true;
}

// The column in `orders-${row:tenant}`, or nothing.
std::string column_in_name(std::string_view name) {
    constexpr std::string_view opening = "${row:";
    const std::size_t start = name.find(opening);
    if (start == std::string_view::npos) return {};
    name.remove_prefix(start + opening.size());
    return std::string{name.substr(0, name.find_first_of(":}"))};
}

// `[a, b]` as rows with one column. Null for other values.
node_ptr values_as_rows(const node& values, const std::string& column) {
    std::vector<node_ptr> rows;
    for (const node_ptr& item : values.items) {
        if (item->what != shape::scalar) return nullptr;
        rows.push_back(map_node({{column, item->at, item}}, item->at));
    }
    return rows.empty() ? nullptr : list_node(std::move(rows), values.at);
}

// `{a: {region: eu}}` as rows that have their key in `column`. Null for other values.
node_ptr named_rows_as_list(const node& named, const std::string& column) {
    std::vector<node_ptr> rows;
    for (const entry& one : named.entries) {
        if (one.value->what != shape::map) return nullptr;
        const entry name{column, one.at, scalar_node(one.key, one.at)};
        const node_ptr row = with_entries(*one.value, 0, 0, {&name, 1});
        rows.push_back(row ? row : one.value);
    }
    return rows.empty() ? nullptr : list_node(std::move(rows), named.at);
}

std::vector<node_ptr> row_forms(const node_ptr& rows, const std::string& column) {
    std::vector<node_ptr> forms{values_as_rows(*rows, column), named_rows_as_list(*rows, column)};
    if (rows->what == shape::map) forms.push_back(list_node({rows}, rows->at));
    if (rows->entries.size() == 1) {
        const entry& only = rows->entries.front();
        forms.push_back(values_as_rows(*only.value, only.key));
        forms.push_back(only.value);
    }
    std::erase(forms, nullptr);
    return forms;
}

}  // namespace

void flatten_options(const trail& way, const known_types& types, std::vector<tree_edit>& edits) {
    const member_place& member = way.back();
    const schema* const options = schema_at(std::span{way}.first(way.size() - 1), types);
    if (options == nullptr || member.is_item()) return;
    const entry& group = member.owner->entries[member.index];
    std::vector<entry> flat;
    if (!append_flattened(group, group.key, *options, flat)) return;
    if (flat.empty() && (options->is_endpoint || member.owner->entries.size() == 1)) return;
    tree_edit edit{std::format("there is no level \"{}\"; write its options in its place, with our names", group.key), member.owner.get(),
                   with_entries(*member.owner, member.index, 1, flat), evidence::all_keys};
    if (flat.empty()) edit.cause = std::format("\"{}\" is not needed, because it asks for what happens anyway", group.key);
    for (const entry& one : flat) edit.keys.push_back(one.at);
    edit.at = member.at();
    edits.push_back(std::move(edit));
}

void translate_cases(const trail& way, std::vector<tree_edit>& edits) {
    const auto is_switch = [](const member_place& one) { return one.key() == "switch"; };
    const auto owner = std::find_if(way.rbegin(), way.rend(), is_switch);
    if (owner == way.rend()) return;
    const bool is_bare_list = owner->value()->what == shape::list;
    if (!is_bare_list && owner == way.rbegin()) return;
    const member_place& member = is_bare_list ? *owner : *std::prev(owner);
    const node& theirs = *member.value();
    if (theirs.items.empty() || theirs.items.size() > most_restructured_members) return;
    std::vector<node_ptr> cases;
    std::vector<entry> ours;
    for (const node_ptr& item : theirs.items) {
        const auto condition = std::ranges::find_if(item->entries, [](const entry& one) { return stands_for(one, "if"); });
        const auto output = std::ranges::find_if(item->entries, [](const entry& one) { return stands_for(one, "to"); });
        const bool is_default = condition == item->entries.end();
        if (output == item->entries.end() || item->entries.size() != (is_default ? 1U : 2U) || !ours.empty()) return;
        if (is_default)
            ours.push_back({"default", output->at, output->value});
        else
            cases.push_back(map_node({{"if", condition->at, condition->value}, {"to", output->at, output->value}}, item->at));
    }
    ours.insert(ours.begin(), {"when", member.at(), list_node(std::move(cases), theirs.at)});
    const node_ptr fresh =
        is_bare_list ? with_member(member, map_node(ours, theirs.at)) : with_entries(*member.owner, member.index, 1, ours);
    const bool is_other_list = !is_bare_list && member.key() != "when";
    edits.push_back({R"(conditions are listed under "when", each with "if" and "to"; "default" takes the other messages)",
                     member.owner.get(), fresh, is_other_list ? evidence::pattern : evidence::none});
}

void unwrap_output(const trail& way, std::vector<tree_edit>& edits) {
    const member_place& member = way.back();
    const node_ptr& value = member.value();
    const auto propose = [&](const node& output, const entry& step) {
        if (output.what != shape::map || member.owner->entries.size() != 1) return;
        const entry steps{"steps", member.at(), list_node({map_node({step}, step.at)}, member.at())};
        const node_ptr both = with_entries(output, output.entries.size(), 0, {&steps, 1});
        if (!both) return;
        tree_edit edit{std::format(R"(there is no output "{}"; the step "{}" does that)", member.key(), step.key), member.owner.get(),
                       map_node(both->entries, member.owner->at), evidence::pattern};
        edit.at = member.at();
        edits.push_back(std::move(edit));
    };
    if (is_listed("fallback_output", member.key()) && value->items.size() == 2)
        propose(*value->items.front(), {"dlq", member.at(), map_node({{"endpoint", member.at(), value->items.back()}}, member.at())});
    const auto inner = std::ranges::find(value->entries, "output", &entry::key);
    if (member.key() != "retry" || inner == value->entries.end()) return;
    propose(*inner->value, {"retry", member.at(), with_entries(*value, static_cast<std::size_t>(inner - value->entries.begin()), 1, {})});
}

void reshape_rows(const trail& way, std::vector<tree_edit>& edits) {
    if (way.size() < 2 || way.front().key() != "routes" || way[1].is_item()) return;
    const member_place& route = way[1];
    const std::vector<entry>& keys = route.value()->entries;
    const auto rows = std::ranges::find_if(keys, [](const entry& one) { return stands_for(one, "for_each"); });
    if (rows == keys.end()) return;
    const auto propose = [&](std::string cause, const node_ptr& value) {
        const entry ours{"for_each", rows->at, value};
        tree_edit edit{std::move(cause), route.value().get(),
                       with_entries(*route.value(), static_cast<std::size_t>(rows - keys.begin()), 1, {&ours, 1})};
        edit.at = rows->at;
        edits.push_back(std::move(edit));
    };
    if (rows->key != "for_each") propose(R"(the rows of a route are listed under "for_each")", rows->value);
    const std::string column = column_in_name(route.key());
    if (column.empty()) {
        for (const std::string& name : row_templates(route.key())) {
            const entry renamed{name, route.at(), route.value()};
            edits.push_back({"a column of the row needs a ${row:…} token", route.owner.get(),
                             with_entries(*route.owner, route.index, 1, {&renamed, 1})});
        }
        return;
    }
    if (rows->value->entries.size() + rows->value->items.size() > most_restructured_members) return;
    for (const node_ptr& form : row_forms(rows->value, column))
        propose(R"("for_each" takes a list of rows, each a map of its columns, or the path of a file)", form);
}

}  // namespace mqb::config::repair
