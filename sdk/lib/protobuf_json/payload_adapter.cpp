#include "protobuf_json/payload_adapter.hpp"

#include "protobuf_json/error.hpp"
#include "types/plain_values.hpp"

namespace mqb::protobuf_json {

namespace {

const pb::FieldDescriptor* without_wrapper(const pb::FieldDescriptor& field) {
    const pb::Descriptor* const type = field.message_type();
    const bool is_wrapper = type && type->well_known_type() != pb::Descriptor::WELLKNOWNTYPE_UNSPECIFIED && type->field_count() == 1;
    return is_wrapper ? type->field(0) : &field;
}

bool takes_encoded(const pb::FieldDescriptor& field, types::encoding form) {
    switch (form) {
        case types::encoding::hex:
        case types::encoding::latin1:
        case types::encoding::text:
        case types::encoding::utc: return field.type() == pb::FieldDescriptor::TYPE_STRING;
        case types::encoding::unscaled: return field.type() == pb::FieldDescriptor::TYPE_BYTES;
        default: return field.cpp_type() <= pb::FieldDescriptor::CPPTYPE_FLOAT || field.enum_type() != nullptr;
    }
}

void clear_accepted_encodings(types::field& source, const pb::Descriptor& type);

void clear_accepted_encodings(types::field& source, const pb::FieldDescriptor& field) {
    if (source.type.is_nested() && (field.is_map() || source.type.kind == types::type_kind::list)) {
        const pb::FieldDescriptor& element = field.is_map() ? *field.message_type()->map_value() : field;
        for (types::field& child : source.children) clear_accepted_encodings(child, element);
    } else if (source.type.is_nested()) {
        if (field.message_type()) clear_accepted_encodings(source, *field.message_type());
    } else if (takes_encoded(*without_wrapper(field), source.type.form)) {
        source.type = {};
    }
}

void clear_accepted_encodings(types::field& source, const pb::Descriptor& type) {
    for (types::field& member : source.children) {
        if (!types::has_encodings(member)) continue;
        for (int index = 0; index < type.field_count(); ++index) {
            const pb::FieldDescriptor& field = *type.field(index);
            if (field.name() == member.name || field.json_name() == member.name) clear_accepted_encodings(member, field);
        }
    }
}

}  // namespace

std::string_view payload_adapter::adapt(std::string_view payload, std::string_view notation) try {
    if (notation.empty()) return payload;
    const std::optional<types::field>& encodings = *encodings_.get(notation, [this](std::string_view text) {
        types::field root = types::parse_notation(text, types::metadata_key);
        clear_accepted_encodings(root, type_);
        return types::has_encodings(root) ? std::optional(std::move(root)) : std::nullopt;
    });
    if (!encodings) return payload;
    adapted_.clear();
    types::append_plain(adapted_, payload, *encodings);
    return adapted_;
} catch (const types::type_error& cause) { throw error(cause.what()); }

}  // namespace mqb::protobuf_json
