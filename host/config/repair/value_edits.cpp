#include "host/config/repair/value_edits.hpp"

#include "host/config/equivalents.hpp"
#include "host/config/foreign_syntax.hpp"
#include "host/config/repair/assignments.hpp"
#include "host/config/repair/fix_text.hpp"
#include "host/config/repair/place_schema.hpp"
#include "host/config/scalar.hpp"
#include "host/config/surface/option_forms.hpp"
#include "host/config/surface/option_tree.hpp"

#include <mqb/base/text.hpp>
#include <mqb/base/url.hpp>

#include <algorithm>
#include <format>
#include <ranges>

namespace mqb::config::repair {

namespace {

constexpr std::size_t most_reshaped_members = 2000;

node_ptr quoted_node(std::string text, position at) {
    auto value = std::make_shared<node>(*scalar_node(std::move(text), at));
    value->is_quoted = true;
    return value;
}

// For a key that is put in front of the value.
position before(const node& value) { return {value.at.line, std::max(value.at.column, 2U) - 1, value.at.source}; }

// `KEY=VALUE` or `KEY:VALUE`, which YAML reads as one word.
std::optional<entry> split_pair(const std::string& text, position at) {
    const auto separator =
        std::ranges::find_if_not(text, [](char c) { return base::is_alphanumeric(c) || c == '_' || c == '-' || c == ' '; });
    if (separator == text.begin() || separator == text.end() || (*separator != ':' && *separator != '=')) return std::nullopt;
    const std::string_view key = base::trim({text.begin(), separator});
    const std::string_view value = base::trim({separator + 1, text.end()}, " >\"");
    if (value.empty() || value.starts_with("//")) return std::nullopt;
    const position value_at{at.line, at.column + static_cast<std::uint32_t>(key.size()) + 1, at.source};
    return entry{std::string{key}, at, scalar_node(std::string{value}, value_at)};
}

// The entries that a list item stands for in a map. With `is_named`, its name becomes the key.
std::vector<entry> entries_of_item(const node& item, bool is_named) {
    if (!is_named) {
        const std::optional<entry> pair = split_pair(item.text, item.at);
        return pair ? std::vector{*pair} : item.entries;
    }
    const auto is_name = [](const entry& one) { return (is_listed("name_key", one.key) || one.key == "key") && !one.value->text.empty(); };
    const auto name = std::ranges::find_if(item.entries, is_name);
    if (name == item.entries.end()) return {};
    std::vector<entry> rest;
    for (const entry& one : item.entries)
        if (&one != &*name) rest.push_back(one);
    const bool is_pair = rest.size() == 1 && rest.front().key == "value";
    return {{name->value->text, name->value->at, is_pair ? rest.front().value : map_node(std::move(rest), name->value->at)}};
}

// Null unless every item fits.
node_ptr list_as_map(const node& list, bool is_named) {
    std::vector<entry> entries;
    for (const node_ptr& item : list.items) {
        const std::vector<entry> own = entries_of_item(*item, is_named);
        if (own.empty()) return nullptr;
        entries.append_range(own);
    }
    return entries.empty() ? nullptr : with_entries(*map_node({}, list.at), 0, 0, entries);
}

node_ptr entries_as_items(const node& map) {
    std::vector<node_ptr> items;
    items.reserve(map.entries.size());
    for (const entry& one : map.entries) items.push_back(map_node({one}, one.at));
    return list_node(std::move(items), map.at);
}

// For components that are listed by name, each with its `type`. Null for another map.
node_ptr components_as_items(const node& map) {
    std::vector<node_ptr> items;
    for (const entry& one : map.entries) {
        if (one.value->find("type") == nullptr) return nullptr;
        items.push_back(one.value);
    }
    return items.empty() ? nullptr : list_node(std::move(items), map.at);
}

node_ptr as_fanout(const node_ptr& list) { return map_node({{"fanout", before(*list), list}}, before(*list)); }

// `512m`, `512mb` and `512Mi` as `512MiB`, which is what Compose, Logstash and Kubernetes mean. Empty for other text.
std::string as_our_size(const std::string& text) {
    const std::size_t digits = text.find_first_not_of("0123456789");
    if (digits == 0 || digits == std::string::npos || read_size(text)) return {};
    const std::string unit = base::lower_case(base::trim(std::string_view{text}.substr(digits)));
    for (const std::string_view ours : {"KiB", "MiB", "GiB"}) {
        const std::string full = base::lower_case(ours);
        if (!unit.empty() && (full.starts_with(unit) || unit == std::string{full.front(), 'b'})) return text.substr(0, digits).append(ours);
    }
    return {};
}

// The one value that says something in a map such as `{pattern: fan_out, outputs: […]}`, or the key of `{lines: {}}`. Otherwise null.
node_ptr main_value(const node& map) {
    const auto says_more = [](const entry& one) { return !is_implied(one); };
    if (map.entries.size() > most_reshaped_members || std::ranges::count_if(map.entries, says_more) != 1) return nullptr;
    const entry& only = *std::ranges::find_if(map.entries, says_more);
    if (only.value->what == shape::map && only.value->entries.empty()) return scalar_node(only.key, only.at);
    return is_listed("main_key", only.key) ? only.value : nullptr;
}

// The main value of each item of a list of maps. Null unless every item has one.
node_ptr main_values(const node& list) {
    std::vector<node_ptr> items;
    for (const node_ptr& item : list.items) {
        items.push_back(main_value(*item));
        if (!items.back()) return nullptr;
    }
    return items.empty() ? nullptr : list_node(std::move(items), list.at);
}

// A list of inputs as the options of `fanin`, with names such as `file1`. Null for another value.
node_ptr as_named_inputs(const node& list) {
    if (list.items.size() < 2 || list.items.size() > most_reshaped_members) return nullptr;
    std::vector<entry> named;
    for (const node_ptr& item : list.items) {
        if (item->entries.empty()) return nullptr;
        named.push_back({std::format("{}{}", item->entries.front().key, named.size() + 1), before(*item), item});
    }
    return map_node({{"endpoints", before(list), map_node(std::move(named), list.at)}}, before(list));
}

// `a,b` as a list. Null for another value.
node_ptr split_at_commas(const node& value) {
    if (!value.text.contains(',') || value.text.size() > most_reshaped_members) return nullptr;
    std::vector<node_ptr> items;
    for (const auto part : std::views::split(value.text, ','))
        items.push_back(scalar_node(std::string{base::trim(std::string_view{part})}, value.at));
    return list_node(std::move(items), before(value));
}

// `.a`, `this.a` and `$.a` as `a`, outside strings.
std::string with_bare_fields(std::string_view text) {
    std::string result;
    char quote = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const bool starts_operand = quote == 0 && (at == 0 || std::string_view{" \n(!,:=<>&|"}.contains(text[at - 1]));
        for (const std::string_view root : {".", "this.", "$."}) {
            const std::size_t name = at + root.size();
            if (!starts_operand || !text.substr(at).starts_with(root) || name == text.size() || !base::is_letter(text[name])) continue;
            at = name;
            break;
        }
        const char c = text[at];
        result += c;
        if (quote != 0 && c == '\\' && at + 1 < text.size())
            result += text[++at];
        else if (c == quote)
            quote = 0;
        else if (quote == 0 && (c == '"' || c == '\'' || c == '`'))
            quote = c;
    }
    return result;
}

// Round numbers such as 500 and 30000 usually count milliseconds, and 30 or 3600 seconds.
bool looks_like_milliseconds(std::string_view number) {
    return number == "100" || number.ends_with("250") || number.ends_with("500") || number.ends_with("000");
}

class reshaper {
public:
    reshaper(const member_place& member, std::vector<tree_edit>& edits) : member_(member), value_(member.value()), edits_(edits) {}

    void list() {
        if (const node_ptr named = list_as_map(*value_, true)) {
            const std::string& first = named->entries.front().key;
            const auto name = std::ranges::find(value_->items.front()->entries, first, [](const entry& one) { return one.value->text; });
            add(std::format(R"(is a map, not a list: write "{0}:" instead of "- {1}: {0}")", first, name->key), named,
                member_.key() == "routes" ? evidence::pattern : evidence::none);
            for (std::size_t i = 0; i < value_->items.size(); ++i)
                if (value_->items[i]->find("value") != nullptr) edits_.back().names.push_back(named->entries[i].key);
        }
        if (const node_ptr merged = list_as_map(*value_, false))
            add_with_keys(R"(is a map, not a list: write its keys without "- ")", merged, merged->entries);
        if (value_->items.size() == 1) add("takes one value, not a list", value_->items.front());
        add(R"(an endpoint must be a map, not a list; put several outputs under "fanout")", as_fanout(value_));
        if (const node_ptr named = member_.key() == "fanin" ? as_named_inputs(*value_) : nullptr)
            add(R"(lists its inputs by name under "endpoints")", named);
    }

    void map() {
        const std::string cause = R"(must be a list; start each item with "- ")";
        if (const node_ptr components = components_as_items(*value_)) add(cause, components, evidence::pattern);
        add(cause, list_node({value_}, value_->at));
        add(cause, entries_as_items(*value_), member_.key() == "steps" ? evidence::pattern : evidence::none);
        if (const node_ptr inner = main_value(*value_)) add("takes this value directly, without a map around it", inner);
    }

    void scalar() {
        const std::string& text = value_->text;
        const position at = value_->at;
        if (const std::optional<entry> pair = split_pair(text, at))
            add_with_keys(R"(a key is followed by ":" and a space)", map_node({*pair}, at), {&*pair, 1});
        add("must be a list", list_node({value_}, before(*value_)));
        const entry reference{"ref", before(*value_), value_};
        add(R"(a name is used with the key "ref")", map_node({reference}, reference.at));
        as_type();
    }

    // For the name of a type, or a URL whose scheme is one.
    void as_type() {
        const base::url_parts url = base::split_url(value_->text);
        std::string name = value_->text;
        std::vector<entry> keys;
        if (url.has_scheme) {
            name = url.scheme;
            keys.emplace_back("url", value_->at, value_);
        }
        if (!std::ranges::all_of(name, [](char c) { return base::is_alphanumeric(c) || c == '_'; }) || is_json_number(name)) return;
        const node_ptr options = map_node(keys, value_->at);
        const entry type{name, before(*value_), options};
        keys.push_back(type);
        add_with_keys("a type is a key, with its options under it", map_node({type}, type.at), keys);
        edits_.back().moves_keys = true;
    }

    void wrap(const schema& options) {
        for (const std::string& name : main_options(options, member_.key())) {
            const property* const option = options.find(name);
            const bool lacks_unit = option != nullptr && option->what.duration_step_ms != 0 && is_json_number(value_->text);
            const entry inner{name, before(*value_), lacks_unit ? with_text(value_, value_->text + 's') : value_};
            add_with_keys(std::format("takes a map of options; put this value under \"{}\"", name), map_node({inner}, inner.at),
                          {&inner, 1});
        }
    }

    void quote() { add("YAML has read this text as a map or a list; put it in quotes", quoted_node(flow_text(*value_), value_->at)); }

private:
    void add(std::string cause, node_ptr value, evidence proof = evidence::none) {
        edits_.push_back({std::move(cause), member_.owner.get(), with_member(member_, std::move(value)), proof});
    }

    void add_with_keys(std::string cause, node_ptr value, std::span<const entry> keys) {
        add(std::move(cause), std::move(value), evidence::all_keys);
        for (const entry& one : keys) edits_.back().keys.push_back(one.at);
        if (!member_.is_item()) edits_.back().keys.push_back(member_.at());
    }

    const member_place& member_;
    node_ptr value_;
    std::vector<tree_edit>& edits_;
};

}  // namespace

std::vector<node_ptr> value_forms(const node_ptr& value, const std::string& unit) {
    if (!unit.empty() && is_json_number(value->text)) return {with_text(value, value->text + unit)};
    std::vector<node_ptr> forms{value};
    if (value->what == shape::scalar)
        for (const std::string& word : equivalent_values(value->text)) forms.push_back(scalar_node(word, value->at));
    if (value->items.size() == 1) forms.push_back(value->items.front());
    if (const node_ptr components = components_as_items(*value)) forms.push_back(components);
    if (const node_ptr map = value->items.size() <= most_reshaped_members ? list_as_map(*value, false) : nullptr) forms.push_back(map);
    if (value->items.size() > 1) forms.push_back(as_fanout(value));
    // One level more, as in `pipeline: {processors: […]}` or `sources: {NAME: …}`.
    if (value->entries.size() == 1) forms.push_back(value->entries.front().value);
    const node_ptr inner = main_value(*value);
    for (const node_ptr& form : {inner, main_values(*value), as_named_inputs(inner ? *inner : *value), split_at_commas(*value)})
        if (form && !std::ranges::contains(forms, form)) forms.push_back(form);
    return forms;
}

std::optional<entry> equivalent_entry(const entry& theirs) {
    const std::vector<std::string> ours = equivalent_names(theirs.key + '=' + theirs.value->text);
    return ours.empty() ? std::nullopt : split_pair(ours.front(), theirs.at);
}

bool is_implied(const entry& one) { return one.value->what == shape::scalar && is_listed("implied", one.key + '=' + one.value->text); }

void reshape_value(const trail& way, const known_types& types, std::vector<tree_edit>& edits) {
    const member_place& member = way.back();
    const node& value = *member.value();
    if (value.items.size() + value.entries.size() > most_reshaped_members) return;
    if (const std::optional<entry> pair = value.is_omitted ? split_pair(std::string{member.key()}, member.at()) : std::nullopt)
        edits.push_back({R"(a key is followed by ":" and a space)",
                         member.owner.get(),
                         with_entries(*member.owner, member.index, 1, {&*pair, 1}),
                         evidence::all_keys,
                         {pair->at}});
    if (value.what == shape::null) return;
    reshaper shapes{member, edits};
    if (value.what == shape::scalar) shapes.scalar();
    if (value.what == shape::list) shapes.list();
    if (value.what == shape::map && !member.is_item()) shapes.map();
    const schema* const options = schema_at(way, types);
    if (options != nullptr && value.what != shape::map && !options->is_endpoint) shapes.wrap(*options);
    const bool is_expression =
        is_listed("expression_key", member.key()) && (options == nullptr || options->types == is_string || value.what == shape::list);
    if (value.what != shape::scalar && is_expression && (options != nullptr || member.key() == "when")) shapes.quote();
}

void reshape_root(const node_ptr& root, std::vector<tree_edit>& edits) {
    if (root->items.size() > most_reshaped_members) return;
    edits.push_back({R"(a route file is a map, not a list: write its keys without "- ")", root.get(), list_as_map(*root, false)});
    if (const node_ptr routes = list_as_map(*root, true))
        edits.push_back({R"(routes are listed by name under "routes")", root.get(), map_node({{"routes", root->at, routes}}, root->at),
                         evidence::pattern});
}

void quote_map(const trail& way, const known_types& types, std::vector<tree_edit>& edits) {
    const node& map = *way.back().owner;
    const schema* const options = schema_at(std::span{way}.first(way.size() - 1), types);
    if (options == nullptr || !options->appearance || !is_listed("expression_key", options->appearance->shorthand)) return;
    const std::vector<std::string> names = options->names();
    const auto is_option = [&](const entry& one) { return options->find(one.key) != nullptr || !key_hint(one.key, names).empty(); };
    if (2 * static_cast<std::size_t>(std::ranges::count_if(map.entries, is_option)) >= map.entries.size()) return;
    const std::string& what = options->appearance->shorthand;
    edits.push_back(
        {std::format("YAML has read the {0} as a map of options; put the {0} in quotes", what), &map, quoted_node(flow_text(map), map.at)});
}

void rewrite_text(const trail& way, const finding& error, const known_types& types, std::vector<tree_edit>& edits) {
    const node_ptr& value = way.back().value();
    if (value->what != shape::scalar) return;
    const schema* const option = schema_at(way, types);
    const auto supplement = [&](std::string cause, std::string ours) {
        edits.push_back({std::move(cause), value.get(), with_text(value, std::move(ours))});
        edits.back().text_without_lines = error.text;
    };
    // Only an error in an expression or a template has an excerpt.
    const bool is_in_expression = !error.excerpt.empty() && (option == nullptr || !option->is_template);
    if (const std::string ours = as_our_expression(value->text); !ours.empty() && is_in_expression)
        edits.push_back({"takes an expression, not a template; write " + quoted_text(ours), value.get(), quoted_node(ours, value->at)});
    const bool is_payload = way.back().key() == "transform" || (way.size() > 1 && way[way.size() - 2].key() == "transform");
    if (const std::string ours = assignments_as_expression(value->text, false); !ours.empty() && is_payload && !error.excerpt.empty())
        edits.push_back(
            {"fields cannot be assigned to; the result of the expression is the new payload", value.get(), quoted_node(ours, value->at)});
    if (const std::string ours = with_bare_fields(value->text); ours != value->text && is_in_expression) supplement(error.text, ours);
    if (constexpr std::string_view jdbc = "jdbc:"; value->text.starts_with(jdbc)) supplement(error.text, value->text.substr(jdbc.size()));
    if (option != nullptr && option->duration_step_ms != 0 && is_json_number(value->text)) {
        const bool is_short = looks_like_milliseconds(value->text);
        supplement(std::format("{}; the fix assumes {}", error.text, is_short ? "milliseconds" : "seconds"),
                   value->text + (is_short ? "ms" : "s"));
    }
    if (const std::string ours = as_our_size(value->text); !ours.empty())
        edits.push_back({std::format(R"("{}" is not a size; write "{}")", value->text, ours), value.get(), scalar_node(ours, value->at)});
    if (option == nullptr || std::ranges::contains(option->choices, value->text)) return;
    for (const std::string& word : equivalent_values(value->text))
        if (std::ranges::contains(option->choices, word) || (!option->takes(is_string) && is_json_number(word)))
            edits.push_back(
                {std::format(R"("{}" is not a valid value; write "{}")", value->text, word), value.get(), scalar_node(word, value->at)});
}

}  // namespace mqb::config::repair
