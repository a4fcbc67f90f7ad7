// The input is the bytes of a delivery. A malformed one must keep its bytes, and any other must read the same after it has been written.
// The input is also tried as a shape, a line break and a JSON text.
#include "amqp1/message/json.hpp"
#include "amqp1/message/reader.hpp"
#include "amqp1/message/writer.hpp"
#include "tests/fuzz/check.hpp"

#include <mqb/sdk/testing/host.hpp>

namespace {

using namespace mqb::amqp1;
namespace sdk = mqb::sdk;

void check_delivery(std::string_view delivery) {
    sdk::testing::host test_host;
    const sdk::host_ref host(&test_host);
    broker::omissions omissions(host);
    message_reader reader(host, omissions);
    broker::arrival first, second;
    const std::string payload(reader.read(delivery, first).payload);
    check(first.metadata().is_valid());
    if (!first.fault().empty()) return check(payload == delivery);

    mqb_message message{};
    message.payload = {sdk::bytes_of(payload).data(), payload.size(), nullptr};
    message.metadata = first.metadata().raw();
    const message_options options{};
    message_writer writer(host, options, broker::id_policy::automatic, omissions);
    check(reader.read(writer.write(sdk::message_view(&message), {}), second).payload == payload);
    check(second.fault().empty());
    for (const std::string_view key : {"amqp1.body_type", "amqp1.sections", "correlation_id", "reply_to", "timestamp"}) {
        const sdk::metadata_entry absent;
        check(first.metadata().get(key).value_or(absent).value() == second.metadata().get(key).value_or(absent).value());
    }
}

void check_shape(std::string_view shape, std::string_view json) {
    std::string encoded;
    try {
        codec::json_encoder().put(encoded, json, shape);
    } catch (const codec::malformed&) { return check(encoded.empty()); }
    codec::cursor input(encoded);
    input.next();
    check(input.rest().empty());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view input(reinterpret_cast<const char*>(data), size);
    check_delivery(input);
    const std::size_t end = input.find('\n');
    if (end != std::string_view::npos) check_shape(input.substr(0, end), input.substr(end + 1));
    return 0;
}
