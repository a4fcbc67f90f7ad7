// Reads any bytes as MQRFH2 headers, as the body of a received message and as an RPC request. What the server writes must be valid.
#include "plugins/ibmmq/rfh2.hpp"
#include "plugins/ibmmq/rpc/parameters.hpp"
#include "plugins/ibmmq/rpc/protocol.hpp"

#include <cstdlib>

namespace {

using namespace mqb::ibmmq;

template <class Work>
auto unless_rejected(const Work& work) -> std::optional<decltype(work())> {
    try {
        return work();
    } catch (const mqb::sdk::failure&) { return {}; }
}

void read_headers(std::string_view input, MQLONG encoding) {
    MQMD descriptor{.Encoding = encoding};
    fill(descriptor.Format, "MQHRF2");
    std::string_view rest = input;
    const bool is_valid = unless_rejected([&] { return take_rfh2(descriptor, rest); }).has_value();
    if (!input.ends_with(rest) || is_valid != (rest.size() < input.size())) std::abort();
}

void serve(std::string_view input, const rpc::config& with) {
    if (const auto json = unless_rejected([&] { return rpc::parameters_of({input, input.size() % 2 == 0 ? ccsid_utf8 : 500}, "", with); }))
        mqb::sdk::parse_json(*json, {.values = SIZE_MAX, .depth = 256});
    rpc::request request;
    if (unless_rejected([&] { return rpc::parse_request(input, with, request), true; }) && !request.body.empty()) {
        const auto again = unless_rejected([&] { return rpc::parameters_of({request.body}, "MQSTR", with); });
        if (!again && with.payload != rpc::payload_kind::xml) std::abort();  // XML may be nested too deeply to be read
    }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view input(reinterpret_cast<const char*>(data), size);
    for (const MQLONG encoding : {MQENC_NATIVE, 785}) read_headers(input, encoding);
    rpc::config with{};
    with.input_queue = "IN", with.output_queue = "OUT", with.max_message_bytes = 1 << 20;
    with.reply_queues = {"APP.*"};
    for (const auto kind : {rpc::payload_kind::xml, rpc::payload_kind::bytes, rpc::payload_kind::text})
        with.payload = kind, serve(input, with);
    with.fields = {{"a", 3}, {"b", 40}};
    with.unit = rpc::length_unit::characters;
    serve(input, with);
    with.fields.front().type = rpc::field_type::integer;
    with.unit = rpc::length_unit::bytes;
    serve(input, with);
    return 0;
}
