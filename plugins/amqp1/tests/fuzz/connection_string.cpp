// Reads any bytes as a connection string of Azure Service Bus. The result has a server and a credential, or is a bad_config.
#include "plugins/amqp1/azure/connection_string.hpp"

#include <mqb/sdk/status.hpp>

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    try {
        const auto parsed = mqb::amqp1::connection_string::parse({reinterpret_cast<const char*>(data), size});
        if (!parsed.url.starts_with("amqp") || (parsed.key.empty() && parsed.signature.empty())) std::abort();
    } catch (const mqb::sdk::failure& failure) {
        if (failure.answer != mqb::sdk::status::bad_config) std::abort();
    }
    return 0;
}
