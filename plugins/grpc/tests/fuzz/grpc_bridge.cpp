// Reads any bytes as each message of the Bridge service. What is accepted survives being written and read again.
#include "plugins/grpc/bridge/wire.hpp"

#include <cstdint>
#include <cstdlib>

namespace {

namespace bridge = mqb::grpc::bridge;

template <class Message>
void check_round_trip(std::string_view bytes) {
    std::string written;
    try {
        written = Message::parse(bytes).serialize();
    } catch (const bridge::malformed_message&) { return; }
    if (Message::parse(written).serialize() != written) std::abort();
}

void check_bridge_message(std::string_view bytes) {
    bridge::string_map entries, reread;
    bridge::bridge_message message;
    try {
        message = bridge::bridge_message::parse(bytes, &entries);
    } catch (const bridge::malformed_message&) { return; }
    std::string written;
    bridge::bridge_message::append_payload(written, message.payload);
    for (const auto& [key, value] : entries) bridge::bridge_message::append_metadata(written, key, value);
    if (bridge::bridge_message::parse(written, &reread).payload != message.payload || reread != entries) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view bytes(reinterpret_cast<const char*>(data), size);
    check_bridge_message(bytes);
    check_round_trip<bridge::acknowledgement>(bytes);
    check_round_trip<bridge::publish_response>(bytes);
    check_round_trip<bridge::subscribe_request>(bytes);
    check_round_trip<bridge::ack_response>(bytes);
    return 0;
}
