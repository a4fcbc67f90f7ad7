// The options that decide how a message is encoded.
#pragma once

#include <mqb/sdk/broker/plain_headers.hpp>
#include <mqb/sdk/broker/settings.hpp>

#include <map>

namespace mqb::amqp1 {

namespace broker = sdk::broker;

// The first six have the numbers of the annotation x-opt-jms-msg-type.
enum class body_type { none, object, map, bytes, stream, text, value, automatic };

struct message_options : broker::header_settings {
    body_type body = body_type::automatic;
    bool persistent = true;
    std::map<std::string, std::string> property_types;
    std::optional<sdk::name_field> message_id, key, group_id;

    static constexpr auto encoding_options() {
        using sdk::option;
        using self = message_options;
        return sdk::options(
            option("body_type", &self::body)
                .by_default("auto")
                .value("auto", body_type::automatic)
                .value("text", body_type::text)
                .value("bytes", body_type::bytes)
                .value("map", body_type::map)
                .value("stream", body_type::stream)
                .value("object", body_type::object)
                .value("value", body_type::value)
                .doc("The body type of the messages that an output sends, or of the replies that an input sends. `auto` keeps the type "
                     "of an AMQP 1.0 message, gives a reply the type of its request, and otherwise sends one data section."),
            option("persistent", &self::persistent)
                .by_default(true)
                .doc("Sends messages and replies as durable, so that they survive a restart of the broker."),
            option("property_types", &self::property_types)
                .publisher_only()
                .doc("The AMQP types of application properties, such as `{amount: int, urgent: boolean}`. Selectors need them when "
                     "the source has only text headers."),
            option("message_id", &self::message_id)
                .publisher_only()
                .doc("A template for `message-id`. The default is the id that the message arrived with."),
            option("key", &self::key)
                .or_field_name()
                .publisher_only()
                .doc("The message group, which is JMSXGroupID or a session id: a field of the payload, or a template."),
            option("group_id", &self::group_id)
                .publisher_only()
                .doc("A fixed text or a template for `group-id`, which is JMSXGroupID and the session id of Azure Service Bus. Use it "
                     "instead of `key`."));
    }

    // Throws bad_config.
    void check_encoding() const;
};

}  // namespace mqb::amqp1
