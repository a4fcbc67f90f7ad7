#include "protobuf_restore.hpp"

#include <google/protobuf/util/field_comparator.h>
#include <google/protobuf/util/message_differencer.h>

namespace mqb::schema_registry {

namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

bool has_equal_field(const Message& left, const Message& right, const FieldDescriptor* field) {
    const auto& reflection = *left.GetReflection();
    if (!field->is_repeated()) {
        const bool is_set = reflection.HasField(left, field);
        if (is_set != reflection.HasField(right, field)) return false;
        if (!is_set) return true;
    }
    google::protobuf::util::DefaultFieldComparator comparator;
    comparator.set_treat_nan_as_equal(true);
    google::protobuf::util::MessageDifferencer differencer;
    differencer.set_field_comparator(&comparator);
    return differencer.CompareWithFields(left, right, {field}, {field});
}

void restore_inside(Message& original, const Message& unedited, Message& edited, const FieldDescriptor* field) {
    const auto& reflection = *edited.GetReflection();
    if (!field->message_type() || field->is_map()) return;
    if (!field->is_repeated()) {
        if (reflection.HasField(original, field) && reflection.HasField(edited, field))
            restore_unedited_parts(*reflection.MutableMessage(&original, field), reflection.GetMessage(unedited, field),
                                   *reflection.MutableMessage(&edited, field));
        return;
    }
    const int count = reflection.FieldSize(edited, field);
    if (reflection.FieldSize(original, field) != count || reflection.FieldSize(unedited, field) != count) return;
    for (int i = 0; i < count; ++i)
        restore_unedited_parts(*reflection.MutableRepeatedMessage(&original, field, i), reflection.GetRepeatedMessage(unedited, field, i),
                               *reflection.MutableRepeatedMessage(&edited, field, i));
}

}  // namespace

void restore_unedited_parts(Message& original, const Message& unedited, Message& edited) {
    const auto& type = *edited.GetDescriptor();
    const auto& reflection = *edited.GetReflection();
    std::vector<const FieldDescriptor*> equal_fields;
    bool is_edited = false;
    for (int i = 0; i < type.field_count(); ++i) {
        const FieldDescriptor* const field = type.field(i);
        if (!has_equal_field(unedited, edited, field)) {
            is_edited = true;
            restore_inside(original, unedited, edited, field);
            continue;
        }
        // Swapping one member of a oneof swaps all of it.
        const bool is_unused_member = field->real_containing_oneof() && !reflection.HasField(edited, field);
        if (!is_unused_member && field->type() != FieldDescriptor::TYPE_GROUP) equal_fields.push_back(field);
    }
    if (is_edited)
        reflection.SwapFields(&original, &edited, equal_fields);
    else
        edited.CopyFrom(original);
}

}  // namespace mqb::schema_registry
