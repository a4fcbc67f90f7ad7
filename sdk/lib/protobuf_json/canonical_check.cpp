#include "protobuf_json/canonical_check.hpp"

#include "protobuf_json/message_json.hpp"

#include <mqb/base/utf8.hpp>

#include <google/protobuf/descriptor.pb.h>

#include <bit>

namespace mqb::protobuf_json {

namespace {

constexpr int max_canonical_depth = 60;

std::size_t varint_size(std::uint64_t number) noexcept { return (static_cast<std::size_t>(std::bit_width(number | 1U)) + 6) / 7; }

// With its tag, and without redundant bytes in its numbers.
std::size_t shortest_size(const wire_field& value) noexcept {
    const std::size_t tag = varint_size(static_cast<std::uint64_t>(value.number) << 3U);
    switch (value.type) {
        case wire_type::varint: return tag + varint_size(value.bits);
        case wire_type::fixed32: return tag + 4;
        case wire_type::fixed64: return tag + 8;
        default: return tag + varint_size(value.bytes.size()) + value.bytes.size();
    }
}

// A field of 32 bits ignores the others of its varint, and versions of the library differ on a negative zero.
bool may_be_default(const wire_field& value) noexcept {
    switch (value.type) {
        case wire_type::varint: return static_cast<std::uint32_t>(value.bits) == 0;
        case wire_type::fixed32: return static_cast<std::uint32_t>(value.bits << 1U) == 0;
        case wire_type::fixed64: return value.bits << 1U == 0;
        default: return value.bytes.empty();
    }
}

bool has_form_that_hides_data(const pb::Descriptor& type) {
    const auto known = type.well_known_type();
    return known == pb::Descriptor::WELLKNOWNTYPE_ANY || known == pb::Descriptor::WELLKNOWNTYPE_FIELDMASK ||
           known == pb::Descriptor::WELLKNOWNTYPE_VALUE;
}

}  // namespace

bool canonical_check::accepts(const pb::Descriptor& type, std::string_view bytes) try {
    fields_left_ = max_printed_fields;
    return bytes.size() <= max_printed_bytes && accepts_message(type, bytes, 0);
} catch (const error&) { return false; }

// The library writes the fields in the order of their numbers, and keeps only the last field of a oneof.
bool canonical_check::accepts_message(const pb::Descriptor& type, std::string_view bytes, int depth) {
    fields_left_ -= type.field_count() + 1;
    if (depth > max_canonical_depth || fields_left_ < 0 || !is_plain(type)) return false;
    int previous = 0;
    std::uint64_t used_oneofs = 0;
    for (wire_reader reader(bytes); !reader.is_at_end();) {
        const std::size_t available = reader.rest().size();
        const wire_field value = reader.read_field();
        const pb::FieldDescriptor* const field = type.FindFieldByNumber(value.number);
        if (!field || available - reader.rest().size() != shortest_size(value)) return false;
        if (value.number < previous || (value.number == previous && !field->is_repeated())) return false;
        previous = value.number;
        if (const pb::OneofDescriptor* const oneof = field->containing_oneof()) {
            const std::uint64_t bit = std::uint64_t{1} << (oneof->index() % 64);
            if ((used_oneofs & bit) != 0) return false;
            used_oneofs |= bit;
        }
        if (!accepts_value(*field, value, depth)) return false;
    }
    return true;
}

bool canonical_check::accepts_value(const pb::FieldDescriptor& field, const wire_field& value, int depth) {
    const wire_type type = wire_type_of(field);
    if (value.type != type) {
        if (value.type != wire_type::delimited || !field.is_packable() || value.bytes.empty()) return false;
        for (wire_reader packed(value.bytes); !packed.is_at_end();) packed.read_value(type);
        return true;
    }
    if (field.type() == pb::FieldDescriptor::TYPE_MESSAGE) return accepts_message(*field.message_type(), value.bytes, depth + 1);
    if (may_be_default(value) && !field.is_repeated() && !field.has_presence()) return false;
    return field.type() != pb::FieldDescriptor::TYPE_STRING || base::is_utf8(value.bytes);
}

// The library writes the entries of a map in any order, and with their defaults.
// The printer reports a field of the type Value even if it is unset.
bool canonical_check::is_plain(const pb::Descriptor& type) {
    const auto [entry, is_new] = is_plain_.try_emplace(&type);
    if (!is_new) return entry->second;
    entry->second = is_proto3(*type.file()) && !has_form_that_hides_data(type) && !type.options().map_entry();
    for (int index = 0; index < type.field_count(); ++index) {
        const pb::Descriptor* const inner = type.field(index)->message_type();
        if (inner && inner->well_known_type() == pb::Descriptor::WELLKNOWNTYPE_VALUE) entry->second = false;
    }
    return entry->second;
}

}  // namespace mqb::protobuf_json
