#include "jms_synonyms.hpp"

#include "jms.hpp"

namespace mqb::ibmmq {

namespace {

constexpr std::string_view received_prefix = "mqb.src.ibmmq_received.";

struct jms_synonym {
    std::string_view synonym;
    std::string_view name;
    bool is_number = false;
};

constexpr jms_synonym jms_synonyms[] = {{"JMSCorrelationID", jms::correlation_id},
                                        {"JMSReplyTo", jms::reply_to},
                                        {"JMSPriority", jms::priority, true},
                                        {"JMSDeliveryMode", jms::delivery_mode, true},
                                        {"JMSExpiration", jms::expiration, true},
                                        {"JMSType", jms::type},
                                        {"JMSDestination", "jms.Dst"},
                                        {"JMSTimestamp", "jms.Tms", true},
                                        {"JMSXGroupID", "jms.Gid"},
                                        {"JMSXGroupSeq", "jms.Seq", true}};

template <class Integer>
void convert_to_decimal(property& field) {
    Integer number = 0;
    field.value.copy(reinterpret_cast<char*>(&number), sizeof number);
    field.value = std::to_string(number);
    field.type = MQTYPE_STRING;
}

// The last one, or null.
const property* find_property(const std::vector<property>& properties, std::string_view name) {
    const auto found = std::ranges::find(properties.rbegin(), properties.rend(), name, &property::name);
    return found == properties.rend() ? nullptr : &*found;
}

property normalized(property field) {
    normalize_jms_field(field);
    return field;
}

}  // namespace

void normalize_jms_field(property& field) {
    const auto* const entry = std::ranges::find(jms_synonyms, std::string_view(field.name), &jms_synonym::synonym);
    if (entry == std::end(jms_synonyms)) return;
    field.name = entry->name;
    if (field.type == MQTYPE_INT32) convert_to_decimal<std::int32_t>(field);
    if (field.type == MQTYPE_INT64) convert_to_decimal<std::int64_t>(field);
}

void add_jms_synonyms(const std::vector<property>& properties, broker::arrival& head, broker::omissions& left_out) {
    for (const auto& [synonym, name, is_number] : jms_synonyms) {
        const property* const field = find_property(properties, name);
        if (field == nullptr || find_property(properties, synonym) != nullptr) continue;
        const auto number = broker::number_in<std::int64_t>(field->value);
        if (is_number && number)
            head.number(synonym, *number);
        else
            add_property({std::string(synonym), field->type, field->value}, head, left_out);
        head.any(sdk::join(received_prefix, synonym), field->value);
    }
}

std::string given_jms_value(sdk::metadata_view metadata, std::string_view synonym, std::string_view canonical_key) {
    const auto entry = metadata.get(synonym);
    if (!entry || entry->is_null()) return {};
    std::string scratch;
    std::string value(broker::bytes_form(*entry, scratch));
    const std::string_view name = std::ranges::find(jms_synonyms, synonym, &jms_synonym::synonym)->name;
    const auto field = metadata.get(sdk::join(folder_prefix, name));
    if (!field) return metadata.get(canonical_key) ? "" : value;
    const auto received = metadata.get(sdk::join(received_prefix, synonym));
    return value == field->value() || (received && value == received->value()) ? "" : value;
}

void erase_unchanged_synonyms(std::vector<property>& properties, sdk::metadata_view metadata) {
    for (const jms_synonym& entry : jms_synonyms) {
        const property* const field = find_property(properties, entry.name);
        const property* const copy = find_property(properties, entry.synonym);
        if (field == nullptr || copy == nullptr) continue;
        const std::string value = normalized(*copy).value;
        const auto received = metadata.get(sdk::join(received_prefix, entry.synonym));
        if (value == field->value || (received && value == received->value())) erase_property(properties, entry.synonym);
    }
}

void apply_changed_synonyms(std::vector<property>& properties) {
    for (const jms_synonym& entry : jms_synonyms) {
        const property* const copy = find_property(properties, entry.synonym);
        if (copy == nullptr || find_property(properties, entry.name) == nullptr) continue;
        property field = normalized(*copy);
        erase_property(properties, entry.synonym);
        erase_property(properties, entry.name);
        properties.push_back(std::move(field));
    }
}

void apply_removed_synonyms(std::vector<property>& properties, sdk::metadata_view metadata) {
    for (const jms_synonym& entry : jms_synonyms) {
        const property* const field = find_property(properties, entry.name);
        if (field == nullptr || metadata.get(entry.synonym)) continue;
        const auto received = metadata.get(sdk::join(received_prefix, entry.synonym));
        if (received && received->value() == field->value) erase_property(properties, entry.name);
    }
}

}  // namespace mqb::ibmmq
