#include "protobuf_json/encoder.hpp"

#include "protobuf_json/json_outline.hpp"
#include "protobuf_json/library.hpp"
#include "protobuf_json/scalars.hpp"
#include "protobuf_json/wire_reader.hpp"

#include <mqb/base/text.hpp>

#include <google/protobuf/struct.pb.h>
#include <google/protobuf/util/field_mask_util.h>

#include <algorithm>
#include <bit>
#include <set>
#include <span>

namespace mqb::protobuf_json {

namespace {

using pb::Descriptor;
using pb::FieldDescriptor;
using sdk::json_kind;
using sdk::json_value;

struct wire_number {
    wire_type type;
    std::uint64_t bits;
};

wire_number signed_varint(std::int64_t number) { return {wire_type::varint, static_cast<std::uint64_t>(number)}; }

wire_number zigzag_varint(std::int64_t number) {
    return {wire_type::varint, static_cast<std::uint64_t>(number) << 1 ^ static_cast<std::uint64_t>(number >> 63)};
}

void append_varint(std::string& output, std::uint64_t number) {
    for (; number >= 0x80; number >>= 7) output += static_cast<char>(number | 0x80);
    output += static_cast<char>(number);
}

bool has_own_json_form(const Descriptor& type) {
    return type.well_known_type() != Descriptor::WELLKNOWNTYPE_UNSPECIFIED && type.file()->pool() == pb::DescriptorPool::generated_pool();
}

// Such as {"seconds": 1} for a Duration.
bool is_spelled_as_fields(const Descriptor& type, const json_value& value) {
    const bool takes_any_object =
        &type == pb::Struct::descriptor() || &type == pb::Value::descriptor() || type.well_known_type() == Descriptor::WELLKNOWNTYPE_ANY;
    return value.is(json_kind::object) && !takes_any_object;
}

bool takes_null(const FieldDescriptor& field) {
    return field.message_type() == pb::Value::descriptor() || field.enum_type() == pb::NullValue_descriptor();
}

// Members are usually in the order of the fields, so `likely` is tried before the library's index.
const FieldDescriptor& field_named(const Descriptor& type, const std::string& name, int likely) {
    if (likely < type.field_count() && type.field(likely)->name() == name && type.field(likely)->json_name() == name)
        return *type.field(likely);
    const FieldDescriptor* const declared = type.FindFieldByName(name);
    if (declared && declared->json_name() == name) return *declared;
    for (int i = 0; i < type.field_count(); ++i)
        if (type.field(i)->json_name() == name) return *type.field(i);
    if (!declared) throw error(full_name_of(type) + " has no such field");
    return *declared;
}

std::int32_t read_enum(const pb::EnumDescriptor& type, const json_value& value) {
    if (value.is(json_kind::null)) return pb::NULL_VALUE;
    if (value.is(json_kind::text)) {
        if (const auto* const named = type.FindValueByName(value.text)) return named->number();
    }
    // A string column holds an unknown number as its digits.
    if (!value.is(json_kind::text) || base::parse_integer<std::int32_t>(value.text)) {
        const auto number = read_integer<std::int32_t>(value);
        if (is_open(type) || type.FindValueByNumber(number)) return number;
    }
    throw error(full_name_of(type) + " has no such value");
}

wire_number read_wire_number(const FieldDescriptor& field, const json_value& value) {
    switch (field.type()) {
        case FieldDescriptor::TYPE_INT32: return signed_varint(read_integer<std::int32_t>(value));
        case FieldDescriptor::TYPE_INT64: return signed_varint(read_integer<std::int64_t>(value));
        case FieldDescriptor::TYPE_SINT32: return zigzag_varint(read_integer<std::int32_t>(value));
        case FieldDescriptor::TYPE_SINT64: return zigzag_varint(read_integer<std::int64_t>(value));
        case FieldDescriptor::TYPE_UINT32: return {wire_type::varint, read_integer<std::uint32_t>(value)};
        case FieldDescriptor::TYPE_UINT64: return {wire_type::varint, read_integer<std::uint64_t>(value)};
        case FieldDescriptor::TYPE_FIXED32: return {wire_type::fixed32, read_integer<std::uint32_t>(value)};
        case FieldDescriptor::TYPE_FIXED64: return {wire_type::fixed64, read_integer<std::uint64_t>(value)};
        case FieldDescriptor::TYPE_SFIXED32: return {wire_type::fixed32, static_cast<std::uint32_t>(read_integer<std::int32_t>(value))};
        case FieldDescriptor::TYPE_SFIXED64: return {wire_type::fixed64, static_cast<std::uint64_t>(read_integer<std::int64_t>(value))};
        case FieldDescriptor::TYPE_FLOAT: return {wire_type::fixed32, std::bit_cast<std::uint32_t>(read_real<float>(value))};
        case FieldDescriptor::TYPE_DOUBLE: return {wire_type::fixed64, std::bit_cast<std::uint64_t>(read_real<double>(value))};
        case FieldDescriptor::TYPE_ENUM: return signed_varint(read_enum(*field.enum_type(), value));
        default: return signed_varint(expect(value, json_kind::boolean).boolean ? 1 : 0);
    }
}

int value_field_number(json_kind kind) {
    switch (kind) {
        case json_kind::null: return pb::Value::kNullValueFieldNumber;
        case json_kind::boolean: return pb::Value::kBoolValueFieldNumber;
        case json_kind::number: return pb::Value::kNumberValueFieldNumber;
        case json_kind::text: return pb::Value::kStringValueFieldNumber;
        case json_kind::array: return pb::Value::kListValueFieldNumber;
        default: return pb::Value::kStructValueFieldNumber;
    }
}

// The JSON pointer of `target`, which is searched only after an error.
std::optional<std::string> pointer_to(const json_value& root, const json_value* target) {
    constexpr std::size_t max_shown_name = 100;
    if (&root == target) return "";
    for (std::size_t i = 0; i < root.items.size(); ++i)
        if (const auto rest = pointer_to(root.items[i], target)) return '/' + std::to_string(i) + *rest;
    for (const sdk::json_member& member : root.members)
        if (const auto rest = pointer_to(member.value, target))
            return '/' + (member.name.size() > max_shown_name ? "…" : member.name) + *rest;
    return std::nullopt;
}

// A lenient writer follows the forms that libprotobuf accepts, and continues after each error but changed_value. Its output is unusable.
enum class strictness { standard, lenient };

class message_writer {
public:
    message_writer(const pb::DescriptorPool& pool, std::string& output, strictness mode, const json_outline* outline,
                   encode_options options = {})
        : pool_(pool), output_(output), outline_(outline), is_lenient_(mode == strictness::lenient), options_(options) {
        set_fields_.reserve(32);
    }

    void write_message(const Descriptor& type, const json_value& value) {
        current_ = &value;
        if (!has_own_json_form(type) || (is_lenient_ && is_spelled_as_fields(type, value))) return write_fields(type, value, nullptr);
        switch (type.well_known_type()) {
            case Descriptor::WELLKNOWNTYPE_ANY: return write_any(value);
            case Descriptor::WELLKNOWNTYPE_TIMESTAMP: return write_time(read_timestamp(value));
            case Descriptor::WELLKNOWNTYPE_DURATION: return write_time(read_duration(value));
            case Descriptor::WELLKNOWNTYPE_FIELDMASK: return write_field_mask(value);
            case Descriptor::WELLKNOWNTYPE_VALUE: return write_single(*type.FindFieldByNumber(value_field_number(value.kind)), value);
            default: return write_field(*type.field(0), value);  // Struct, ListValue and the wrappers
        }
    }

    std::string describe(const json_value& root, const error& cause) const {
        const std::string pointer = pointer_to(root, current_).value_or("") + item_pointer_;
        return pointer.empty() ? cause.what() : pointer + ": " + cause.what();
    }

private:
    template <class Step>
    void attempt(const Step& step) {
        if (!is_lenient_) return step();
        try {
            step();
        } catch (const changed_value&) { throw; } catch (const error&) {
            // The value has a form that only the library knows.
        }
    }

    template <class Visitor>
    void for_each_item(const json_value& array, const Visitor& visit) {
        if (!outline_) {
            for (const json_value& item : array.items) visit(item);
            return;
        }
        std::size_t index = 0;
        outline_->for_each_item(array, [&](const json_value& item) {
            try {
                visit(item);
            } catch (const changed_value&) {
                item_pointer_.insert(0, '/' + std::to_string(index) + pointer_to(item, current_).value_or(""));
                current_ = &array;
                throw;
            }
            current_ = &array;
            ++index;
        });
    }

    // A list may be a single element or nested lists, and a map may be a list of entries.
    void write_lenient_field(const FieldDescriptor& field, const json_value& value) {
        if (field.is_map() && value.is(json_kind::object)) return write_map(field, value);
        if (!field.is_repeated() || !value.is(json_kind::array)) return attempt([&] { write_single(field, value); });
        const bool holds_lists = field.message_type() == pb::ListValue::descriptor();
        for_each_item(value, [&](const json_value& item) {
            enter_element(field, item);
            attempt([&] { holds_lists ? write_single(field, item) : write_lenient_field(field, item); });
        });
    }

    // The fields that the message already has start at `first` in set_fields_.
    void write_member(const Descriptor& type, const sdk::json_member& member, std::size_t first) {
        current_ = &member.value;
        const FieldDescriptor& field = field_named(type, member.name, static_cast<int>(set_fields_.size() - first));
        if (member.value.is(json_kind::null) && (field.is_repeated() || !takes_null(field))) return;
        for (const FieldDescriptor* const other : std::span(set_fields_).subspan(first)) {
            if (other == &field) throw error("the field is set twice");
            if (field.containing_oneof() && field.containing_oneof() == other->containing_oneof())
                throw error("it excludes `" + name_of(*other) + "`, which is in the same oneof");
        }
        if (!is_lenient_) set_fields_.push_back(&field);
        write_field(field, member.value);
    }

    void write_fields(const Descriptor& type, const json_value& object, const json_value* skipped) {
        const std::size_t first = set_fields_.size();
        for (const sdk::json_member& member : expect(object, json_kind::object).members)
            if (&member.value != skipped) attempt([&] { write_member(type, member, first); });
        if (is_lenient_) return;
        current_ = &object;
        for (int i = 0; i < type.field_count(); ++i)
            if (type.field(i)->is_required() && std::ranges::count(std::span(set_fields_).subspan(first), type.field(i)) == 0)
                throw error("the required field `" + name_of(*type.field(i)) + "` is missing");
        set_fields_.resize(first);
    }

    void write_field(const FieldDescriptor& field, const json_value& value) {
        if (is_lenient_) return write_lenient_field(field, value);
        if (field.is_map()) return write_map(field, value);
        if (!field.is_repeated())
            return options_.omits_defaults && !field.has_presence() ? write_unless_default(field, value) : write_single(field, value);
        if (expect(value, json_kind::array).items.empty()) return;
        if (!field.is_packed()) {
            for (const json_value& item : value.items) {
                enter_element(field, item);
                write_single(field, item);
            }
            return;
        }
        const std::size_t start = begin_delimited(field.number());
        for (const json_value& item : value.items) {
            enter_element(field, item);
            write_bits(read_wire_number(field, item));
        }
        end_delimited(start);
    }

    void write_unless_default(const FieldDescriptor& field, const json_value& value) {
        const std::size_t start = output_.size();
        write_single(field, value);
        const wire_field written = wire_reader(std::string_view(output_).substr(start)).read_field();
        if (written.bits == 0 && written.bytes.empty()) output_.resize(start);
    }

    void enter_element(const FieldDescriptor& field, const json_value& element) {
        current_ = &element;
        if (element.is(json_kind::null) && !takes_null(field)) throw changed_value("a list or map cannot hold null");
    }

    void write_map(const FieldDescriptor& field, const json_value& object) {
        const FieldDescriptor& value_field = *field.message_type()->map_value();
        std::set<std::uint64_t> numeric_keys;
        for (const sdk::json_member& member : expect(object, json_kind::object).members) {
            enter_element(value_field, member.value);
            const std::size_t start = begin_delimited(field.number());
            attempt([&] { write_key(*field.message_type()->map_key(), member.name, numeric_keys); });
            attempt([&] { write_single(value_field, member.value); });
            end_delimited(start);
        }
    }

    void write_key(const FieldDescriptor& field, const std::string& name, std::set<std::uint64_t>& numeric_keys) {
        if (field.type() == FieldDescriptor::TYPE_STRING) return write_string(field.number(), name);
        const bool is_boolean = name == "true" || name == "false";
        const json_value key{is_boolean ? json_kind::boolean : json_kind::text, name == "true", name, {}, {}};
        const wire_number number = read_wire_number(field, key);
        if (!numeric_keys.insert(number.bits).second) throw changed_value("the map has this key twice");
        write_number(field.number(), number);
    }

    void write_single(const FieldDescriptor& field, const json_value& value) {
        switch (field.type()) {
            case FieldDescriptor::TYPE_STRING:
                if (options_.takes_numbers_as_text && value.is(json_kind::number)) return write_string(field.number(), value.text);
                return write_string(field.number(), expect(value, json_kind::text).text);
            case FieldDescriptor::TYPE_BYTES: return write_string(field.number(), read_bytes(value));
            case FieldDescriptor::TYPE_GROUP:
                write_tag(field.number(), wire_type::group_start);
                write_message(*field.message_type(), value);
                return write_tag(field.number(), wire_type::group_end);
            case FieldDescriptor::TYPE_MESSAGE: {
                const std::size_t start = begin_delimited(field.number());
                write_message(*field.message_type(), value);
                return end_delimited(start);
            }
            default: return write_number(field.number(), read_wire_number(field, value));
        }
    }

    void write_any(const json_value& object) {
        if (expect(object, json_kind::object).members.empty()) return;
        const json_value* const url = object.find("@type");
        const std::size_t slash = url ? url->text.rfind('/') : std::string::npos;
        const Descriptor* const type = slash == std::string::npos ? nullptr : pool_.FindMessageTypeByName(url->text.substr(slash + 1));
        if (!type) throw error("`@type` must be the URL of a known type, such as type.googleapis.com/shop.Order");
        write_string(1, url->text);
        const std::size_t start = begin_delimited(2);
        if (has_own_json_form(*type)) {
            const json_value* const value = object.find("value");
            if (!value || object.members.size() != 2) throw error("expected exactly the members `@type` and `value`");
            write_message(*type, *value);
        } else {
            write_fields(*type, object, url);
        }
        end_delimited(start);
    }

    void write_time(const seconds_and_nanos& time) {
        if (time.seconds != 0) write_number(1, signed_varint(time.seconds));
        if (time.nanos != 0) write_number(2, signed_varint(time.nanos));
    }

    void write_field_mask(const json_value& value) {
        pb::FieldMask mask;
        if (!pb::util::FieldMaskUtil::FromJsonString(expect(value, json_kind::text).text, &mask))
            throw error("expected field paths in lowerCamelCase, separated by commas");
        output_ += mask.SerializeAsString();
    }

    void write_tag(int field, wire_type type) { append_varint(output_, static_cast<unsigned>(field) << 3 | static_cast<unsigned>(type)); }

    void write_bits(wire_number number) {
        if (number.type == wire_type::varint) return append_varint(output_, number.bits);
        const int width = number.type == wire_type::fixed32 ? 32 : 64;
        for (int shift = 0; shift < width; shift += 8) output_ += static_cast<char>(number.bits >> shift);
    }

    void write_number(int field, wire_number number) {
        write_tag(field, number.type);
        write_bits(number);
    }

    void write_string(int field, std::string_view bytes) {
        write_tag(field, wire_type::delimited);
        append_varint(output_, bytes.size());
        output_ += bytes;
    }

    // Reserves one byte for the length, and returns where the content starts.
    std::size_t begin_delimited(int field) {
        ++depth_;
        if (depth_ > 100 && !is_lenient_) throw error("the message is nested deeper than 100 levels");
        write_string(field, {});
        return output_.size();
    }

    void end_delimited(std::size_t start) {
        --depth_;
        std::string length;
        append_varint(length, output_.size() - start);
        output_[start - 1] = length[0];
        if (length.size() > 1) output_.insert(start, length, 1);
    }

    const pb::DescriptorPool& pool_;
    std::string& output_;
    const json_outline* const outline_;               // has the items of arrays, if set
    std::string item_pointer_;                        // from current_ to the changed value, whose item no longer exists
    std::vector<const FieldDescriptor*> set_fields_;  // of each open message, outermost first
    const json_value* current_ = nullptr;
    int depth_ = 0;
    const bool is_lenient_;
    const encode_options options_;
};

void check_values(const pb::DescriptorPool& pool, const Descriptor& type, const json_value& value, const json_outline* outline) {
    std::string unused;
    message_writer writer(pool, unused, strictness::lenient, outline);
    try {
        writer.write_message(type, value);
    } catch (const changed_value& cause) { throw changed_value(writer.describe(value, cause)); } catch (const error&) {
        // The whole value has a form that only the library knows.
    }
}

}  // namespace

void encode(const pb::DescriptorPool& pool, const Descriptor& type, const json_value& value, std::string& output, encode_options options) {
    message_writer writer(pool, output, strictness::standard, nullptr, options);
    try {
        writer.write_message(type, value);
    } catch (const error& cause) { throw error(writer.describe(value, cause)); }
}

void refuse_changed_values(const pb::DescriptorPool& pool, const Descriptor& type, const json_value& value) {
    check_values(pool, type, value, nullptr);
}

void refuse_changed_values_in_text(const pb::DescriptorPool& pool, const Descriptor& type, std::string_view json) {
    const json_outline outline(json);
    check_values(pool, type, outline.root(), &outline);
}

}  // namespace mqb::protobuf_json
