// envelope: MQTT 3.1.1 has no headers. A message with metadata is a JSON object there, as a line of a file in the format `normal`.
#include "message.hpp"

namespace mqb::mqtt {

namespace {

constexpr broker::dialect of_envelopes{"mqtt.", {}};

// A text, base64, or an array of bytes.
std::optional<std::string> payload_in(const sdk::json_value& envelope) {
    std::string bytes;
    const sdk::json_value *plain = envelope.find("payload"), *encoded = envelope.find("payload_base64");
    if (encoded && !plain && encoded->is(sdk::json_kind::text) && broker::decode_base64(encoded->text, bytes)) return bytes;
    if (!plain || encoded) return {};
    if (plain->is(sdk::json_kind::text)) return plain->text;
    for (const sdk::json_value& item : plain->items)
        if (const auto byte = item.as_integer<std::uint8_t>()) bytes += static_cast<char>(*byte);
    return plain->is(sdk::json_kind::array) && bytes.size() == plain->items.size() ? std::optional(bytes) : std::nullopt;
}

}  // namespace

// A document with other members is somebody's payload, which would lose them.
void open_envelope(incoming& message, broker::omissions& left_out) try {
    if (!message.payload.starts_with('{') || message.payload.find("\"message_id\"") == std::string::npos) return;
    const sdk::json_value envelope = sdk::parse_json(message.payload, {.bytes = message.payload.size()});
    const sdk::json_value *id = envelope.find("message_id"), *metadata = envelope.find("metadata");
    auto payload = payload_in(envelope);
    if (!id || id->text.empty() || !payload || envelope.members.size() != (metadata ? 3 : 2)) return;
    if (metadata) {
        const auto holds_text = [](const sdk::json_member& one) { return one.value.is(sdk::json_kind::text); };
        if (!metadata->is(sdk::json_kind::object) || !std::ranges::all_of(metadata->members, holds_text)) return;
        for (const sdk::json_member& one : metadata->members) message.head.header(of_envelopes, one.name, one.value.text, left_out);
    }
    message.head.id = sdk::id_from_text(id->text);
    message.payload = std::move(*payload);
} catch (const sdk::json_error&) {}

std::string envelope_of(sdk::message_view message, const broker::addressing* address, broker::id_policy ids) {
    std::map<std::string_view, std::string> metadata;
    broker::each_header(
        of_envelopes, message, [](const sdk::metadata_entry&) { return false; },
        [&](std::string_view name, const sdk::metadata_entry& entry) {
            if (!address || !address->replaces(name)) metadata[name] = sdk::text_form(entry);
        });
    if (address && address->correlation_id) metadata[broker::keys::correlation_id] = *address->correlation_id;
    if (broker::is_tombstone(message)) metadata[broker::keys::tombstone] = "true";
    // That a line of a file was no envelope is no reason to make one.
    if (metadata.size() == metadata.count("mq_bridge.original_format") && ids != broker::id_policy::always) return {};
    std::string json = sdk::join(R"({"message_id":")", sdk::uuid_text(message.id().data()), '"');
    if (sdk::is_utf8(message.text()))
        sdk::append_json_text(json += R"(,"payload":)", message.text());
    else
        sdk::append_base64(json += R"(,"payload_base64":")", message.text()), json += '"';
    json += R"(,"metadata":{)";
    for (const auto& [name, value] : metadata) {
        sdk::append_json_text(json += json.ends_with('{') ? "" : ",", name);
        sdk::append_json_text(json += ':', value);
    }
    return json + "}}";
}

}  // namespace mqb::mqtt
