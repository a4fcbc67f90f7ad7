#include "schema.hpp"

#include "json_tree.hpp"

#include <algorithm>
#include <array>

namespace mqb::schema_registry::avro {

namespace {

using sdk::json_kind;

constexpr auto primitive_names = std::to_array<std::string_view>({"null", "boolean", "int", "long", "float", "double", "bytes", "string"});

std::optional<kind> primitive(std::string_view name) {
    const auto* const found = std::ranges::find(primitive_names, name);
    return found == primitive_names.end() ? std::nullopt : std::optional(static_cast<kind>(found - primitive_names.begin()));
}

const sdk::json_value& required(const sdk::json_value& object, std::string_view key, std::optional<json_kind> wanted = {}) {
    const sdk::json_value* const found = object.find(key);
    if (!found || (wanted && !found->is(*wanted))) throw invalid("a type has no valid `" + std::string(key) + '`');
    return *found;
}

int integer_at(const sdk::json_value& object, std::string_view key) {
    const sdk::json_value* const found = object.find(key);
    return found ? found->as_integer<int>().value_or(-1) : 0;
}

// The specification says to ignore a logical type that is unknown or does not fit its underlying type.
void read_logical_type(const sdk::json_value& from, type& to) {
    struct temporal {
        std::string_view name;
        avro::kind kind;
        meaning logical;
        int scale;
    };
    constexpr auto temporals = std::to_array<temporal>({{"date", kind::int32, meaning::date, 0},
                                                        {"time-millis", kind::int32, meaning::time, 3},
                                                        {"time-micros", kind::int64, meaning::time, 6},
                                                        {"timestamp-millis", kind::int64, meaning::timestamp, 3},
                                                        {"timestamp-micros", kind::int64, meaning::timestamp, 6},
                                                        {"timestamp-nanos", kind::int64, meaning::timestamp, 9},
                                                        {"local-timestamp-millis", kind::int64, meaning::local_timestamp, 3},
                                                        {"local-timestamp-micros", kind::int64, meaning::local_timestamp, 6},
                                                        {"local-timestamp-nanos", kind::int64, meaning::local_timestamp, 9}});
    constexpr int max_precision = 1000;
    const std::string name = text_at(from, "logicalType");
    for (const temporal& one : temporals)
        if (one.name == name && one.kind == to.kind) to.logical = one.logical, to.scale = one.scale;
    if (name == "uuid" && to.kind == kind::fixed && to.size == 16) to.logical = meaning::uuid;
    if (name == "decimal" && (to.kind == kind::bytes || to.kind == kind::fixed)) {
        to.precision = integer_at(from, "precision");
        to.scale = integer_at(from, "scale");
        if (to.precision > 0 && to.precision <= max_precision && to.scale >= 0 && to.scale <= to.precision) to.logical = meaning::decimal;
    }
    if (to.logical != meaning::none) to.name = name;
    to.connect_name = text_at(from, "connect.name");
    // These two keep the name `string`, which hints use.
    if (to.kind == kind::string && name == "uuid") to.logical = meaning::uuid;
    if (to.kind == kind::string && text_at(from, "sqlType") == "JSON") to.logical = meaning::json;
    to.is_json_value = to.logical == meaning::json && text_at(from, "mqb.type") == "json";
}

void read_connect_properties(const sdk::json_value& from, type& to) {
    for (const sdk::json_member& member : from.members)
        if (member.name.starts_with("connect.") || member.name == "logicalType") to.properties.members.push_back(member);
    to.precision = integer_at(from, "precision");
    to.scale = integer_at(from, "scale");
    const bool is_entry = to.name == "io.confluent.connect.avro.MapEntry" || text_at(from, "connect.internal.type") == "MapEntry";
    to.is_pair = is_entry && to.fields.size() == 2;
}

unsigned accepted_forms(const type& branch) noexcept {
    constexpr unsigned scalar = json_forms::number | json_forms::string;
    switch (branch.kind) {
        case kind::int32:
        case kind::int64: return branch.logical == meaning::none ? json_forms::number : scalar;
        case kind::float32:
        case kind::float64: return scalar;
        case kind::bytes:
        case kind::fixed: return branch.logical == meaning::decimal ? scalar : json_forms::string;
        case kind::string:
        case kind::enumeration: return json_forms::string;
        case kind::record:
        case kind::map: return json_forms::object;
        default: return 0;
    }
}

// Without a hint, the encoder takes the first branch that fits, but it refuses to choose among records.
void find_contested_forms(type& choice) {
    const bool has_several_records = std::ranges::count(choice.inner, kind::record, &type::kind) > 1;
    unsigned forms = has_several_records ? json_forms::object : 0;
    choice.contested.resize(choice.inner.size());
    for (const std::size_t i : choice.preference) {
        choice.contested[i] = forms & accepted_forms(*choice.inner[i]);
        forms |= accepted_forms(*choice.inner[i]);
    }
}

}  // namespace

std::string_view primitive_name(kind primitive) noexcept {
    const auto index = static_cast<std::size_t>(primitive);
    return index < primitive_names.size() ? primitive_names[index] : std::string_view();
}

schema::schema(const schema_set& texts, json_style style) : style_(style) {
    for (const schema_text& one : texts) root_ = read(read_json_tree(one.text), "");
    if (!root_) throw invalid("there is no schema");
}

const type* schema::resolve(const std::string& name, const std::string& space) {
    auto found = named_.find(space + '.' + name);
    if (found == named_.end()) found = named_.find(name);
    if (found == named_.end()) throw invalid("the type `" + name + "` is not defined");
    return found->second;
}

const type* schema::read(const sdk::json_value& from, const std::string& space) {
    if (from.is(json_kind::array)) {
        type& choice = types_.emplace_back();
        choice.kind = kind::choice;
        for (const sdk::json_value& branch : from.items) {
            if (branch.is(json_kind::array)) throw invalid("a union contains a union");
            choice.inner.push_back(read(branch, space));
            choice.name += (choice.name.empty() ? "" : " or ") + choice.inner.back()->name;
        }
        for (const int rank : {0, 1, 2})
            for (std::size_t i = 0; i < choice.inner.size(); ++i)
                if (rank == (choice.inner[i]->kind == kind::float32 ? 2 : int{choice.inner[i]->kind == kind::float64}))
                    choice.preference.push_back(i);
        find_contested_forms(choice);
        const bool is_optional = choice.inner.size() == 2 && std::ranges::count(choice.inner, kind::null, &type::kind) == 1;
        choice.is_mixed = choice.inner.size() > 1 && !is_optional;
        choice.is_struct = style_ == json_style::connect && !is_optional;
        return &choice;
    }
    const sdk::json_value& declared = from.is(json_kind::text) ? from : required(from, "type");
    if (!declared.is(json_kind::text)) return read(declared, space);
    const std::string& name = declared.text;
    if (from.is(json_kind::object)) {
        if (name == "record" || name == "error") return read_named(from, kind::record, space);
        if (name == "enum") return read_named(from, kind::enumeration, space);
        if (name == "fixed") return read_named(from, kind::fixed, space);
    }
    const bool is_container = from.is(json_kind::object) && (name == "array" || name == "map");
    if (!is_container && !primitive(name)) return resolve(name, space);
    type& made = types_.emplace_back();
    made.kind = primitive(name).value_or(name == "array" ? kind::array : kind::map);
    made.name = name;
    made.has_any_year = style_ == json_style::any_year;
    if (is_container) made.inner.push_back(read(required(from, name == "array" ? "items" : "values"), space));
    if (style_ == json_style::connect)
        read_connect_properties(from, made);
    else
        read_logical_type(from, made);
    return &made;
}

const type* schema::read_named(const sdk::json_value& from, avro::kind what, std::string space) {
    type& made = types_.emplace_back();
    made.kind = what;
    made.name = required(from, "name", json_kind::text).text;
    if (from.find("namespace")) space = text_at(from, "namespace");
    if (const std::size_t dot = made.name.rfind('.'); dot != std::string::npos)
        space = made.name.substr(0, dot);
    else if (!space.empty())
        made.name = space + '.' + made.name;
    named_[made.name] = &made;
    made.declared_name = made.name;
    if (what == kind::fixed) {
        made.size = required(from, "size").as_integer<std::int32_t>().value_or(-1);
        if (made.size < 0 || made.size > std::int64_t{max_json_bytes}) throw invalid("the size of `" + made.name + "` is invalid");
        if (style_ != json_style::connect) read_logical_type(from, made);
    } else if (what == kind::enumeration) {
        for (const sdk::json_value& symbol : required(from, "symbols", json_kind::array).items) made.symbols.push_back(symbol.text);
    } else {
        for (const sdk::json_value& one : required(from, "fields", json_kind::array).items) {
            const sdk::json_value* const fallback = one.find("default");
            made.fields.push_back({required(one, "name", json_kind::text).text, read(required(one, "type"), space),
                                   fallback ? std::optional(*fallback) : std::nullopt});
            field& added = made.fields.back();
            if (made.fields.size() > 1) added.json_prefix += ',';
            sdk::append_json_text(added.json_prefix, added.name);
            added.json_prefix += ':';
        }
    }
    if (style_ == json_style::connect) read_connect_properties(from, made);
    return &made;
}

}  // namespace mqb::schema_registry::avro
