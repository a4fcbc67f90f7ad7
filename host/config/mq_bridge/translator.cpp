#include "host/config/mq_bridge/translator.hpp"

#include "core/sha256_sum.hpp"
#include "host/config/duration.hpp"
#include "host/config/mq_bridge/expressions.hpp"
#include "host/config/mq_bridge/open_proxy.hpp"
#include "host/config/mq_bridge/table.hpp"
#include "host/config/near_match.hpp"
#include "host/config/scalar.hpp"
#include "host/config/settings.hpp"
#include "host/config/surface/option_tree.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/base/text.hpp>

#include <boost/json/value.hpp>

#include <fnmatch.h>

#include <algorithm>
#include <format>
#include <map>
#include <optional>
#include <set>
#include <stdexcept>
#include <utility>

namespace mqb::config::mq_bridge {

namespace {

std::shared_ptr<node> new_collection(shape what, position at) {
    auto result = std::make_shared<node>();
    result->what = what;
    result->at = at;
    return result;
}

node_ptr single_entry_map(std::string key, position at, node_ptr value) {
    const auto map = new_collection(shape::map, at);
    map->entries.push_back({std::move(key), at, std::move(value)});
    return map;
}

bool is_unset(const node& value) { return value.what != shape::scalar && value.items.empty() && value.entries.empty(); }

// A file that mq-bridge has exported lists every option, most of them with such a value.
bool is_blank(const node& value) {
    return value.what == shape::scalar ? value.text.empty() || read_bool(value.text) == false : is_unset(value);
}

std::string item_path(const std::string& list, std::size_t index) { return std::format("{}[{}]", list, index); }

std::string comma_separated(const std::vector<std::string>& names) {
    std::string text;
    for (const std::string& name : names) text.append(text.empty() ? "" : ", ").append(name);
    return text;
}

// Keeps what protects a secret, and what lets it be read again.
void append_scalar(node& text, const node& part) {
    for (const file_span& file : part.files) text.files.push_back({file.path, text.text.size() + file.offset, file.size});
    text.text += part.text;
    text.is_secret = text.is_secret || part.is_secret;
    text.is_external = text.is_external || part.is_external;
}

// The program runs a route under the hex digits of a UUID of version 8, which it derives from the route's name.
std::string internal_route_name(std::string_view route) {
    const std::string seed = std::format("mq-bridge-app:consumer:{}", base::trim(route));
    core::sha256_sum sum;
    sum.add(seed.data(), seed.size());
    const std::string digest = sum.finish();
    const std::string uuid = std::format("{}-{}-8{}-{:x}{}-{}", digest.substr(0, 8), digest.substr(8, 4), digest.substr(13, 3),
                                         8 + base::hex_value(digest[16]) % 4, digest.substr(17, 3), digest.substr(20, 12));
    return "ui_collector_route_" + base::to_hex(uuid);
}

// mq-bridge takes a filter such as "info,mq_bridge=trace", in which the part without a target is the general level.
std::string level_of_filter(std::string_view filter) {
    std::string level = "info";
    for (std::size_t start = 0; start <= filter.size();) {
        const std::size_t end = std::min(filter.find(',', start), filter.size());
        const std::string part = base::lower_case(base::trim(filter.substr(start, end - start)));
        if (!part.empty() && part.find('=') == std::string::npos) level = part;
        start = end + 1;
    }
    if (level == "trace") return "debug";
    if (level == "warn") return "warning";
    return level == "off" ? "error" : level;
}

// A list, or a map whose keys are its indexes, which is what overrides make in mq-bridge.
std::optional<std::vector<node_ptr>> items_of_list(const node& list) {
    if (list.what == shape::scalar) return std::nullopt;
    std::map<std::uint32_t, node_ptr> numbered;
    for (const entry& item : list.entries) {
        const auto index = base::parse_integer<std::uint32_t>(item.key);
        if (!index || !numbered.emplace(*index, item.value).second) return std::nullopt;
    }
    std::vector<node_ptr> items = list.items;
    for (const auto& item : numbered) items.push_back(item.second);
    return items;
}

// One map of options on its way through its entry of the table.
struct option_map {
    const node& source;
    const component& table;
    core::side side;
    position at;  // of its key, where the defaults are said to be
    std::string path;
    node result = {};
};

class translator {
public:
    translator(const translation_options& options, findings& to) : options_(options), to_(to) {}

    node_ptr file(const node_ptr& root) {
        if (root->what != shape::map) return root;
        const entry* const listed = root->find("routes");
        const bool is_lone_route = !listed && (root->find("input") || root->find("output"));
        node settings, rest, own_settings;
        for (const entry& member : root->entries) {
            const bool is_route = !listed && !is_lone_route && member.value->find("input") && member.key != "env_vars";
            const bool is_override = member.at.line == 0;
            const bool lists_endpoints = !is_route && (member.key == "publishers" || member.key == "consumers");
            if (lists_endpoints && options_.form == mq_bridge_form::library) continue;  // the application opens them by their names
            if (file_settings().find(member.key) && !is_route)
                settings.entries.push_back(member);
            else if (is_override && is_setting(member.key))
                own_settings.entries.push_back(member);  // an image or a service sets these for any file
            else if (&member != listed)
                rest.entries.push_back(member);
        }
        const auto result = std::make_shared<node>(*translate_settings(settings, root->at));
        std::ranges::copy(own_settings.entries, std::back_inserter(result->entries));
        if (is_lone_route) {
            std::ranges::copy(route(options_.lone_route, rest, root->at, options_.path)->entries, std::back_inserter(result->entries));
        } else if (listed) {
            for (const entry& member : rest.entries) refuse_beside_routes(member);
            result->entries.push_back({"routes", listed->at, routes(listed->value, joined(options_.path, "routes"))});
        } else {
            result->entries.push_back({"routes", root->at, top_level_routes(rest)});
        }
        return result;
    }

    node_ptr endpoint(const node_ptr& value, core::side side, const std::string& path) {
        const bool is_null_text = value->what == shape::scalar && value->text == "null";
        if (is_null_text || (value->what != shape::list && is_unset(*value))) return null_endpoint(value->at);
        if (value->what != shape::map) return value;
        const auto result = new_collection(shape::map, value->at);
        std::optional<entry> steps;
        const bool is_nested = std::exchange(is_in_endpoint_, true);
        for (const entry& member : value->entries) {
            if (member.key == "middlewares")
                steps = steps_of(member, side, joined(path, member.key));
            else if (member.key == "steps" && value->entries.size() > 1)
                refuse_key(member, path, {"middlewares"});
            else
                result->entries.push_back(typed(member, find_endpoint, side, path));
        }
        if (result->entries.empty()) result->entries = null_endpoint(value->at)->entries;
        is_in_endpoint_ = is_nested;
        if (!is_nested)
            for (const std::string& key : std::exchange(operation_keys_, {})) name_operation(key, value->at, steps);
        if (steps) result->entries.push_back(*steps);
        return result;
    }

    // After all routes or endpoints that belong together.
    void finish() { report_open_proxies(components_, options_.warns_of_open_proxies, to_); }

private:
    using component_finder = const component* (*)(std::string_view);

    static node_ptr null_endpoint(position at) { return single_entry_map("null", at, new_collection(shape::map, at)); }

    // mq-bridge writes a delete like any row. A step that names the operation's key accepts that, and this one changes nothing.
    // It goes first, because the state of a step is numbered from the end of its list.
    static void name_operation(const std::string& key, position at, std::optional<entry>& steps) {
        const auto list = steps ? std::make_shared<node>(*steps->value) : new_collection(shape::list, at);
        const node_ptr rename = single_entry_map("rename", at, single_entry_map(key, at, scalar_node(key, at)));
        list->items.insert(list->items.begin(), single_entry_map("metadata", at, rename));
        steps = entry{"steps", at, list};
    }

    node_ptr translate_settings(node& settings, position at) {
        for (entry& member : settings.entries) {
            const bool has_variable = options_.expand && member.value->text.find("${") != std::string::npos;
            if (member.key == "log_level" && member.value->what == shape::scalar && !has_variable)
                member.value = scalar_node(level_of_filter(member.value->text), member.value->at);
        }
        return options_of({settings, file_settings(), core::consumer_side, at, options_.path});
    }

    void refuse_beside_routes(const entry& member) {
        if (member.value->find("input"))
            to_.error(member.at, joined(options_.path, member.key), "this file has a \"routes\" key, so every route must be under it");
        else
            report_top_level_key(member);
    }

    // mq-bridge ignores an unknown key, which often holds YAML anchors. To ignore a setting of ours, such as `state_dir`, would do harm.
    void report_top_level_key(const entry& member) {
        const std::vector<std::string> known = file_settings().names();
        if (is_setting(member.key)) return refuse_key(member, options_.path, known);
        to_.warning(member.at, joined(options_.path, member.key), "unknown key, which mq-bridge ignores" + did_you_mean(member.key, known));
    }

    node_ptr top_level_routes(const node& rest) {
        const auto named = new_collection(shape::map, rest.at);
        for (const entry& member : rest.entries) {
            const bool has_endpoint = member.value->find("input") || member.value->find("output");
            if (has_endpoint)
                named->entries.push_back(member);
            else
                report_top_level_key(member);
        }
        return routes(named, options_.path);
    }

    node_ptr routes(const node_ptr& named, const std::string& path) {
        const auto result = std::make_shared<node>(*named);
        for (entry& member : result->entries)
            if (member.value->what == shape::map) member.value = route(member.key, *member.value, member.at, joined(path, member.key));
        return result;
    }

    node_ptr route(const std::string& name, const node& keys, position at, const std::string& path) {
        route_ = name;
        accepts_loss_ = false;
        const auto result = std::make_shared<node>(*options_of({keys, route_keys(), core::consumer_side, at, path}));
        if (accepts_loss_ && !result->find("require"))
            result->entries.push_back({"require", at, node_of_json(boost::json::array{"at_most_once"}, at)});
        const entry* const output = keys.find("output");
        if (!output) result->entries.push_back({"output", at, null_endpoint(at)});
        if (!output || output->value->is_omitted || (output->value->what == shape::map && output->value->entries.empty()))
            to_.warning(
                output ? output->at : at, joined(path, "output"),
                "is missing or empty, so all messages will be acknowledged and discarded; write \"output: null\" if that is intended");
        return result;
    }

    // A message passes middlewares from the last to the first, and steps from the first to the last.
    std::optional<entry> steps_of(const entry& middlewares, core::side side, const std::string& path) {
        const auto items = items_of_list(*middlewares.value);
        if (!items) {
            to_.error(middlewares.at, path, "must be a list; start each middleware with \"- \"");
            return std::nullopt;
        }
        const auto steps = new_collection(shape::list, middlewares.value->at);
        for (std::size_t i = items->size(); i-- > 0;) {
            const node& item = *(*items)[i];
            if (item.entries.size() != 1) {
                to_.error(item.at, item_path(path, i), "must be a map with one key, the type of the middleware; " + options_.advice);
                continue;
            }
            const component* const known = find_middleware(item.entries.front().key);
            if (known && known->is_without_effect) continue;
            const auto step = std::make_shared<node>(item);
            step->entries.front() = typed(item.entries.front(), find_middleware, side, item_path(path, i));
            const bool has_groups = known && !known->group_key.empty() && side == core::consumer_side;
            if (const entry* const key = has_groups ? step->entries.front().value->find(known->group_key) : nullptr)
                steps->items.push_back(default_group_step(*key->value));
            steps->items.push_back(step);
        }
        if (steps->items.empty()) return std::nullopt;
        return entry{"steps", middlewares.at, steps};
    }

    // The entry `TYPE: OPTIONS` of an endpoint or a middleware.
    entry typed(entry written, component_finder find, core::side side, const std::string& owner) {
        std::string path = joined(owner, written.key);
        const entry* const name = written.key == "custom" ? written.value->find("name") : nullptr;
        if (const entry* const config = written.value->find("config"); name && config && find(name->value->text)) {
            written = entry{name->value->text, written.at, config->value};
            path += ".config";
        }
        if (written.key == "null" && written.value->what == shape::null) written.value = new_collection(shape::map, written.at);
        const component* const known = find(written.key);
        components_.push_back({route_.value_or(""), path, side, written, find == find_endpoint, is_in_lookup_});
        if (!known) return written;
        const bool was_in_lookup = std::exchange(is_in_lookup_, is_in_lookup_ || written.key == "lookup");
        if (written.value->what == shape::scalar && !known->shorthand.empty())
            written.value = single_entry_map(known->shorthand, written.value->at, written.value);
        if (const option* const only = known->find("expression"); only && written.value->what == shape::scalar)
            written.value = converted(written.value, *only, side, path);
        if (known->held_side != 0)
            written.value = endpoints(written.value, static_cast<core::side>(known->held_side), path);
        else if (written.value->what == shape::map || written.value->what == shape::null)
            written.value = options_of({*written.value, *known, side, written.at, path});
        is_in_lookup_ = was_in_lookup;
        return written;
    }

    // One endpoint, or a list of them.
    node_ptr endpoints(const node_ptr& value, core::side side, const std::string& path) {
        if (value->what != shape::list) return endpoint(value, side, path);
        const auto result = std::make_shared<node>(*value);
        for (std::size_t i = 0; i < result->items.size(); ++i) result->items[i] = endpoint(result->items[i], side, item_path(path, i));
        return result;
    }

    node_ptr output_map(const node_ptr& map, const std::string& path) {
        const auto result = std::make_shared<node>(*map);
        for (entry& member : result->entries) member.value = endpoint(member.value, core::publisher_side, joined(path, member.key));
        return result;
    }

    node_ptr block(const node_ptr& value, const component& table, core::side side, const std::string& path) {
        if (value->what == shape::map) return options_of({*value, table, side, value->at, path});
        const auto result = std::make_shared<node>(*value);
        for (std::size_t i = 0; i < result->items.size(); ++i) result->items[i] = block(result->items[i], table, side, item_path(path, i));
        return result;
    }

    node_ptr options_of(option_map map) {
        map.result = *new_collection(shape::map, map.source.what == shape::map ? map.source.at : map.at);
        std::vector<const boost::json::object*> rules;
        for (const rule& candidate : map.table.rules)
            if ((candidate.sides & map.side) != 0 && applies(*candidate.body, map)) rules.push_back(candidate.body);
        const std::set<std::string> removed = listed_in(rules, "remove"), dropped = listed_in(rules, "drop");
        for (const entry& member : map.source.entries) {
            const option* const known = map.table.find(member.key);
            if (!known)
                refuse_key(member, map.path, map.table.names());
            else if (removed.contains(member.key))
                continue;
            else if ((known->sides & map.side) == 0)
                drop(member, map, map.side == core::consumer_side ? " on an input" : " on an output");
            else if (known->how == conversion::drop || dropped.contains(member.key))
                drop(member, map, known->how == conversion::drop ? "" : " with these options");
            else
                convert(member, *known, map);
        }
        for (const boost::json::object* const body : rules) apply(*body, map);
        return std::make_shared<const node>(std::move(map.result));
    }

    static std::set<std::string> listed_in(const std::vector<const boost::json::object*>& rules, std::string_view action) {
        std::set<std::string> names;
        for (const boost::json::object* const body : rules)
            if (const boost::json::value* const list = body->if_contains(action))
                for (const boost::json::value& name : list->as_array()) names.emplace(name.as_string().c_str());
        return names;
    }

    void refuse_key(const entry& member, const std::string& owner, const std::vector<std::string>& known) {
        std::string hint = did_you_mean(member.key, known);
        if (hint.empty() && !known.empty()) hint = ", which has " + comma_separated(known);
        to_.error(member.at, joined(owner, member.key), std::format("unknown key in mq-bridge's dialect{}; {}", hint, options_.advice));
    }

    void drop(const entry& member, const option_map& map, std::string_view where) {
        if (!is_blank(*member.value)) to_.warning(member.at, joined(map.path, member.key), std::format("has no effect{}", where));
    }

    void convert(const entry& member, const option& known, option_map& map) {
        const std::string path = joined(map.path, member.key);
        const bool holds_endpoint = known.how == conversion::inputs || known.how == conversion::outputs;
        const bool lacks_credential = known.how == conversion::credential && member.value->is_omitted;
        if (member.value->what == shape::null && !holds_endpoint && !lacks_credential) return;
        if (known.how == conversion::choose) return choose(member, known.detail->as_object(), map);
        const node_ptr value = converted(member.value, known, map.side, path);
        if (!value) return;
        if (find_entry(map.result, known.target)) return to_.error(member.at, path, "is also set under its other name; remove one of them");
        put_entry(map.result, known.target, {{}, member.at, value});
    }

    // Null after an error.
    node_ptr converted(const node_ptr& value, const option& known, core::side side, const std::string& path) {
        switch (known.how) {
            case conversion::milliseconds: return duration(value, 1, path);
            case conversion::seconds: return duration(value, 1000, path);
            case conversion::negate: return negated(value, path);
            case conversion::block: return block(value, block_named(known.detail->as_string().c_str()), side, path);
            case conversion::inputs: return endpoints(value, core::consumer_side, path);
            case conversion::outputs: return endpoints(value, core::publisher_side, path);
            case conversion::output_map: return output_map(value, path);
            case conversion::condition: return with_text_rules(value, core::expressions::purpose::filter);
            case conversion::expression: return with_text_rules(value, core::expressions::purpose::transform);
            case conversion::message_key: return with_id_as_fallback(value);
            default: return value;
        }
    }

    node_ptr duration(const node_ptr& count, std::int64_t unit_ms, const std::string& path) {
        const bool has_variable = options_.expand && count->text.find("${") != std::string::npos;
        if (!has_variable && (!is_json_integer(count->text) || count->text.starts_with('-'))) {
            to_.error(count->at, path,
                      std::format("must be a whole number of {}, without a unit", unit_ms == 1 ? "milliseconds" : "seconds"));
            return nullptr;
        }
        const auto result = std::make_shared<node>(*count);
        const auto number = base::parse_integer<std::int32_t>(count->text);
        result->text = number ? duration_spelling(*number * unit_ms) : count->text + (unit_ms == 1 ? "ms" : "s");
        result->files.clear();
        return result;
    }

    node_ptr negated(const node_ptr& value, const std::string& path) {
        const node_ptr known = evaluated(value, path);
        if (!known) return nullptr;
        if (const std::optional<bool> flag = read_bool(known->text)) return scalar_node(*flag ? "false" : "true", value->at);
        to_.error(value->at, path, "must be true or false");
        return nullptr;
    }

    void choose(const entry& member, const boost::json::object& choices, option_map& map) {
        const std::string path = joined(map.path, member.key);
        const node_ptr value = evaluated(member.value, path);
        if (!value) return;
        const bool is_flag = read_bool(value->text).has_value();
        if (const boost::json::value* const chosen = choices.if_contains(is_flag ? base::lower_case(value->text) : value->text)) {
            for (const auto& ours : chosen->as_object())
                put_entry(map.result, std::string{ours.key()}, {{}, member.at, node_of_json(ours.value(), member.value->at)});
            return;
        }
        std::vector<std::string> names;
        for (const auto& choice : choices) names.emplace_back(choice.key());
        to_.error(member.value->at, path,
                  std::format("must be one of {} in mq-bridge's dialect; {}", comma_separated(names), options_.advice));
    }

    // The value with its variables expanded. Null after an error.
    [[nodiscard]] node_ptr evaluated(const node_ptr& value, const std::string& path) const {
        return options_.expand && value->text.find('$') != std::string::npos ? options_.expand(value, path) : value;
    }

    [[nodiscard]] bool applies(const boost::json::object& body, const option_map& map) const {
        const auto all_hold = [&](const boost::json::value& conditions) {
            return std::ranges::all_of(conditions.as_object(), [&](const auto& condition) {
                return holds(std::string{condition.key()}, condition.value(), map, body.contains("literal"));
            });
        };
        const boost::json::value* const required = body.if_contains("if");
        const boost::json::value* const excluded = body.if_contains("unless");
        return (!required || all_hold(*required)) && (!excluded || !all_hold(*excluded));
    }

    [[nodiscard]] bool holds(const std::string& name, const boost::json::value& wanted, const option_map& map, bool is_literal) const {
        if (wanted.is_array())
            return std::ranges::any_of(wanted.get_array(), [&](const auto& one) { return holds(name, one, map, is_literal); });
        const entry* const given = find_entry(map.source, name);
        if (!given || is_unset(*given->value)) return wanted.is_null();
        if (wanted.is_null()) return false;
        if (wanted == "*") return true;
        const node_ptr value = is_literal ? given->value : evaluated(given->value, joined(map.path, name));
        if (!value) return false;
        if (wanted.is_bool()) return read_bool(value->text) == wanted.get_bool();
        return ::fnmatch(wanted.as_string().c_str(), value->text.c_str(), 0) == 0;
    }

    void apply(const boost::json::object& body, option_map& map) {
        if (body.contains("accepts_loss")) accepts_loss_ = true;
        if (const boost::json::value* const key = body.if_contains("operation_key")) operation_keys_.emplace(key->as_string().c_str());
        if (const boost::json::value* const errors = body.if_contains("error")) {
            for (const auto& error : errors->as_object()) {
                const std::string name{error.key()};
                const entry* const given = map.source.find(name);
                to_.error(given ? given->at : map.at, joined(map.path, name), error.value().as_string().c_str());
            }
        }
        if (const boost::json::value* const defaults = body.if_contains("set"))
            for (const auto& ours : defaults->as_object())
                if (const std::string name{ours.key()}; !find_entry(map.result, name)) write(name, ours.value(), map.at, map);
        if (const boost::json::value* const rewritten = body.if_contains("rewrite"))
            for (const auto& ours : rewritten->as_object())
                if (const entry* const given = map.result.find(std::string{ours.key()})) write(given->key, ours.value(), given->at, map);
    }

    void write(std::string name, const boost::json::value& value, position at, option_map& map) {
        const node_ptr written = value.is_string() ? filled(value.get_string().c_str(), at, map) : node_of_json(value, at);
        if (!written) return;
        if (value.is_string() && value.get_string().ends_with("{route}") && options_.form == mq_bridge_form::program) {
            const std::string_view pattern = value.get_string();
            to_.warning(
                at, joined(map.path, name),
                std::format(R"(is not set, so it is "{}", as in mq-bridge's program; set it to "{}{}" if the file is for its library)",
                            written->text, pattern.substr(0, pattern.find('{')), *route_));
        }
        put_entry(map.result, name, {{}, at, written});
    }

    // Null if a name in braces has no value.
    node_ptr filled(std::string_view pattern, position at, const option_map& map) {
        const auto result = std::make_shared<node>(*scalar_node({}, at));
        for (std::size_t open = pattern.find('{'); open != std::string_view::npos; open = pattern.find('{')) {
            const std::size_t close = pattern.find('}', open);
            const node_ptr part = placeholder(pattern.substr(open + 1, close - open - 1), map);
            if (!part || part->what != shape::scalar) return nullptr;
            result->text += pattern.substr(0, open);
            append_scalar(*result, *part);
            result->is_quoted = true;
            pattern.remove_prefix(close + 1);
        }
        result->text += pattern;
        return result;
    }

    node_ptr placeholder(std::string_view text, const option_map& map) {
        if (text == "route") return engine_route_name(map);
        const std::size_t colon = text.find(':');
        const entry* const given = map.result.find(text.substr(0, colon));
        if (!given) return nullptr;
        if (colon == std::string_view::npos) return given->value;
        const node_ptr value = evaluated(given->value, joined(map.path, given->key));
        if (!value) return nullptr;
        const auto result = std::make_shared<node>(*value);
        result->files.clear();
        result->text.clear();
        for (const char character : with_replacements(value->text, text.substr(colon + 1)))
            result->text.append(options_.expand && character == '$' ? 2 : 1, character);
        return result;
    }

    node_ptr engine_route_name(const option_map& map) try {
        if (!route_) return nullptr;
        return scalar_node(options_.form == mq_bridge_form::library ? *route_ : internal_route_name(*route_), map.at);
    } catch (const std::runtime_error& failure) {
        to_.error(map.at, map.path, std::format("cannot derive mq-bridge's name of the route: {}", failure.what()));
        return nullptr;
    }

    const translation_options& options_;
    findings& to_;
    std::optional<std::string> route_;  // the one that is being translated
    bool accepts_loss_ = false;         // a rule of that route's input has asked for it
    bool is_in_endpoint_ = false, is_in_lookup_ = false;
    std::vector<written_component> components_;
    std::set<std::string> operation_keys_;  // of the captures in the outermost endpoint that is being translated
};

}  // namespace

node_ptr translate(const node_ptr& root, const translation_options& options, findings& to) {
    translator reader{options, to};
    node_ptr result = reader.file(root);
    reader.finish();
    return result;
}

route_ends translate_ends(const route_ends& ends, const translation_options& options, findings& to) {
    translator reader{options, to};
    route_ends result{reader.endpoint(ends.source, core::consumer_side, "input"),
                      reader.endpoint(ends.target, core::publisher_side, "output")};
    reader.finish();
    return result;
}

node_ptr translate_endpoint(const node_ptr& endpoint, core::side side, const translation_options& options, findings& to) {
    return translator{options, to}.endpoint(endpoint, side, options.path);
}

}  // namespace mqb::config::mq_bridge
