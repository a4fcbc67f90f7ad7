#include "to_types.hpp"

#include "type_hints.hpp"

#include "json/document.hpp"
#include "types/connect_types.hpp"
#include "types/decimal_scale.hpp"
#include "types/plain_values.hpp"

#include <mqb/sdk/broker/destination.hpp>

#include <algorithm>
#include <set>

namespace mqb::schema_registry::avro {

namespace {

using types::type_kind;

class type_mapper {
public:
    explicit type_mapper(bool has_counts) noexcept : has_counts_(has_counts) {}

    types::field map(const type& what, int depth) {
        --fields_left_;
        if (depth > types::max_depth) return {.type = {type_kind::json}};
        switch (what.kind) {
            case kind::null: return {.type = {type_kind::null}};
            case kind::choice: return map_union(what, depth);
            case kind::record: return map_record(what, depth);
            case kind::array: return types::list_of(map(*what.inner[0], depth + 1));
            case kind::map: return types::map_of(map(*what.inner[0], depth + 1));
            default: return {.type = map_scalar(what), .is_required = !what.is_json_value};
        }
    }

private:
    types::field map_union(const type& choice, int depth) {
        const auto has_value = [](const type* branch) { return branch->kind != kind::null; };
        if (std::ranges::count_if(choice.inner, has_value) != 1) return {.type = {type_kind::json}};
        ++fields_left_;
        types::field branch = map(**std::ranges::find_if(choice.inner, has_value), depth);
        branch.is_required = false;
        return branch;
    }

    types::field map_record(const type& record, int depth) {
        if (const auto marked = types::connect_logical_type(record.name)) return {.type = *marked, .is_required = true};
        const bool is_recursive = std::ranges::count(open_records_, &record) != 0;
        if (is_recursive || std::ssize(record.fields) > fields_left_) return {.type = {type_kind::json}};
        open_records_.push_back(&record);
        std::vector<types::field> members;
        std::set<std::string_view> names;
        for (const field& member : record.fields) {
            names.insert(member.name);
            members.push_back(map(*member.what, depth + 1));
            members.back().name = member.name;
        }
        open_records_.pop_back();
        if (names.size() != members.size()) return {.type = {type_kind::json}};
        return types::object_of(std::move(members));
    }

    types::value_type map_temporal(type_kind temporal, int scale) const {
        using enum types::encoding;
        constexpr types::encoding units[] = {days, milliseconds, microseconds, nanoseconds};
        return {temporal, 0, scale, has_counts_ ? units[scale / 3] : plain};
    }

    types::value_type map_scalar(const type& what) const {
        constexpr std::int64_t max_fixed_size = 1 << 24;
        switch (what.logical) {
            case meaning::decimal: return {type_kind::decimal, what.precision, what.scale};
            case meaning::uuid: return {type_kind::uuid};
            case meaning::json:
                if (what.is_json_value) return {type_kind::json};
                return {.kind = type_kind::json, .form = types::encoding::text};
            case meaning::date: return map_temporal(type_kind::date, what.scale);
            case meaning::time: return map_temporal(type_kind::time, what.scale);
            case meaning::timestamp: return map_temporal(type_kind::timestamp, what.scale);
            case meaning::local_timestamp: return map_temporal(type_kind::local_timestamp, what.scale);
            case meaning::none: break;
        }
        const bool has_scale_beyond_avro = what.connect_name == types::connect_decimal && what.kind == kind::bytes && what.precision > 0;
        if (has_scale_beyond_avro) return types::unscaled_decimal(what.precision, what.scale);
        if (const auto marked = types::connect_logical_type(what.connect_name)) return *marked;
        switch (what.kind) {
            case kind::boolean: return {type_kind::boolean};
            case kind::int32: return {type_kind::signed_integer, 32};
            case kind::int64: return {type_kind::signed_integer, 64};
            case kind::float32: return {type_kind::floating, 32};
            case kind::float64: return {type_kind::floating, 64};
            case kind::bytes:
            case kind::fixed: return {type_kind::binary, what.size <= max_fixed_size ? static_cast<int>(what.size) : 0};
            default: return {type_kind::string};
        }
    }

    bool has_counts_;
    std::ptrdiff_t fields_left_ = 4097;  // with the root; named types can expand exponentially
    std::vector<const type*> open_records_;
};

// A field takes an encoded value as it is if it is declared with that encoding, as a string or as a bare integer.
void keep_needed_encodings(types::field& source, const types::field& target) {
    const bool is_instant = source.type.kind == type_kind::local_timestamp && source.type.form == types::encoding::utc;
    if (is_instant && target.type.kind == type_kind::timestamp) source.type.kind = type_kind::timestamp;
    const bool is_bare = target.type.kind == type_kind::string || target.type.is_integer();
    if (source.type.form == target.type.form || (is_bare && source.type.form != types::encoding::unscaled))
        source.type.form = types::encoding::plain;
    for (types::field& child : source.children) {
        const types::field* const counterpart = target.type.is_repeated() ? &target.children.back() : target.find(child.name);
        if (counterpart != nullptr) keep_needed_encodings(child, *counterpart);
    }
}

// Without these hints, a union would take its branch `null`.
void hint_json_nulls(const json::node& value, const types::json_nulls& nulls, json_path& position, hint_writer& hints) {
    if (nulls.contains(value.raw)) hints.add_type(position, "string");
    std::size_t index = 0;
    for (const json::node child : value) {
        const auto step = value.is_object() ? json_path::step(position, child.name) : json_path::step(position, index);
        hint_json_nulls(child, nulls, position, hints);
        ++index;
    }
}

std::string hints_for(const types::json_nulls& nulls) {
    if (nulls.offsets.empty()) return {};
    json::document parsed;
    json_path position;
    hint_writer hints;
    hint_json_nulls(parsed.try_read(nulls.payload), nulls, position, hints);
    return hints.text();
}

}  // namespace

types::field types_of(const type& root, bool has_counts) { return type_mapper(has_counts).map(root, 0); }

std::string_view decoded_types::notation(const type& root, const record_details& record, std::string_view json) {
    if (!record.mixed_union.empty() && !std::exchange(has_reported_union_, true))
        warning_ = sdk::join("the field ", sdk::broker::quoted(record.mixed_union),
                             " is a union of several types, so an output stores its values as JSON, which does not show their branches: "
                             "bytes become a base64 string, and 1.0 becomes 1; to choose one type, declare it in a `types` step");
    if (bytes_ > types::max_cached_schema_bytes) {
        notations_.clear();
        bytes_ = 0;
    }
    const type* const branch = root.kind == kind::choice ? root.inner[record.branch] : &root;
    if (!record.json_nulls.empty()) return notation_with_nulls(*branch, record, json);
    std::string& text = notations_[{branch, record.has_counts}];
    if (text.empty()) {
        text = types::notation_of(types_of(*branch, record.has_counts));
        bytes_ += text.size();
    }
    return text;
}

std::string_view decoded_types::notation_with_nulls(const type& branch, const record_details& record, std::string_view json) {
    types::field marked = types_of(branch, record.has_counts);
    std::string warning = types::mark_json_nulls(marked, {json, record.json_nulls});
    if (!warning.empty() && warning_.empty() && !std::exchange(has_reported_nulls_, true)) warning_ = std::move(warning);
    marked_notation_ = types::notation_of(marked);
    return marked_notation_;
}

void typed_encoder::encode(std::string_view json, std::string& to, encoding_hints hints) try {
    if (hints.notation.empty()) return avro::encode(root_, json, to, hints, reader_);
    hints.is_exact = true;
    const auto find_encodings = [this](std::string_view notation) {
        types::field source = types::parse_notation(notation, types::metadata_key);
        keep_needed_encodings(source, types_of(root_));
        return types::needs_decoding(source) ? std::optional(std::move(source)) : std::nullopt;
    };
    const std::optional<types::field>& encodings = *encodings_.get(hints.notation, find_encodings);
    if (!encodings) return avro::encode(root_, json, to, hints, reader_);
    std::string plain;
    types::json_nulls nulls;
    types::append_plain(plain, json, *encodings, &nulls);
    const std::string null_hints = hints_for(nulls);
    if (hints.types.empty()) hints.types = null_hints;
    avro::encode(root_, plain, to, hints, reader_);
} catch (const types::type_error& error) { throw invalid(error.what()); }

}  // namespace mqb::schema_registry::avro
