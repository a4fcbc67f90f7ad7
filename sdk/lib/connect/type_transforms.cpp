// The transforms whose result depends on the type of a value: Cast, MaskField and TimestampConverter.
#include "date_format.hpp"
#include "factories.hpp"
#include "java_text.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>
#include <cmath>

namespace mqb::connect {

namespace {

// The schema's type, or the one that JsonConverter infers.
std::string_view type_of(const datum& data) {
    if (data.schema) return data.schema->type;
    constexpr std::string_view types[] = {"null", "boolean", "double", "string", "array", "map"};
    const bool is_integer = data.value.is(json_kind::number) && data.value.text.find_first_of(".eE") == std::string::npos;
    return is_integer ? "int64" : types[static_cast<std::size_t>(data.value.kind)];
}

bool is_real_type(std::string_view type) noexcept { return type == "float" || type == "double"; }

std::int64_t low_bits(std::int64_t number, std::string_view type) {
    const int unused = 64 - parse_number<int>(type.substr(3)).value();
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(number) << unused) >> unused;
}

json_value parse_as(const std::string& text, std::string_view type) {
    if (type == "string") return json_of(json_kind::text, text);
    if (type == "boolean") return json_boolean(base::lower_case(text) == "true");
    if (is_real_type(type)) {
        if (const auto number = parse_number<double>(trimmed(text))) return json_real(*number, type == "float");
    } else if (const auto number = parse_number<std::int64_t>(text); number && low_bits(*number, type) == *number) {
        return json_integer(*number);
    }
    throw sdk::rejected("a string is not a valid ", type);
}

// Java limits a real to the range of a long or an int, before it drops the high bits.
std::int64_t saturated(double number, bool is_long) {
    if (std::isnan(number)) return 0;
    if (!is_long) return static_cast<std::int64_t>(std::clamp<double>(number, INT32_MIN, INT32_MAX));
    return number >= 0x1p63 ? INT64_MAX : static_cast<std::int64_t>(std::max(number, -0x1p63));
}

json_value cast_number(std::string_view digits, std::string_view source, std::string_view target, record& item) {
    auto real = parse_number<double>(digits);
    if (!real) throw sdk::rejected("a number is beyond the range of a double");
    if (source == "float") real = static_cast<float>(*real);
    if (is_real_type(target)) return json_real(*real, target == "float");
    if (target == "boolean") return json_boolean(std::abs(*real) >= 1);
    const bool is_real = is_real_type(source) || digits.find_first_of("eE") != std::string_view::npos;
    const auto whole = is_real ? saturated(*real, target == "int64") : parse_number<std::int64_t>(digits.substr(0, digits.find('.')));
    if (!whole) throw sdk::rejected("a number is beyond the range of 64 bits");
    const std::int64_t result = low_bits(*whole, target);
    if (is_real ? static_cast<double>(result) != std::trunc(*real) : result != *whole)
        item.warnings.emplace_back("Cast changed a number that does not fit its new type, as Connect does; use a wider type");
    return json_integer(result);
}

json_value cast_value(const datum& data, std::string_view target, record& item) {
    if (data.is_null()) return {};
    const std::string_view source = type_of(data);
    const bool is_container = data.value.is(json_kind::object) || data.value.is(json_kind::array);
    const bool is_binary = source == "bytes" && !data.has_name(decimal_name);
    if (is_container || (is_binary && target != "string")) throw sdk::rejected("the type ", source, " cannot be cast to ", target);
    if (target == "string") return json_of(json_kind::text, header_text(data).value());
    if (source == "string") return parse_as(data.value.text, target);
    if (source == "boolean") return cast_number(data.value.boolean ? "1" : "0", source, target, item);
    return cast_number(source == "bytes" ? decimal_digits(data) : data.value.text, source, target, item);
}

void cast_datum(datum& data, std::string_view target, bool keeps_name, record& item) {
    data.value = cast_value(data, target, item);
    if (!data.schema) return;
    auto schema = keeps_name ? std::make_shared<data_schema>(*data.schema) : make_schema(target, data.schema->is_optional);
    schema->type = target;
    schema->default_value = cast_value({data.schema, data.schema->default_value}, target, item);
    data.schema = std::move(schema);
}

std::string cast_target(const std::string& name) {
    constexpr std::string_view types[] = {"int8", "int16", "int32", "int64", "boolean", "string"};
    std::string type = base::lower_case(name);
    if (type == "float32") return "float";
    if (type == "float64") return "double";
    if (std::ranges::count(types, type) != 0) return type;
    throw setting_error("spec", "has a type other than int8, int16, int32, int64, float32, float64, boolean and string");
}

// Connect adds a missing field to a schemaless value, as null.
datum* field_to_edit(structure& whole, const std::string& name) {
    if (!whole.has_schema() && !whole.find(name)) whole.add(name, {});
    return whole.find(name);
}

json_value masked(const datum& data, const std::optional<std::string>& replacement) {
    if (data.is_null()) return {};
    const std::string_view type = type_of(data);
    if (type == "string") return json_of(json_kind::text, replacement.value_or(""));
    const bool is_number = is_real_type(type) || type.starts_with("int");
    if (is_number && !(replacement && instant_of(data))) return parse_as(replacement.value_or("0"), type);
    if (replacement) throw sdk::rejected("`replacement` applies only to strings, integers and floats");
    if (data.has_name(decimal_name)) return json_of(json_kind::text, "AA==");
    if (type == "bytes" || type == "struct") throw sdk::rejected("the type ", type, " cannot be masked");
    return json_of(data.value.kind);
}

class time_conversion {
public:
    explicit time_conversion(settings& properties) {
        properties.required("target.type");
        target_ = properties.choice("target.type", {"string", "unix", "date", "time", "timestamp"});
        const std::string unit = properties.choice("unix.precision", {"milliseconds", "seconds", "microseconds", "nanoseconds"});
        if (unit == "seconds") ms_per_tick_ = 1000;
        if (unit == "microseconds") ticks_per_ms_ = 1000;
        if (unit == "nanoseconds") ticks_per_ms_ = 1'000'000;
        const std::string layout = target_ == "string" ? properties.required("format") : properties.text("format", "");
        if (!layout.empty()) format_.emplace(layout);
    }

    void apply(datum& data) const {
        const bool needs_schema = target_ != "string" && target_ != "unix";
        if (needs_schema && !data.schema && !data.is_null()) throw sdk::rejected("without a schema, target.type must be string or unix");
        if (!data.is_null()) data.value = write(read(data));
        if (data.schema) data.schema = schema(data.schema->is_optional);
    }

private:
    static std::int64_t scaled(std::int64_t number, std::int64_t factor) {
        std::int64_t product = 0;
        if (__builtin_mul_overflow(number, factor, &product)) throw sdk::rejected("a time exceeds 64 bits; check unix.precision");
        return product;
    }

    std::int64_t read(const datum& data) const {
        if (const auto ms = instant_of(data)) return *ms;
        const std::string_view type = type_of(data);
        if (type == "int64") return scaled(integer_of(data.value), ms_per_tick_) / ticks_per_ms_;
        if (type != "string") throw sdk::rejected("the type ", type, " is not a time");
        if (!format_) throw sdk::rejected("`format` is required to read a string");
        return format_->parse(data.value.text);
    }

    json_value write(std::int64_t ms) const {
        if (target_ == "string") return json_of(json_kind::text, format_->format(ms));
        if (target_ == "unix") return json_integer(scaled(ms, ticks_per_ms_) / ms_per_tick_);
        if (target_ == "date") return json_integer(day_of(ms));
        return json_integer(target_ == "time" ? ms_of_day(ms) : ms);
    }

    schema_ptr schema(bool is_optional) const {
        if (target_ == "string") return make_schema("string", is_optional);
        if (target_ == "unix") return make_schema("int64", is_optional);
        if (target_ == "timestamp") return make_schema("int64", is_optional, timestamp_name);
        return make_schema("int32", is_optional, target_ == "date" ? date_name : time_name);
    }

    std::string target_;
    std::int64_t ms_per_tick_ = 1;
    std::int64_t ticks_per_ms_ = 1;
    std::optional<date_format> format_;
};

}  // namespace

step cast(settings& properties, record_part part) {
    const std::string spec = properties.required("spec");
    const bool fills_defaults = properties.fills_defaults();
    if (spec.find(':') == std::string::npos) {
        return {[part, target = cast_target(spec)](record& item) {
            if (!(item.*part).is_null()) cast_datum(item.*part, target, true, item);
            return true;
        }};
    }
    setting_map targets;
    for (const std::string& entry : split_list(spec)) {
        const std::vector<std::string> pair = split_list(entry, ':');
        if (pair.size() != 2) throw setting_error("spec", "must be one type, or a list of FIELD:TYPE");
        targets[pair[0]] = cast_target(pair[1]);
    }
    return {[=](record& item) {
        if ((item.*part).is_null()) return true;
        structure whole(std::move(item.*part), fills_defaults);
        for (const auto& [name, target] : targets)
            if (datum* const data = field_to_edit(whole, name)) cast_datum(*data, target, false, item);
        item.*part = whole.finish(true);
        return true;
    }};
}

step mask_field(settings& properties, record_part part) {
    const std::vector<std::string> names = split_list(properties.required("fields"));
    const std::optional<std::string> replacement = properties.find("replacement");
    const bool fills_defaults = properties.fills_defaults();
    return {[=](record& item) {
        if ((item.*part).is_null()) return true;
        structure whole(std::move(item.*part), fills_defaults);
        for (const std::string& name : names)
            if (datum* const data = field_to_edit(whole, name)) data->value = masked(*data, replacement);
        item.*part = whole.finish(true);
        return true;
    }};
}

step timestamp_converter(settings& properties, record_part part) {
    const time_conversion conversion(properties);
    const std::string name = properties.text("field", "");
    const bool fills_defaults = properties.fills_defaults();
    return {[=](record& item) {
        datum& data = item.*part;
        const bool is_null = data.is_null();
        if (name.empty() || (is_null && !data.schema)) {
            conversion.apply(data);
            return true;
        }
        structure whole(std::move(data), fills_defaults);
        if (datum* const field = field_to_edit(whole, name)) conversion.apply(*field);
        data = whole.finish(true);
        if (is_null) data.value = {};
        return true;
    }};
}

}  // namespace mqb::connect
