#include "jms.hpp"

#include "message.hpp"

#include <mqb/base/hex.hpp>

namespace mqb::ibmmq {

namespace {

// The CorrelId that JMS derives from "ID:" and up to 48 hexadecimal digits.
std::optional<std::string> decode_provider_id(std::string_view id) {
    constexpr std::string_view prefix = "ID:";
    if (!id.starts_with(prefix)) return {};
    id.remove_prefix(prefix.size());
    if (id.empty() || id.size() > 2 * sizeof(MQMD::CorrelId)) return {};
    std::optional<std::string> bytes = base::from_hex(id);
    if (bytes) bytes->resize(sizeof(MQMD::CorrelId));
    return bytes;
}

}  // namespace

std::string_view jms_field(const std::vector<property>& properties, std::string_view name) {
    std::string_view value;
    for (const property& field : properties)
        if (field.name == name && field.type == MQTYPE_STRING) value = field.value;
    return value;
}

void set_jms_field(std::vector<property>& properties, std::string_view name, std::string_view value) {
    if (jms_field(properties, name) == value) return;
    property field{std::string(name), MQTYPE_STRING, std::string(value)};
    erase_property(properties, name);
    properties.push_back(std::move(field));
}

void erase_property(std::vector<property>& properties, std::string_view name) {
    std::erase_if(properties, [&](const property& field) { return field.name == name; });
}

bool spells_correl_id(std::string_view id, const MQMD& descriptor) { return decode_provider_id(id) == bytes_in(descriptor.CorrelId); }

bool starts_with_correl_id(std::string_view id, const MQMD& descriptor) {
    unsigned char start[sizeof descriptor.CorrelId] = {};
    fill(start, id.substr(0, sizeof start));
    return bytes_in(start) == bytes_in(descriptor.CorrelId);
}

bool fill_jms_id(unsigned char (&field)[24], std::string_view id) {
    if (id.empty() || !is_printable(id)) return false;
    if (const auto bytes = decode_provider_id(id))
        fill(field, *bytes);
    else if (id.starts_with("ID:"))
        return false;
    else
        fill(field, id.substr(0, sizeof field));
    return true;
}

bool set_jms_correlation_id(wire_message& message, std::string_view id) {
    if (!fill_jms_id(message.descriptor.CorrelId, id)) return false;
    set_jms_field(message.properties, jms::correlation_id, id);
    erase_property(message.properties, keys::correlation_id);
    return true;
}

bool is_printable(std::string_view text) {
    return sdk::is_utf8(text) && std::ranges::none_of(text, [](unsigned char byte) { return byte < ' '; });
}

}  // namespace mqb::ibmmq
