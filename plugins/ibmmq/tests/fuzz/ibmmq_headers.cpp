// Reads any bytes as a chain of IBM MQ headers and as a JMS MapMessage. Each is either rejected or gives valid results.
#include "plugins/ibmmq/header_chain.hpp"
#include "plugins/ibmmq/map_message.hpp"

#include <mqb/sdk/json.hpp>

#include <cstdlib>

namespace {

using namespace mqb::ibmmq;

void read_chain(std::string_view input, std::string_view format, MQMD descriptor) {
    static converter code_pages;
    fill(descriptor.Format, format);
    try {
        const header_chain chain = read_header_chain(descriptor, input, all_header_kinds, true, code_pages);
        const bool has_advanced = chain.body.size() < input.size() && input.ends_with(chain.body);
        const bool is_at_end = header_option_for(text_in(chain.descriptor.Format)).empty();
        if (!has_advanced || !is_at_end || !chain.fields.view().is_valid()) std::abort();
    } catch (const mqb::sdk::failure&) {}
}

void read_map(std::string_view input) {
    std::string json;
    try {
        json = map_message_to_json(input);
    } catch (const mqb::sdk::failure&) { return; }
    if (!mqb::sdk::parse_json(json, {.values = SIZE_MAX}).is(mqb::sdk::json_kind::object)) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view input(reinterpret_cast<const char*>(data), size);
    for (const std::string_view format : {"MQDEAD", "MQCICS", "MQIMS", "MQHRF"}) {
        read_chain(input, format, {.Encoding = MQENC_NATIVE, .CodedCharSetId = ccsid_utf8});
        read_chain(input, format, {.Encoding = 785, .CodedCharSetId = 500});
    }
    read_map(input);
    return 0;
}
