#include "property.hpp"

#include "scalar.hpp"

#include <mqb/base/time_scanner.hpp>
#include <mqb/sdk/json.hpp>

namespace mqb::amqp1::codec {

namespace {

// Unlike broker::time_of, it accepts every year.
std::optional<sdk::time_point> parse_time(std::string_view text) {
    constexpr std::int64_t max_year = 300'000'000;  // beyond the range of a timestamp
    const base::scanned_time scanned = base::scan_time(text);
    if (!scanned || std::abs(base::date_of(scanned.days).year) > max_year) return std::nullopt;
    const sdk::time_point time{scanned.utc_seconds(), scanned.nanoseconds()};
    std::string canonical;
    sdk::append_rfc3339(canonical, time);
    if (canonical != text) return std::nullopt;
    return time;
}

std::optional<sdk::time_point> time_in(const sdk::metadata_entry& entry) {
    return entry.as_text() ? parse_time(entry.value()) : entry.as_time();
}

// Returns false unless the entry is a time in whole milliseconds.
bool put_exact_time(std::string& out, const sdk::metadata_entry& entry) {
    const auto ms = milliseconds_of(entry);
    if (!ms || sdk::time_point::from_ms(*ms) != time_in(entry)) return false;
    put_fixed(out, type::timestamp, *ms);
    return true;
}

}  // namespace

void property_reader::add(std::string_view key, const value& source) {
    if (source.is(type::string)) {
        arrival_.text(key, source.as_text());
    } else if (source.is(type::binary)) {
        arrival_.raw_bytes(key, source.content);
        note_type(key, sdk::join(binary_prefix, source.content.size()));
    } else if (source.is_scalar()) {
        add_scalar(key, source);
        note_type(key, name_of(source.kind));
    } else {
        std::string json;
        const std::string shape = to_json(source, json);
        arrival_.json(key, json);
        note_type(key, sdk::join(shape_prefix, shape));
    }
}

void property_reader::add_scalar(std::string_view key, const value& scalar) {
    if (scalar.kind == type::null) {
        arrival_.null(key);
    } else if (scalar.kind == type::boolean) {
        arrival_.flag(key, scalar.as_boolean());
    } else if (is_signed(scalar.kind)) {
        arrival_.number(key, scalar.as_signed());
    } else if (is_unsigned(scalar.kind) && std::in_range<std::int64_t>(scalar.as_unsigned())) {
        arrival_.number(key, static_cast<std::int64_t>(scalar.as_unsigned()));
    } else if (scalar.kind == type::timestamp) {
        arrival_.time(key, sdk::time_point::from_ms(scalar.as_signed()));
    } else if (is_floating(scalar.kind)) {
        const std::string text = scalar_text(scalar);  // so that the float 0.1 does not become 0.10000000149011612
        double number = 0;
        std::from_chars(text.data(), text.data() + text.size(), number);
        arrival_.real(key, number);
    } else {
        arrival_.text(key, scalar_text(scalar));
    }
}

void property_reader::add_id(std::string_view key, const value& id) {
    if (id.is(type::null)) return;
    if (id.is(type::string) || id.is(type::binary)) return add(key, id);
    if (!id.is_scalar()) throw malformed("a message id or correlation id is not a scalar");
    arrival_.text(key, scalar_text(id));
    note_type(key, name_of(id.kind));
}

void property_reader::note_type(std::string_view key, std::string_view name) {
    types_ += types_.empty() ? '{' : ',';
    sdk::append_json_text(types_, key);
    types_ += ':';
    sdk::append_json_text(types_, name);
}

void property_reader::finish() {
    if (types_.empty()) return;
    types_ += '}';
    arrival_.text(keys::types, types_);
}

void property_writer::use_types(std::string_view json) {
    if (json == types_json_) return;
    types_json_ = json;
    types_.clear();
    if (json.empty()) return;
    try {
        const sdk::json_value object = sdk::parse_json(json, {.values = MQB_META_MAX_ENTRIES});
        for (const sdk::json_member& member : object.members) types_.emplace(member.name, member.value.text);
    } catch (const sdk::json_error&) {}
}

std::string_view property_writer::type_of(std::string_view key) const {
    const auto found = types_.find(key);
    return found == types_.end() ? std::string_view() : found->second;
}

bool property_writer::put_recorded(std::string& out, const sdk::metadata_entry& entry) {
    const std::string_view name = type_of(entry.key());
    if (name.empty() || entry.as_bytes()) return false;
    const std::string text = sdk::text_form(entry);
    if (const auto bytes = recorded_binary(entry, name)) {
        put_variable(out, type::binary, *bytes);
        return true;
    }
    if (name == name_of(type::timestamp) && put_exact_time(out, entry)) return true;
    if (const auto kind = type_named(name)) return put_exact(out, *kind, text);
    if (!name.starts_with(shape_prefix)) return false;
    try {
        json_.put(out, text, name.substr(shape_prefix.size()));
        return true;
    } catch (const malformed&) { return false; }
}

void property_writer::put(std::string& out, const sdk::metadata_entry& entry) {
    if (put_recorded(out, entry)) return;
    if (entry.as_text()) return put_text_or_binary(out, entry.value());
    if (entry.as_bytes()) return put_variable(out, type::binary, entry.value());
    if (entry.is_null()) return put_code(out, type::null);
    if (const auto flag = entry.as_bool()) return put_boolean(out, *flag);
    if (const auto number = entry.as_int()) return put_fixed(out, default_type_of(*number), *number);
    if (const auto real = entry.as_double()) return put_fixed(out, type::float64, std::bit_cast<std::uint64_t>(*real));
    if (!put_exact_time(out, entry)) put_text_or_binary(out, sdk::text_form(entry));
}

std::optional<std::string> recorded_binary(const sdk::metadata_entry& entry, std::string_view type_name) {
    if (!entry.as_text() || !type_name.starts_with(binary_prefix)) return std::nullopt;
    const auto length = broker::number_in<std::size_t>(type_name.substr(binary_prefix.size()));
    if (entry.value().size() == length) return std::string(entry.value());
    std::string bytes;
    if (!broker::decode_base64(entry.value(), bytes) || bytes.size() != length) return std::nullopt;
    return bytes;
}

void put_text_or_binary(std::string& out, std::string_view bytes) {
    put_variable(out, sdk::is_utf8(bytes) ? type::string : type::binary, bytes);
}

void put_id(std::string& out, const sdk::metadata_entry& id, std::string_view type_name) {
    if (id.is_null()) return put_code(out, type::null);
    if (id.as_bytes()) return put_variable(out, type::binary, id.value());
    if (const auto bytes = recorded_binary(id, type_name)) return put_variable(out, type::binary, *bytes);
    std::string scratch;
    const std::string_view text = broker::bytes_form(id, scratch);
    const auto kind = type_name.empty() ? std::nullopt : type_named(type_name);
    if (!kind || !put_exact(out, *kind, text)) put_text_or_binary(out, text);
}

std::optional<std::int64_t> milliseconds_of(const sdk::metadata_entry& entry) {
    const auto time = time_in(entry);
    if (!time) return std::nullopt;
    __extension__ const __int128 ms = static_cast<__int128>(time->seconds) * 1000 + time->nanoseconds / 1'000'000;
    if (ms < INT64_MIN || ms > INT64_MAX) return std::nullopt;
    return static_cast<std::int64_t>(ms);
}

}  // namespace mqb::amqp1::codec
