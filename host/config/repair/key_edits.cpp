#include "host/config/repair/key_edits.hpp"

#include "host/config/equivalents.hpp"
#include "host/config/near_match.hpp"
#include "host/config/repair/assignments.hpp"
#include "host/config/repair/move_edits.hpp"
#include "host/config/repair/place_schema.hpp"
#include "host/config/repair/token_edits.hpp"
#include "host/config/repair/value_edits.hpp"
#include "host/config/settings.hpp"
#include "host/config/surface/option_tree.hpp"
#include "host/config/surface/vocabulary.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>
#include <format>

namespace mqb::config::repair {

namespace {

constexpr std::size_t most_translated_options = 20;

// The name that an error proposes. Only the search for plugins knows the names of all types.
std::string proposed_name(std::string_view error) {
    for (const std::string_view phrase : {"did you mean ", "; use "}) {
        const std::size_t at = error.find(phrase);
        if (at == std::string_view::npos) continue;
        const std::string_view rest = error.substr(at + phrase.size());
        return std::string{base::trim(rest.substr(0, rest.find_first_of("? ,")), "\"")};
    }
    return {};
}

// Splits `timeout_ms` into its name and the unit of its value.
std::pair<std::string, std::string> name_and_unit(const std::string& key) {
    const std::size_t cut = key.find_last_of("_.");
    const std::string last = cut == std::string::npos ? std::string{} : key.substr(cut + 1);
    if (last == "ms" || last == "millis") return {key.substr(0, cut), "ms"};
    if (last == "secs" || last == "seconds" || last == "sec") return {key.substr(0, cut), "s"};
    return {key, ""};
}

std::vector<std::string> possible_names(const trail& way, const finding& error, const known_types& types) {
    const std::string key{way.back().key()};
    const auto [stem, unit] = name_and_unit(key);
    std::vector<std::string> known{"routes", "steps", "name", "when", "on_error", "fanin"};
    if (way.size() == 1) known.append_range(setting_names());
    if (const schema* const options = schema_at(std::span{way}.first(way.size() - 1), types))
        known.append_range(preferred_names(*options, 3));

    std::vector<std::string> names = equivalent_names(stem);
    const bool is_at_error = way.back().at().line == error.at.line && way.back().at().column == error.at.column;
    if (is_at_error) names.push_back(proposed_name(error.text));
    if (!unit.empty()) names.push_back(stem);
    if (way.size() > 1 || !is_setting(key)) names.push_back(near_match(key, known));
    std::vector<std::string> distinct;
    for (std::string& name : names)
        if (!name.empty() && name != key && !std::ranges::contains(distinct, name)) distinct.push_back(std::move(name));
    if (key.contains('.')) distinct.push_back(key);  // the dots stand for levels
    return distinct;
}

// The map with this entry under another name, which can have dots between levels.
node_ptr with_renamed(const member_place& member, const std::string& name, const node_ptr& value) {
    const entry renamed{name, member.at(), value};
    if (!name.contains('.')) return with_entries(*member.owner, member.index, 1, {&renamed, 1});
    if (find_entry(*member.owner, name) != nullptr) return nullptr;
    const std::string outer = name.substr(0, name.find('.'));
    auto map = std::make_shared<node>(*member.owner);
    const entry* const present = map->find(outer);
    if (present != nullptr && outer != member.key()) {
        if (present->value->what != shape::map) return nullptr;
        map->entries.erase(map->entries.begin() + static_cast<std::ptrdiff_t>(member.index));
    } else {
        map->entries[member.index] = {outer, member.at(), map_node({}, member.at())};
    }
    put_entry(*map, name, renamed);
    return map;
}

std::string rename_cause(const finding& error, const std::string& name) {
    if (proposed_name(error.text) == name) return error.text;
    return std::format("unknown key (did you mean \"{}\"?)", name);
}

// Other tools give the port and the database options of their own.
void join_address(const trail& way, std::vector<tree_edit>& edits) {
    const member_place& member = way.back();
    const node& map = *member.owner;
    const auto part = [&](std::string_view ours) -> const entry* {
        const auto is_part = [&](const entry& one) {
            return one.value->what == shape::scalar && (one.key == ours || std::ranges::contains(equivalent_names(one.key), ours));
        };
        const auto found = std::ranges::find_if(map.entries, is_part);
        return found == map.entries.end() ? nullptr : &*found;
    };
    // The result takes the place of the first part.
    const auto propose = [&](std::string cause, const std::string& key, std::string text, std::vector<const entry*> parts) {
        std::erase(parts, nullptr);
        if (!std::ranges::contains(parts, &map.entries[member.index])) return;
        const entry& first = *parts.front();
        const entry joined{key, first.at, scalar_node(std::move(text), first.value->at)};
        std::vector<entry> entries;
        for (const entry& one : map.entries) {
            if (&one == &first) entries.push_back(joined);
            if (!std::ranges::contains(parts, &one)) entries.push_back(one);
        }
        edits.push_back({std::move(cause), &map, with_entries(map, 0, map.entries.size(), entries), evidence::all_keys, {first.at}});
    };
    const entry* const host = part("url");
    const entry* const port = part("port");
    const entry* const database = part("database");
    if (host == nullptr) {
        if (port != nullptr) propose(R"(the port goes with an address in "listen")", "listen", "127.0.0.1:" + port->value->text, {port});
        return;
    }
    const std::string address = host->value->text + (port == nullptr ? "" : ':' + port->value->text);
    if (port != nullptr) propose(R"(the host and the port go together in "url")", "url", address, {host, port});
    if (database == nullptr || way.size() < 2) return;
    const std::string scheme = address.contains("://") ? "" : std::format("{}://", way[way.size() - 2].key());
    propose(R"(the host, the port and the database go together in "url")", "url", scheme + address + '/' + database->value->text,
            {host, port, database});
}

// The option of `step` that `inner` stands for under the key `outer` of another tool.
entry as_step_option(const entry& inner, std::string_view outer, const std::string& step) {
    const auto [stem, unit] = name_and_unit(inner.key);
    const std::string prefix = step + '.';
    for (const std::string& theirs : {std::format("{}.{}", outer, stem), stem})
        for (const std::string& ours : equivalent_names(theirs))
            if (ours.starts_with(prefix)) return {ours.substr(prefix.size()), inner.at, value_forms(inner.value, unit).front()};
    return inner;
}

}  // namespace

void translate_to_step(const trail& way, std::vector<tree_edit>& edits) {
    const member_place& member = way.back();
    const node& theirs = *member.value();
    if (theirs.entries.size() > most_translated_options || (way.size() > 1 && way[way.size() - 2].is_item())) return;
    std::vector<std::string> steps = equivalent_names(member.key());
    steps.emplace_back(member.key());
    // An input refuses most of these steps, so only a valid result counts there.
    const bool is_on_input = std::ranges::contains(way, "input", &member_place::key);
    for (const std::string& step : steps) {
        std::vector<entry> options;
        std::vector<position> translated;
        for (const entry& inner : theirs.entries) {
            options.push_back(as_step_option(inner, member.key(), step));
            if (options.back().key != inner.key) translated.push_back(inner.at);
        }
        const node_ptr map = translated.empty() ? nullptr : with_entries(theirs, 0, theirs.entries.size(), options);
        if (!map) continue;
        const std::size_t first = edits.size();
        make_step(way, {step, member.at(), map}, edits);
        for (tree_edit& edit : std::span{edits}.subspan(first)) {
            edit.keys = translated;
            if (!is_on_input) edit.proof = evidence::all_keys;
        }
    }
}

void rename_key(const trail& way, const finding& error, const known_types& types, std::vector<tree_edit>& edits) {
    const member_place& member = way.back();
    join_address(way, edits);
    if (const std::optional<entry> ours = equivalent_entry(member.owner->entries[member.index])) {
        tree_edit edit{rename_cause(error, ours->key), member.owner.get(), with_renamed(member, ours->key, ours->value)};
        edit.at = member.at();
        edits.push_back(std::move(edit));
    }
    std::vector<node_ptr> values = value_forms(member.value(), name_and_unit(std::string{member.key()}).second);
    // Only the key tells whether a script starts with the message.
    const std::string ours = assignments_as_expression(member.value()->text, is_listed("empty_script", member.key()));
    if (!ours.empty() && is_listed("script_key", member.key())) values.insert(values.begin(), scalar_node(ours, member.value()->at));
    // The value of `key_field` names a field, where ours would be fixed text.
    if (const std::string token = as_field_token(member.value()->text); !token.empty() && is_listed("field_key", member.key()))
        values.insert(values.begin(), with_text(member.value(), token));
    for (const std::string& name : possible_names(way, error, types)) {
        const std::size_t dot = name.find('.');
        const std::string cause = name == member.key() ? "a dot in a key does not nest it" : rename_cause(error, name);
        for (const node_ptr& value : values) {
            tree_edit edit{cause, member.owner.get(), with_renamed(member, name, value), evidence::all_keys, {member.at()}};
            edit.is_whole_fix = value == member.value() && dot == std::string::npos;
            edit.at = member.at();
            edits.push_back(std::move(edit));
            if (dot != std::string::npos && name != member.key())
                make_step(way, {name.substr(0, dot), member.at(), map_node({{name.substr(dot + 1), member.at(), value}}, member.at())},
                          edits);
        }
    }
}

void unwrap_type(const trail& way, const known_types& types, std::vector<tree_edit>& edits) {
    // The options of a component, a route or a setting have no type among them.
    const schema* const options_here = schema_at(std::span{way}.first(way.size() - 1), types);
    if (options_here != nullptr && !options_here->is_endpoint) return;
    if (way.size() == 2 && way.front().key() != "coordinator" && is_setting(way.front().key())) return;
    const node& map = *way.back().owner;
    const auto names_type = [](const entry& one) {
        const auto is_part = [](char c) { return base::is_alphanumeric(c) || c == '_'; };
        return is_listed("type_key", one.key) && !one.value->text.empty() && std::ranges::all_of(one.value->text, is_part);
    };
    const auto type = std::ranges::find_if(map.entries, names_type);
    if (type == map.entries.end()) return;
    const std::string& name = type->value->text;
    const position at = type->value->at;
    // A key such as `name` can be an option of the type, or stand beside it.
    for (const bool keeps_only_steps : {false, true}) {
        std::vector<entry> options;
        std::vector<entry> beside;
        for (const entry& one : map.entries) {
            const bool stays = keeps_only_steps ? one.key == "steps" : is_listed("beside_type", one.key);
            if (&one != &*type) (stays ? beside : options).push_back(one);
        }
        const bool has_own_map = options.size() == 1 && (options.front().key == name || options.front().key == "config");
        beside.insert(beside.begin(), {name, at, has_own_map ? options.front().value : map_node(std::move(options), at)});
        tree_edit edit{std::format(R"(the type is a key, with the options under it: write "{0}:" instead of "{1}: {0}")", name, type->key),
                       &map, with_entries(map, 0, map.entries.size(), beside), evidence::pattern};
        edit.at = type->at;
        edits.push_back(std::move(edit));
    }
}

void move_to_properties(const trail& way, const known_types& types, std::vector<tree_edit>& edits) {
    const member_place& member = way.back();
    const schema* const options = schema_at(std::span{way}.first(way.size() - 1), types);
    const bool is_map = is_listed("properties_key", member.key()) && member.value()->what == shape::map;
    const bool is_property = member.key().contains('.') || is_listed("property", member.key());
    if (options == nullptr || (!is_map && !is_property)) return;
    if (std::ranges::any_of(equivalent_names(member.key()), [&](const std::string& ours) { return options->find(ours); })) return;
    const std::string_view side = std::ranges::contains(way, "input", &member_place::key) ? "input_properties" : "output_properties";
    const auto option = std::ranges::find_if(options->properties, [&](const property& one) { return is_listed(side, one.name); });
    if (option == options->properties.end()) return;
    std::vector<entry> moved = member.value()->entries;
    if (!is_map) {
        std::string name{member.key()};
        std::ranges::replace(name, '_', '.');
        moved = {{name, member.at(), member.value()}};
    }
    const std::vector<entry>& siblings = member.owner->entries;
    const auto present = std::ranges::find(siblings, option->name, &entry::key);
    if (present != siblings.end() && present->value->what != shape::map) return;  // its value would be lost
    node_ptr fresh;
    if (present == siblings.end()) {
        const entry added{option->name, member.at(), map_node(std::move(moved), member.at())};
        fresh = with_entries(*member.owner, member.index, 1, {&added, 1});
    } else if (const node_ptr joined = with_entries(*present->value, present->value->entries.size(), 0, moved)) {
        const node_ptr map = with_member({member.owner, static_cast<std::size_t>(present - siblings.begin())}, joined);
        fresh = with_member({map, member.index}, nullptr);
    }
    edits.push_back({std::format("unknown key (client properties go in {})", option->name), member.owner.get(), std::move(fresh)});
}

void remove_implied_key(const trail& way, std::vector<tree_edit>& edits) {
    const member_place& member = way.back();
    if (member.owner->entries.size() == 1 || !is_implied(member.owner->entries[member.index])) return;
    tree_edit edit{std::format("\"{}\" is not needed, because its value is what happens anyway", member.key()), member.owner.get(),
                   with_member(member, nullptr), evidence::all_keys};
    edit.at = member.at();
    edits.push_back(std::move(edit));
}

void remove_key(const trail& way, std::vector<tree_edit>& edits) {
    const member_place& member = way.back();
    const std::string reason = why_unneeded(member.key());
    if (reason.empty() || member.owner->entries.size() == 1 || member.value()->what == shape::map) return;
    tree_edit edit{std::format("\"{}\" is not needed, because {}", member.key(), reason), member.owner.get(), with_member(member, nullptr),
                   evidence::pattern};
    edit.at = member.at();
    edits.push_back(std::move(edit));
}

}  // namespace mqb::config::repair
