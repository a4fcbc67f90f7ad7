// envelope: MQTT 3.1.1 has no headers. A message with metadata is a JSON object there, as a line of a file in the format `normal`.
#include "message.hpp"

#include <mqb/sdk/broker/envelope.hpp>

namespace mqb::mqtt {

namespace {

constexpr broker::dialect of_envelopes{"mqtt.", {}};

}  // namespace

void open_envelope(incoming& message, broker::omissions& left_out) {
    if (!message.payload.starts_with('{') || message.payload.find("\"message_id\"") == std::string::npos) return;
    if (const auto envelope = broker::json_in(message.payload))
        if (auto payload = broker::read_envelope(of_envelopes, *envelope, message.head, left_out)) message.payload = std::move(*payload);
}

std::string envelope_of(sdk::message_view message, const broker::addressing* address, broker::id_policy ids) {
    const broker::text_headers headers = broker::text_headers_of(of_envelopes, message, address);
    std::string json;
    // That a line of a file was no envelope is no reason to make one.
    if (headers.size() != headers.count(broker::keys::original_format) || ids == broker::id_policy::always)
        broker::append_envelope(json, message, headers);
    return json;
}

}  // namespace mqb::mqtt
