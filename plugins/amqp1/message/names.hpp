// The sections of a message, and the names of their parts in metadata (docs/components/jms-messages.md).
#pragma once

#include "encode.hpp"
#include "requester.hpp"

#include <mqb/sdk/broker/headers.hpp>

namespace mqb::amqp1::codec {

// In the order of their descriptors.
enum class section { header, delivery_annotations, message_annotations, properties, application_properties, data, sequence, value, footer };
inline constexpr std::uint64_t first_section_descriptor = 0x70;

inline void put_descriptor(std::string& out, section kind) {
    out += '\0';
    out += static_cast<char>(small_ulong_code);
    out += static_cast<char>(first_section_descriptor + static_cast<std::uint64_t>(kind));
}

namespace keys {
using namespace broker::keys;
inline constexpr std::string_view message_id = "amqp1.message_id", user_id = "amqp1.user_id", to = "amqp1.to", ttl = "amqp1.ttl";
inline constexpr std::string_view group_id = "amqp1.group_id", group_sequence = "amqp1.group_sequence", duplicate_id = "amqp1.duplicate_id";
inline constexpr std::string_view reply_to_type = "amqp1.reply_to_type", reply_to_group_id = "amqp1.reply_to_group_id";
inline constexpr std::string_view annotation_prefix = "amqp1.annotation.", footer_prefix = "amqp1.footer.";
inline constexpr std::string_view body = "amqp1.body_type", body_shape = "amqp1.body_shape", sections = "amqp1.sections", jms = "amqp1.jms";
// A JSON object. For a metadata key, it has the name of an AMQP type, shape_prefix and a shape, or binary_prefix and a length.
inline constexpr std::string_view types = "amqp1.types";
// The property that gives a message its id instead of message-id. Under its own name, other outputs would send it for every part of a split.
inline constexpr std::string_view id_property = "amqp1.header.mq_bridge.message_id";
// What a reply needs. An association moves these from the request to the reply.
inline constexpr std::string_view requester_body = "mqb.src.reply.amqp1.body_type", requester_id_type = "mqb.src.reply.amqp1.id_type",
                                  requester_destination = "mqb.src.reply.amqp1.destination_type",
                                  requester_group = "mqb.src.reply.amqp1.group_id";
}  // namespace keys

inline constexpr std::string_view shape_prefix = "json:", binary_prefix = "binary:";

inline constexpr std::string_view canonical_keys[] = {keys::content_type, keys::content_encoding, keys::correlation_id, keys::reply_to,
                                                      keys::type,         keys::timestamp,        keys::expiry,         keys::priority,
                                                      keys::persistent};
inline constexpr broker::dialect dialect{"amqp1.", canonical_keys};

inline constexpr std::string_view jms_type_annotation = "x-opt-jms-msg-type", jms_destination_annotation = "x-opt-jms-dest",
                                  jms_reply_to_annotation = "x-opt-jms-reply-to";

inline constexpr std::string_view body_type_names[] = {"none", "object", "map", "bytes", "stream", "text", "value"};
inline constexpr std::string_view destination_type_names[] = {"queue", "topic", "temporary_queue", "temporary_topic"};

constexpr std::string_view name_of(body_type kind) { return body_type_names[static_cast<std::size_t>(kind)]; }
constexpr std::string_view name_of(destination_type kind) { return destination_type_names[static_cast<std::size_t>(kind)]; }

template <class Enum>
std::optional<Enum> find_name(std::span<const std::string_view> names, std::string_view name) {
    const auto found = std::ranges::find(names, name);
    if (found == names.end()) return std::nullopt;
    return static_cast<Enum>(found - names.begin());
}

}  // namespace mqb::amqp1::codec
