#include "row_encoder.hpp"

#include "avro/logical_types.hpp"
#include "wire.hpp"

#include <mqb/base/text.hpp>
#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/uuid_text.hpp>

#include <array>
#include <bit>
#include <utility>

namespace mqb::schema_registry::avro {

namespace {

using types::type_kind;

type logical_type_of(const types::value_type& scalar) {
    type result;
    result.kind = kind::bytes;
    result.precision = scalar.width;
    result.scale = scalar.scale;
    if (scalar.kind == type_kind::date) result.logical = meaning::date;
    if (scalar.kind == type_kind::time) result.logical = meaning::time;
    if (scalar.kind == type_kind::timestamp) result.logical = meaning::timestamp;
    if (scalar.kind == type_kind::local_timestamp) result.logical = meaning::local_timestamp;
    return result;
}

// Unlike a stated type, an inferred one takes no number or boolean in a string, and the reverse.
bool has_inferred_kind(const column& target, const json::node& value) {
    if (!target.is_numeric()) return value.is_string() == (target.type.kind == type_kind::string);
    const auto range = number_range::of(value);
    return range && target.range.joined(*range) == target.range;
}

// A function that returns false may have written something. `problem` then describes the value.
class row_encoder {
public:
    row_encoder(std::string& to, const types::json_nulls& nulls) noexcept : to_(to), nulls_(nulls) {}

    bool write(const column& target, const json::node& value) {
        if (++values_ > max_json_bytes / 8 || to_.size() > max_json_bytes) throw invalid("the record is larger than 64 MiB");
        const bool is_json_null = target.type.kind == type_kind::json && nulls_.contains(value.raw);
        const bool is_null = target.takes_as_null(value) && !is_json_null;
        if (target.type.kind == type_kind::unknown) return is_null || fail(target, value);
        if (!target.is_required) append_varint(to_, is_null ? 0 : 1);
        if (is_null) return !target.is_required || fail(target, value);
        if (target.type.kind == type_kind::json) return write_counted(value.raw);
        if (target.type.kind == type_kind::object && value.is_object()) return write_record(target, value);
        if (value.is_object() || value.is_array()) return write_items(target, value);
        if (target.is_inferred && !has_inferred_kind(target, value)) return fail(target, value);
        return write_scalar(target.type, value) || fail(target, value);
    }

    std::string problem() const {
        if (path_.empty() && failed_type_.kind == type_kind::object)
            return "the payload is not a JSON object, which an Avro record must be";
        const std::string_view path = std::string_view(path_).substr(path_.starts_with('.') ? 1 : 0);
        const std::string subject = path.empty() ? "the payload" : sdk::join("the field ", sdk::broker::quoted(path));
        const type logical = logical_type_of(failed_type_);
        std::string detail;
        if (logical.logical != meaning::none) detail = sdk::join(": ", temporal_problem(logical, std::string(failed_value_.text)));
        return sdk::join(subject, " has ", sdk::name_of(failed_value_.kind), " that its type in Avro, ", failed_type_.name(),
                         ", cannot hold", detail, "; correct the value, or declare another type in a `types` step");
    }

private:
    bool fail(const column& target, const json::node& value) {
        failed_type_ = target.type;
        failed_value_ = value;
        return false;
    }

    bool fail_inside(const std::string& step) {
        path_.insert(0, step);
        return false;
    }

    bool write_record(const column& record, const json::node& object) {
        json::nodes values(record.children.size());
        std::size_t index = 0;
        for (const json::node member : object) {
            index = record.index_of(member.name, index);
            if (index == values.size()) return fail(record, object);
            values[index++] = member;
        }
        for (index = 0; index < values.size(); ++index)
            if (!write(record.children[index], values[index])) return fail_inside(sdk::join('.', record.children[index].name));
        return true;
    }

    bool write_items(const column& target, const json::node& items) {
        const bool is_map = items.is_object();
        if (target.type.kind != (is_map ? type_kind::map : type_kind::list)) return fail(target, items);
        if (const std::size_t count = items.size(); count != 0) append_varint(to_, static_cast<std::int64_t>(count));
        std::size_t index = 0;
        for (const json::node item : items) {
            if (is_map) write_counted(item.name);
            if (!write(target.children.front(), item)) return fail_inside(is_map ? sdk::join('.', item.name) : sdk::join('[', index, ']'));
            ++index;
        }
        to_ += '\0';
        return true;
    }

    bool write_scalar(const types::value_type& scalar, const json::node& value) {
        const std::string_view text = value.text;
        switch (scalar.kind) {
            case type_kind::boolean: to_ += static_cast<char>(text == "true"); return text == "true" || text == "false";
            case type_kind::signed_integer: return write_integer(whole_number(text), scalar.width);
            case type_kind::floating: return scalar.width == 32 ? write_float<float>(text) : write_float<double>(text);
            case type_kind::decimal: {
                const auto bytes = decimal_bytes(logical_type_of(scalar), text);
                return bytes && write_counted(*bytes);
            }
            case type_kind::string: return write_counted(text);
            case type_kind::binary: return value.is_string() && write_binary(text, scalar.width);
            case type_kind::uuid: {
                std::array<std::uint8_t, 16> bytes{};
                return text.size() == sdk::uuid_text_size && sdk::get_uuid(text.data(), bytes.data()) && write_counted(text);
            }
            case type_kind::date:
            case type_kind::time:
            case type_kind::timestamp:
            case type_kind::local_timestamp:
                return write_integer(temporal_value_in_any_year(logical_type_of(scalar), value.string()),
                                     scalar.kind == type_kind::date ? 32 : 64);
            default: return false;
        }
    }

    bool write_counted(std::string_view bytes) {
        append_varint(to_, std::ssize(bytes));
        to_ += bytes;
        return true;
    }

    bool write_integer(std::optional<std::int64_t> number, int bits) {
        if (!number || (bits == 32 && !std::in_range<std::int32_t>(*number))) return false;
        append_varint(to_, *number);
        return true;
    }

    template <class Float>
    bool write_float(std::string_view text) {
        const std::optional<Float> number = exact_float<Float>(text);
        if (number) to_.append(std::bit_cast<std::array<char, sizeof(Float)>>(*number).data(), sizeof(Float));
        return number.has_value();
    }

    bool write_binary(std::string_view base64, int fixed_size) {
        std::string bytes(base64.size(), '\0');
        const auto size = sdk::read_base64(bytes.data(), base64);
        if (!size) return false;
        bytes.resize(*size);
        if (fixed_size == 0) return write_counted(bytes);
        to_ += bytes;
        return std::ssize(bytes) == fixed_size;
    }

    std::string& to_;
    const types::json_nulls& nulls_;
    std::size_t values_ = 0;  // a null column takes no bytes here, but at least 8 when it is decoded
    std::string path_;
    types::value_type failed_type_;
    json::node failed_value_;
};

}  // namespace

bool try_encode_row(const column& root, const json::node& row, const types::json_nulls& nulls, std::string& to) {
    const std::size_t start = to.size();
    const bool fits = row_encoder(to, nulls).write(root, row);
    if (!fits) to.resize(start);
    return fits;
}

void encode_row(const column& root, const json::node& row, const types::json_nulls& nulls, std::string& to) {
    row_encoder writer(to, nulls);
    if (!writer.write(root, row)) throw invalid(writer.problem());
}

}  // namespace mqb::schema_registry::avro
