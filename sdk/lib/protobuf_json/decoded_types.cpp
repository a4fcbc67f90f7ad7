#include "protobuf_json/decoded_types.hpp"

#include "types/notation.hpp"

#include <algorithm>

namespace mqb::protobuf_json {

namespace {

using types::type_kind;

// Each message carries the notation, and a schema that reuses its types grows exponentially with its depth.
constexpr int max_typed_fields = 1000;

types::value_type scalar_type_of(const pb::FieldDescriptor& field) {
    if (field.type() == pb::FieldDescriptor::TYPE_BYTES) return {type_kind::binary};
    switch (field.cpp_type()) {
        case pb::FieldDescriptor::CPPTYPE_INT32: return {type_kind::signed_integer, 32};
        case pb::FieldDescriptor::CPPTYPE_INT64: return {type_kind::signed_integer, 64};
        case pb::FieldDescriptor::CPPTYPE_UINT32: return {type_kind::unsigned_integer, 32};
        case pb::FieldDescriptor::CPPTYPE_UINT64: return {type_kind::unsigned_integer, 64};
        case pb::FieldDescriptor::CPPTYPE_FLOAT: return {type_kind::floating, 32};
        case pb::FieldDescriptor::CPPTYPE_DOUBLE: return {type_kind::floating, 64};
        case pb::FieldDescriptor::CPPTYPE_BOOL: return {type_kind::boolean};
        case pb::FieldDescriptor::CPPTYPE_MESSAGE: return {type_kind::json};
        default: return {type_kind::string};
    }
}

types::value_type well_known_type_of(const pb::Descriptor& type) {
    switch (type.well_known_type()) {
        case pb::Descriptor::WELLKNOWNTYPE_TIMESTAMP: return {type_kind::timestamp, 0, 9};
        case pb::Descriptor::WELLKNOWNTYPE_DURATION:
        case pb::Descriptor::WELLKNOWNTYPE_FIELDMASK: return {type_kind::string};
        default: break;
    }
    const bool is_wrapper = type.field_count() == 1 && !type.field(0)->is_repeated();
    return is_wrapper ? scalar_type_of(*type.field(0)) : types::value_type{type_kind::json};
}

class type_mapper {
public:
    type_mapper(json_style style, std::size_t levels) : style_(style), levels_(levels) {}

    types::field message_type(const pb::Descriptor& type) {
        if (type.well_known_type() != pb::Descriptor::WELLKNOWNTYPE_UNSPECIFIED) return {.type = well_known_type_of(type)};
        const bool is_recursive = std::ranges::count(parents_, &type) != 0;
        if (is_recursive || type.field_count() == 0 || parents_.size() == levels_ || is_too_large()) return {.type = {type_kind::json}};
        field_count_ += type.field_count();
        parents_.push_back(&type);
        std::vector<types::field> members;
        for (int index = 0; index < type.field_count(); ++index) {
            const pb::FieldDescriptor& field = *type.field(index);
            members.push_back(member_type(field));
            members.back().name = style_.proto_names ? field.name() : field.json_name();
        }
        parents_.pop_back();
        return types::object_of(std::move(members));
    }

    bool is_too_large() const noexcept { return field_count_ > max_typed_fields; }

private:
    types::field element_type(const pb::FieldDescriptor& field) {
        if (field.type() == pb::FieldDescriptor::TYPE_MESSAGE) return message_type(*field.message_type());
        return {.type = scalar_type_of(field)};
    }

    types::field member_type(const pb::FieldDescriptor& field) {
        if (field.is_map()) {
            const pb::Descriptor& entry = *field.message_type();
            return types::map_of(element_type(*entry.map_value()), scalar_type_of(*entry.map_key()));
        }
        return field.is_repeated() ? types::list_of(element_type(field)) : element_type(field);
    }

    const json_style style_;
    const std::size_t levels_;
    std::vector<const pb::Descriptor*> parents_;
    int field_count_ = 0;
};

}  // namespace

std::string decoded_types(const pb::Descriptor& type, json_style style) {
    for (std::size_t levels = types::max_depth;; --levels) {
        type_mapper mapper(style, levels);
        const types::field root = mapper.message_type(type);
        if (root.type.kind != type_kind::object) return {};
        if (levels == 1 || !mapper.is_too_large()) return types::notation_of(root);
    }
}

}  // namespace mqb::protobuf_json
