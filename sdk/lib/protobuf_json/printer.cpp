#include "protobuf_json/printer.hpp"

#include <mqb/sdk/utf8.hpp>

#include <google/protobuf/struct.pb.h>
#include <google/protobuf/util/field_mask_util.h>
#include <google/protobuf/util/type_resolver_util.h>

#include <cmath>

namespace mqb::protobuf_json {

namespace {

constexpr const char* type_url_prefix = "type.googleapis.com";

bool has_unprintable_proto2_field(const pb::Message& message) {
    const pb::Reflection& reflection = *message.GetReflection();
    std::vector<const pb::FieldDescriptor*> fields;
    reflection.ListFields(message, &fields);
    for (const pb::FieldDescriptor* const field : fields) {
        if (field->is_extension() || field->type() == pb::FieldDescriptor::TYPE_GROUP) return true;
        if (field->type() != pb::FieldDescriptor::TYPE_STRING) continue;
        if (!field->is_repeated() && !sdk::is_utf8(reflection.GetString(message, field))) return true;
        for (int i = 0; field->is_repeated() && i < reflection.FieldSize(message, field); ++i)
            if (!sdk::is_utf8(reflection.GetRepeatedString(message, field, i))) return true;
    }
    return false;
}

// The JSON drops an unset Value, turns its NaN into a string, and changes a path such as `line_1`.
bool is_unprintable_built_in(const pb::Message& message) {
    const pb::Descriptor* const type = message.GetDescriptor();
    if (type == pb::Value::descriptor()) {
        const pb::Reflection& reflection = *message.GetReflection();
        const double number = reflection.GetDouble(message, type->FindFieldByNumber(pb::Value::kNumberValueFieldNumber));
        return !reflection.HasOneof(message, type->oneof_decl(0)) || !std::isfinite(number);
    }
    if (type != pb::FieldMask::descriptor()) return false;
    pb::FieldMask mask;
    mask.CopyFrom(message);
    std::string json;
    return !pb::util::FieldMaskUtil::ToJsonString(mask, &json);
}

// A schema may declare another type with this name.
bool is_any(const pb::Descriptor& type) {
    const auto is_string = [&](int index) {
        return !type.field(index)->is_repeated() && type.field(index)->cpp_type() == pb::FieldDescriptor::CPPTYPE_STRING;
    };
    if (type.well_known_type() != pb::Descriptor::WELLKNOWNTYPE_ANY) return false;
    if (type.field_count() != 2 || !is_string(0) || !is_string(1)) throw error("the schema redefines google.protobuf.Any");
    return true;
}

// The library's resolver accepts only one prefix, but the URL in an Any may have any.
class any_prefix_resolver final : public pb::util::TypeResolver {
    using status = decltype(std::declval<TypeResolver>().ResolveEnumType({}, nullptr));

public:
    explicit any_prefix_resolver(const pb::DescriptorPool& pool)
        : inner_(pb::util::NewTypeResolverForDescriptorPool(type_url_prefix, &pool)) {}

    status ResolveMessageType(const std::string& url, pb::Type* type) override {
        const std::size_t slash = url.rfind('/');
        return inner_->ResolveMessageType(slash == std::string::npos ? url : type_url_prefix + url.substr(slash), type);
    }
    status ResolveEnumType(const std::string& url, pb::Enum* type) override { return inner_->ResolveEnumType(url, type); }

private:
    const std::unique_ptr<pb::util::TypeResolver> inner_;
};

}  // namespace

printer::printer(const pb::DescriptorPool& pool) : pool_(pool), factory_(&pool), resolver_(std::make_unique<any_prefix_resolver>(pool)) {}

std::string printer::url_of(const pb::Descriptor& type) { return type_url_prefix + ('/' + full_name_of(type)); }

std::unique_ptr<pb::Message> printer::parse(const pb::Descriptor& type, std::string_view bytes) {
    std::unique_ptr<pb::Message> message(factory_.GetPrototype(&type)->New());
    if (bytes.size() > max_printed_bytes || !message->ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
        throw error("the record is truncated or is not a valid " + full_name_of(type));
    return message;
}

printed_message printer::print(const pb::Message& message, json_style style) {
    printed_message result;
    fields_left_ = max_printed_fields;
    inspect(message, 0, result);
    result.json = message_json(pool_, *message.GetDescriptor(), message.SerializeAsString(), style);
    return result;
}

printed_message printer::print(const pb::Descriptor& type, std::string_view bytes, json_style style) {
    if (canonical_.accepts(type, bytes)) return {message_json(pool_, type, bytes, style)};
    return print(*parse(type, bytes), style);
}

bool printer::is_in_proto3_file(const pb::Descriptor& type) {
    const auto [entry, is_new] = is_proto3_.try_emplace(type.file());
    if (is_new) entry->second = is_proto3(*type.file());
    return entry->second;
}

// The JSON can have a member for every field, set or not, and the content of each Any is parsed again.
void printer::inspect(const pb::Message& message, int depth, printed_message& result) {
    const pb::Descriptor& type = *message.GetDescriptor();
    const pb::Reflection& reflection = *message.GetReflection();
    if (depth > 100) throw error("the record is nested deeper than 100 levels");
    fields_left_ -= type.field_count() + 1;
    if (fields_left_ < 0) throw error("the record has more than 1000000 fields");
    const bool is_proto2 = !is_in_proto3_file(type);
    const bool has_unknown_fields = !reflection.GetUnknownFields(message).empty();
    if (is_proto2 || has_unknown_fields) ++result.hidden_parts;
    if (has_unknown_fields || (is_proto2 && has_unprintable_proto2_field(message))) result.omits_data = true;
    if (is_unprintable_built_in(message)) result.omits_data = true;
    if (is_any(type)) {
        const std::string url = reflection.GetString(message, type.field(0));
        if (const pb::Descriptor* const inner = pool_.FindMessageTypeByName(url.substr(url.rfind('/') + 1)))
            inspect(*parse(*inner, reflection.GetString(message, type.field(1))), depth + 10, result);
    }
    for (int i = 0; i < type.field_count(); ++i) {
        const pb::FieldDescriptor* const field = type.field(i);
        if (!field->message_type()) continue;
        if (field->message_type()->well_known_type() == pb::Descriptor::WELLKNOWNTYPE_VALUE) ++result.hidden_parts;
        if (!field->is_repeated() && reflection.HasField(message, field)) inspect(reflection.GetMessage(message, field), depth + 1, result);
        for (int k = 0; field->is_repeated() && k < reflection.FieldSize(message, field); ++k)
            inspect(reflection.GetRepeatedMessage(message, field, k), depth + 1, result);
    }
}

}  // namespace mqb::protobuf_json
