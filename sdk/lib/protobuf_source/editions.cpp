#include "editions.hpp"

#include "protobuf_json/error.hpp"
#include "protobuf_json/library.hpp"

#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/unknown_field_set.h>

namespace mqb::protobuf_json {

namespace {

// The numbers of `features` in FileOptions and FieldOptions. The features that affect records can be set nowhere else.
constexpr int file_features = 50, field_features = 21;

struct feature_value {
    std::string_view name;
    int field;  // of google.protobuf.FeatureSet
    std::uint64_t number;
};
constexpr feature_value feature_values[] = {{"EXPLICIT", 1, 1}, {"IMPLICIT", 1, 2}, {"LEGACY_REQUIRED", 1, 3},
                                            {"PACKED", 3, 1},   {"EXPANDED", 3, 2}, {"DELIMITED", 5, 2}};

struct features {
    bool has_presence = true, is_packed = true;

    void set(std::string_view value) {
        if (value == "LEGACY_REQUIRED" || value == "DELIMITED")
            throw error("the feature value " + std::string(value) + " is not supported");
        if (value == "EXPLICIT" || value == "IMPLICIT") has_presence = value == "EXPLICIT";
        if (value == "PACKED" || value == "EXPANDED") is_packed = value == "PACKED";
    }

    void read_text(const pb::UninterpretedOption& option) {
        if (option.name_size() == 0 || option.name(0).name_part() != "features") return;
        set(option.identifier_value());
        for (const feature_value& value : feature_values)
            if (option.aggregate_value().find(value.name) != std::string::npos) set(value.name);
    }

    void read_binary(std::string_view bytes) {
        pb::UnknownFieldSet fields;
        if (!fields.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) throw error("its features are malformed");
        for (int i = 0; i < fields.field_count(); ++i) {
            const pb::UnknownField& field = fields.field(i);
            if (field.type() != pb::UnknownField::TYPE_VARINT) continue;
            for (const feature_value& value : feature_values)
                if (field.number() == value.field && field.varint() == value.number) set(value.name);
        }
    }

    void read(const auto& options, int number) {
        for (const pb::UninterpretedOption& option : options.uninterpreted_option()) read_text(option);
        pb::UnknownFieldSet fields;  // only some versions of the library know the field
        if (!fields.ParseFromString(options.SerializePartialAsString())) throw error("its options are malformed");
        for (int i = 0; i < fields.field_count(); ++i) {
            const pb::UnknownField& field = fields.field(i);
            if (field.number() == number && field.type() == pb::UnknownField::TYPE_LENGTH_DELIMITED) read_binary(field.length_delimited());
        }
    }
};

void remove_features(auto& element) {
    if (!element.has_options()) return;
    auto& options = *element.mutable_options()->mutable_uninterpreted_option();
    for (int i = options.size() - 1; i >= 0; --i)
        if (options[i].name_size() != 0 && options[i].name(0).name_part() == "features") options.DeleteSubrange(i, 1);
}

// A library that knows editions refuses these fields in a proto3 file. An older one keeps them as unknown fields.
void clear_edition_fields(pb::Message& element) {
    const pb::Reflection& reflection = *element.GetReflection();
    std::vector<const pb::FieldDescriptor*> fields;
    reflection.ListFields(element, &fields);
    for (const pb::FieldDescriptor* const field : fields) {
        if (field->name() == "features" || field->name() == "edition" || field->name() == "visibility")
            reflection.ClearField(&element, field);
        else if (field->message_type() && !field->is_repeated())
            clear_edition_fields(*reflection.MutableMessage(&element, field));
        else if (field->message_type())
            for (int i = 0; i < reflection.FieldSize(element, field); ++i)
                clear_edition_fields(*reflection.MutableRepeatedMessage(&element, field, i));
    }
}

void lower_field(pb::FieldDescriptorProto& field, pb::DescriptorProto& message, features inherited) {
    inherited.read(field.options(), field_features);
    remove_features(field);
    field.clear_default_value();  // an absent field is absent from the JSON too
    if (field.label() == pb::FieldDescriptorProto::LABEL_REPEATED) {
        if (!inherited.is_packed) field.mutable_options()->set_packed(false);
    } else if (inherited.has_presence && !field.has_oneof_index() && !message.options().map_entry()) {
        field.set_proto3_optional(true);
        field.set_oneof_index(message.oneof_decl_size());
        message.add_oneof_decl()->set_name("_presence_of_" + field.name());
    }
}

void lower_message(pb::DescriptorProto& message, features inherited) {
    remove_features(message);
    for (auto& field : *message.mutable_field()) lower_field(field, message, inherited);
    for (auto& nested : *message.mutable_nested_type()) lower_message(nested, inherited);
    for (auto& enumeration : *message.mutable_enum_type()) remove_features(enumeration);
}

}  // namespace

std::optional<std::string> edition_as_proto3(const std::string& source) {
    first_error errors;  // the parser reports them when it reads the same tokens
    pb::io::ArrayInputStream input(source.data(), static_cast<int>(source.size()));
    pb::io::Tokenizer tokens(&input, &errors);
    if (!tokens.Next() || tokens.current().text != "edition") return {};
    tokens.Next();  // =
    tokens.Next();
    if (const std::string& year = tokens.current().text; year.find("2023") != 1 && year.find("2024") != 1)
        throw error("only the editions 2023 and 2024 are supported");
    std::string text = R"(syntax = "proto3")";
    bool is_reserving = false;  // editions write reserved names without quotes
    for (int line = 0; tokens.Next();) {
        const auto& token = tokens.current();
        const std::string& previous = tokens.previous().text;
        for (; line < token.line; ++line) text += '\n';
        const bool begins_statement = previous == ";" || previous == "{" || previous == "}";
        if (begins_statement) is_reserving = token.text == "reserved";
        const bool is_item = is_reserving && (previous == "reserved" || previous == ",");
        text += is_item && token.type == pb::io::Tokenizer::TYPE_IDENTIFIER ? '"' + token.text + '"' : token.text;
        text += ' ';
    }
    return text;
}

void lower_edition(pb::FileDescriptorProto& file) {
    features defaults;
    defaults.read(file.options(), file_features);
    remove_features(file);
    file.set_syntax("proto3");
    for (auto& message : *file.mutable_message_type()) lower_message(message, defaults);
    for (auto& enumeration : *file.mutable_enum_type()) remove_features(enumeration);
    clear_edition_fields(file);
}

}  // namespace mqb::protobuf_json
