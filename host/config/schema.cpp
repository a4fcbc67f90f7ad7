#include "host/config/schema.hpp"

#include "host/config/duration.hpp"
#include "host/config/scalar.hpp"
#include "host/config/surface/surface.hpp"
#include "host/config/surface/vocabulary.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <charconv>
#include <map>
#include <mutex>
#include <stdexcept>

namespace mqb::config {

namespace {

namespace json = boost::json;

struct type_name {
    const char* name;
    std::uint32_t type;
    const char* text;
};
constexpr type_name names_of_types[] = {
    {"null", is_null, "null"},       {"boolean", is_bool, "boolean"}, {"integer", is_integer, "integer"}, {"number", is_number, "number"},
    {"string", is_string, "string"}, {"array", is_array, "list"},     {"object", is_object, "map"}};

std::uint32_t type_of(std::string_view name) {
    for (const type_name& t : names_of_types)
        if (name == t.name) return t.type;
    throw std::runtime_error("unknown type \"" + std::string{name} + "\"");
}

std::string text_of(const json::value& value) {
    return value.is_string() ? std::string{value.get_string().data(), value.get_string().size()} : json::serialize(value);
}

// As a person writes it: 2 and 0.2, where the library says 2E0 and 2E-1.
std::string json_text_of(const json::value& value) {
    if (!value.is_double()) return json::serialize(value);
    char text[32];
    return {text, std::to_chars(text, text + sizeof text, value.get_double()).ptr};
}

std::vector<std::string> texts_of(const json::value& value) {
    std::vector<std::string> out;
    if (!value.is_array()) return {text_of(value)};
    for (const json::value& item : value.get_array()) out.push_back(text_of(item));
    return out;
}

std::uint32_t sides_of(const json::value& value) {
    std::uint32_t out = 0;
    for (const std::string& name : texts_of(value)) {
        if (name == "consumer" || name == "input") out |= 1;
        if (name == "publisher" || name == "output") out |= 2;
    }
    if (out == 0) throw std::runtime_error("a side must be consumer or publisher");
    return out;
}

// The key is there and says true, or says something more than that.
bool is_set(const json::object& from, const char* key) {
    const json::value* value = from.if_contains(key);
    return value && !(value->is_bool() && !value->get_bool()) && !value->is_null();
}

schema read(const json::value& from);

format_rules::string_map string_map_of(const json::value& value) {
    format_rules::string_map strings;
    for (const auto& member : value.as_object()) strings.emplace(std::string{member.key()}, text_of(member.value()));
    return strings;
}

format_rules read_format_rules(const json::object& from) {
    format_rules rules;
    if (const json::value* value = from.if_contains("option")) rules.name_option = text_of(*value);
    if (const json::value* value = from.if_contains("compression")) rules.compression_option = text_of(*value);
    if (const json::value* value = from.if_contains("side")) rules.side = sides_of(*value);
    if (const json::value* value = from.if_contains("built_in")) rules.built_in = texts_of(*value);
    if (const json::value* value = from.if_contains("replaceable")) rules.replaceable = texts_of(*value);
    if (const json::value* value = from.if_contains("extensions")) rules.extensions = string_map_of(*value);
    if (const json::value* value = from.if_contains("send_window")) rules.send_window = value->to_number<std::uint16_t>();
    const json::value* copy = from.if_contains("copy");
    if (!copy) return rules;
    rules.other_format = text_of(copy->at("other"));
    rules.stream_format = text_of(copy->at("stream"));
    if (const json::value* targets = copy->as_object().if_contains("targets"))
        for (const auto& target : targets->as_object()) rules.target_defaults[std::string{target.key()}] = string_map_of(target.value());
    return rules;
}

void mark_format_names(schema& map) {
    for (const property& options : map.properties) {
        if (!options.what.formats) continue;
        const auto selector = std::ranges::find(map.properties, options.what.formats->name_option, &property::name);
        if (selector == map.properties.end()) throw std::runtime_error("x-mqb-formats needs a sibling option that names the format");
        selector->what.names_format = true;
        selector->what.choices = options.what.formats->built_in;
    }
}

void read_properties(const json::object& from, schema& to) {
    if (const json::value* required = from.if_contains("required")) to.required = texts_of(*required);
    const json::value* all = from.if_contains("properties");
    if (all) {
        for (const auto& member : all->as_object()) {
            const std::string name{member.key().data(), member.key().size()};
            const bool is_required = std::find(to.required.begin(), to.required.end(), name) != to.required.end();
            to.properties.push_back({name, read(member.value()), is_required});
        }
    }
    mark_format_names(to);
    // Strict where a schema names its keys: a key that nobody reads is a mistake.
    to.takes_others = to.properties.empty();
    if (const json::value* others = from.if_contains("additionalProperties")) {
        to.takes_others = !others->is_bool() || others->get_bool();
        if (others->is_object()) to.others = std::make_shared<const schema>(read(*others));
    }
}

void read_local_state(const json::value& kind, warning_rule& rule) {
    rule.is_about_local_state = kind.is_string() || kind == true;
    rule.is_in_state_directory = kind == "state_directory";
    rule.has_backlog = kind == "buffer";
    if (kind == true) add_local_state_keys(rule);
}

warning_rule read_warning(const json::object& from) {
    warning_rule rule;
    rule.is_unset = is_set(from, "unset");
    rule.warns_if_unset = is_set(from, "warn");
    rule.is_about_null = is_set(from, "null");
    rule.is_limit = is_set(from, "limit");
    rule.is_about_crash = is_set(from, "crash");
    rule.listens = is_set(from, "listens");
    rule.is_about_filter = is_set(from, "payload_filter");
    rule.has_empty_item = is_set(from, "empty_item");
    const bool is_silent = rule.listens || (rule.is_unset && !rule.warns_if_unset && !rule.is_limit);
    if (!is_silent || from.contains("text")) rule.text = text_of(from.at("text"));
    if (const json::value* value = from.if_contains("above")) rule.above = value->to_number<double>();
    if (const json::value* value = from.if_contains("matches")) rule.pattern = text_of(*value);
    if (const json::value* value = from.if_contains("input")) rule.input_type = text_of(*value);
    if (const json::value* value = from.if_contains("input_without")) rule.input_without = texts_of(*value);
    if (const json::value* value = from.if_contains("input_with"))
        for (const auto& member : value->as_object()) rule.input_with.emplace_back(std::string{member.key()}, text_of(member.value()));
    if (const json::value* value = from.if_contains("is")) rule.equals = text_of(*value);
    if (const json::value* value = from.if_contains("below")) rule.below = value->to_number<double>();
    if (const json::value* value = from.if_contains("sides")) rule.sides = sides_of(*value);
    if (const json::value* value = from.if_contains("without")) rule.without = texts_of(*value);
    if (const json::value* value = from.if_contains("with"))
        for (const auto& one : value->as_object()) rule.with.emplace_back(std::string{one.key()}, text_of(one.value()));
    rule.is_about_loss = is_set(from, "loss");
    if (const json::value* value = from.if_contains("local_state")) read_local_state(*value, rule);
    rule.needs_one_process = is_set(from, "one_process");
    if (const json::value* value = from.if_contains("prefix")) rule.prefix = text_of(*value);
    return rule;
}

// The rules about a store never warn.
void read_rule(const json::object& rule, schema& to) {
    const json::value* table = rule.if_contains("default_table");
    const bool is_durable = is_set(rule, "durable");
    if (table) to.default_table = text_of(*table);
    if (is_durable) to.why_durable = text_of(rule.at("text"));
    if (!table && !is_durable && !is_set(rule, "stamps")) to.warnings.push_back(read_warning(rule));
}

void read_extensions(const json::object& from, schema& to) {
    to.is_secret = is_set(from, "x-mqb-secret");
    to.is_size = is_set(from, "x-mqb-size");
    if (const json::value* step = from.if_contains("x-mqb-duration")) to.duration_step_ms = step->to_number<std::uint32_t>();
    to.joins_list = is_set(from, "x-mqb-comma-list");
    to.takes_field_name = is_set(from, "x-mqb-field-name");
    if (const json::value* alias = from.if_contains("x-mqb-consumer-alias")) to.consumer_alias = text_of(*alias);
    to.is_template = is_set(from, "x-mqb-template");
    to.has_own_tokens = is_set(from, "x-mqb-own-tokens");
    to.is_path_template = to.is_template && text_of(from.at("x-mqb-template")) == "path";
    to.is_url_template = to.is_template && text_of(from.at("x-mqb-template")) == "url";
    to.is_endpoint = is_set(from, "x-mqb-endpoint");
    if (to.is_endpoint && from.at("x-mqb-endpoint").is_string()) to.endpoint_side = sides_of(from.at("x-mqb-endpoint")) & 3u;
    if (to.endpoint_side == 3) to.endpoint_side = 0;
    if (is_set(from, "x-mqb-exclusive"))
        to.exclusive = from.at("x-mqb-exclusive").is_string() ? text_of(from.at("x-mqb-exclusive")) : "text";
    if (is_set(from, "x-mqb-store")) to.store = from.at("x-mqb-store").is_string() ? text_of(from.at("x-mqb-store")) : "state";
    if (const json::value* schemes = from.if_contains("x-mqb-checkpoint-store"); schemes && schemes->is_array()) {
        to.store = "checkpoints";
        to.own_schemes = texts_of(*schemes);
    }
    if (const json::value* uri = from.if_contains("x-mqb-uri")) to.uri = text_of(*uri);
    if (const json::value* value = from.if_contains("x-mqb-uri-default")) to.uri_standard = text_of(*value);
    if (const json::value* sides = from.if_contains("x-mqb-sides")) to.sides = sides_of(*sides);
    if (const json::value* aliases = from.if_contains("x-mqb-aliases")) to.aliases = texts_of(*aliases);
    if (const json::value* role = from.if_contains("x-mqb-address")) to.address = text_of(*role);
    if (const json::value* value = from.if_contains("x-mqb-send-window"); value && value->is_int64())
        to.send_window = static_cast<std::uint32_t>(std::clamp<std::int64_t>(value->get_int64(), 0, 65536));
    if (const json::value* value = from.if_contains("x-mqb-suggested")) to.suggested = text_of(*value);
    if (const json::value* rules = from.if_contains("x-mqb-warnings"))
        for (const json::value& one : rules->as_array()) read_rule(one.as_object(), to);
    if (const json::value* rules = from.if_contains("x-mqb-formats"))
        to.formats = std::make_shared<const format_rules>(read_format_rules(rules->as_object()));
    to.rereads_secrets = is_set(from, "x-mqb-secret-files");
}

schema read(const json::value& from) {
    schema to;
    if (from.is_bool()) {
        to.takes_others = true;
        return to;
    }
    const json::object& object = from.as_object();
    if (const json::value* types = object.if_contains("type"))
        for (const std::string& name : texts_of(*types)) to.types |= type_of(name);
    read_properties(object, to);
    read_extensions(object, to);
    if (const json::value* value = object.if_contains("default")) to.standard = json_text_of(*value);
    if (const json::value* value = object.if_contains("x-mqb-implied-default")) {
        to.standard = json_text_of(*value);
        to.is_default_implied = true;
    }
    if (to.is_size && object.contains("default") && object.at("default").is_string()) {
        const auto bytes = read_size(text_of(object.at("default")));
        if (!bytes) throw std::runtime_error("a default is not a size");
        to.standard = std::to_string(*bytes);
    }
    if (to.duration_step_ms != 0 && to.standard && to.standard->starts_with('"')) {
        const auto milliseconds = milliseconds_of(text_of(json::parse(*to.standard)), to);
        if (!milliseconds) throw std::runtime_error("a default is not a duration");
        to.standard = std::to_string(*milliseconds);
    }
    if (const json::value* text = object.if_contains("description")) to.description = text_of(*text);
    if (const json::value* all = object.if_contains("enum")) to.choices = texts_of(*all);
    if (const json::value* least = object.if_contains("minimum")) to.minimum = least->to_number<double>();
    if (const json::value* most = object.if_contains("maximum")) to.maximum = most->to_number<double>();
    if (const json::value* length = object.if_contains("minLength")) to.shortest = length->to_number<std::size_t>();
    if (const json::value* items = object.if_contains("items")) to.items = std::make_shared<const schema>(read(*items));
    to.is_deprecated = is_set(object, "deprecated");
    to.appearance = read_surface(object, to);
    return to;
}

core::result<std::shared_ptr<const schema>> read_schema_text(std::string_view text) {
    try {
        if (text.empty()) text = "{}";
        return std::make_shared<const schema>(read(json::parse({text.data(), text.size()})));
    } catch (const std::exception& e) { return core::failure{core::status::bad_config, std::string{"its schema is invalid: "} + e.what()}; }
}

}  // namespace

const property* schema::find(std::string_view key) const noexcept {
    for (const property& p : properties) {
        if (p.name == key || std::find(p.what.aliases.begin(), p.what.aliases.end(), key) != p.what.aliases.end()) return &p;
    }
    return nullptr;
}

bool schema::is_pair_list() const noexcept {
    return types == is_array && items && items->types == is_array && items->items && (items->items->types & is_string) != 0;
}

std::vector<std::string> schema::names() const {
    std::vector<std::string> out;
    for (const property& p : properties) out.push_back(p.name);
    return out;
}

std::string schema::type_text() const {
    if (is_size) return "size";
    if (duration_step_ms != 0) return "duration";
    if (is_pair_list()) return "list or map";
    std::string out;
    for (const type_name& t : names_of_types)
        if ((types & t.type) != 0 && t.type != is_null) out += (out.empty() ? "" : " or ") + std::string{t.text};
    return out.empty() ? "anything" : out;
}

core::result<std::shared_ptr<const schema>> read_schema(std::string_view text) {
    // Recursive, because a surface contains schemas. Never destroyed, because a thread may outlive main.
    static std::recursive_mutex mutex;
    static auto& schemas = *new std::map<std::string, core::result<std::shared_ptr<const schema>>, std::less<>>;
    const std::scoped_lock lock{mutex};
    if (const auto known = schemas.find(text); known != schemas.end()) return known->second;
    return schemas.emplace(text, read_schema_text(text)).first->second;
}

}  // namespace mqb::config
