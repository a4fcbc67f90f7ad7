#include "message.hpp"

#include "support/expired_message.hpp"
#include "support/prefixed_headers.hpp"
#include "support/repeated_headers.hpp"

#include <mqb/sdk/broker/endpoint.hpp>

namespace mqb::mqtt {

namespace {

namespace keys = broker::keys;

constexpr std::string_view format_key = "mqtt.payload_format";
constexpr std::string_view fields[] = {keys::content_type, keys::reply_to, keys::correlation_id, keys::expiry};
constexpr broker::dialect of_properties{"mqtt.", fields};

// What the library has allocated for us.
std::string adopted(void* bytes, std::size_t size) {
    const broker::owned<void, std::free> held(bytes);
    return bytes ? std::string(static_cast<const char*>(bytes), size) : std::string();
}
std::string adopted(char* text) { return adopted(text, text ? std::strlen(text) : 0); }

// MQTT counts whole seconds, so a message that has just arrived with none left may still be alive.
void check_expiry(const sdk::metadata_entry& expiry, sdk::message_view of, sdk::time_point now) {
    const auto time = broker::time_of(expiry);
    if (time && time->ms() < now.ms() - 1000) support::refuse_expired(of, time->ms());
}

// A broker closes the connection for a value that it does not take: false leaves it to a user property.
bool add_property(property_list& to, const sdk::metadata_entry& entry, sdk::message_view of, sdk::time_point now) {
    std::string scratch;
    const std::string value(broker::bytes_form(entry, scratch));
    const std::string_view key = entry.key();
    const auto added = [&](int error, std::size_t size) { return !error && (to.size += 1 + size, true); };
    if (key == keys::content_type)
        return is_text(value) && added(mosquitto_property_add_string(&to.first, MQTT_PROP_CONTENT_TYPE, value.c_str()), 2 + value.size());
    if (key == keys::reply_to)
        return is_topic(value) &&
               added(mosquitto_property_add_string(&to.first, MQTT_PROP_RESPONSE_TOPIC, value.c_str()), 2 + value.size());
    if (key == keys::correlation_id)
        return !value.empty() && value.size() <= UINT16_MAX &&
               added(mosquitto_property_add_binary(&to.first, MQTT_PROP_CORRELATION_DATA, value.data(),
                                                   static_cast<std::uint16_t>(value.size())),
                     2 + value.size());
    if (key == format_key)
        return added(mosquitto_property_add_byte(&to.first, MQTT_PROP_PAYLOAD_FORMAT_INDICATOR, value == "1" && sdk::is_utf8(of.text())),
                     1);
    const auto time = key == keys::expiry ? broker::time_of(entry) : std::nullopt;
    if (!time) return false;
    const auto seconds = static_cast<std::uint32_t>(std::clamp<std::int64_t>((time->ms() - now.ms()) / 1000, 1, UINT32_MAX));
    return added(mosquitto_property_add_int32(&to.first, MQTT_PROP_MESSAGE_EXPIRY_INTERVAL, seconds), 4);
}

}  // namespace

void read_properties(const mosquitto_property* from, sdk::time_point now, broker::arrival& to, broker::omissions& left_out) {
    char *name = nullptr, *text = nullptr;
    void* bytes = nullptr;
    std::uint16_t size = 0;
    if (mosquitto_property_read_string(from, MQTT_PROP_CONTENT_TYPE, &text, false)) to.any(keys::content_type, adopted(text));
    if (mosquitto_property_read_string(from, MQTT_PROP_RESPONSE_TOPIC, &text, false)) to.any(keys::reply_to, adopted(text));
    if (mosquitto_property_read_binary(from, MQTT_PROP_CORRELATION_DATA, &bytes, &size, false))
        to.any(keys::correlation_id, adopted(bytes, size));
    if (std::uint8_t format = 0; mosquitto_property_read_byte(from, MQTT_PROP_PAYLOAD_FORMAT_INDICATOR, &format, false))
        to.number(format_key, format);
    if (std::uint32_t seconds = 0; mosquitto_property_read_int32(from, MQTT_PROP_MESSAGE_EXPIRY_INTERVAL, &seconds, false))
        to.time(keys::expiry, {now.seconds + seconds, now.nanoseconds});
    for (; (from = mosquitto_property_read_string_pair(from, MQTT_PROP_USER_PROPERTY, &name, &text, false));
         from = mosquitto_property_next(from))
        to.header(of_properties, adopted(name), adopted(text), left_out);
}

void write_properties(sdk::message_view from, const broker::addressing* address, const config& settings, sdk::time_point now,
                      property_list& to, broker::omissions& left_out) {
    const auto add = [&](std::string_view name, const std::string& value) {
        if (!is_text(name) || (!value.empty() && !is_text(value)) ||
            mosquitto_property_add_string_pair(&to.first, MQTT_PROP_USER_PROPERTY, std::string(name).c_str(), value.c_str()))
            left_out.add(name, "an MQTT property has at most 65535 bytes and no control characters");
        else
            to.size += 5 + name.size() + value.size();
    };
    const auto field = [&](const sdk::metadata_entry& entry) {
        if ((address && address->replaces(entry.key())) || support::is_replaced_field(from, entry, left_out)) return true;
        if (!address && entry.key() == keys::expiry) check_expiry(entry, from, now);
        return add_property(to, entry, from, now);
    };
    support::each_header_with_prefixed(settings, of_properties, from, left_out, field,
                                       [&](std::string_view name, const sdk::metadata_entry& entry) { add(name, sdk::text_form(entry)); });
    sdk::metadata_block own;
    if (address && address->reply_to) own.text(keys::reply_to, *address->reply_to);
    if (address && address->correlation_id) own.raw_bytes(keys::correlation_id, *address->correlation_id);
    for (const sdk::metadata_entry entry : own.view()) add_property(to, entry, from, now);
    if (broker::is_tombstone(from)) add(keys::tombstone, "true");
    broker::each_id_header(settings, from, settings.message_id_header, add);
}

}  // namespace mqb::mqtt
