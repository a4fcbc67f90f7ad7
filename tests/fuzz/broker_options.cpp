// Reads any bytes as a list of servers and as a start position. Either is a value or a bad_config.
#include <mqb/sdk/broker/failover.hpp>
#include <mqb/sdk/broker/start_position.hpp>

#include <cstdlib>

namespace broker = mqb::sdk::broker;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    constexpr broker::scheme schemes[] = {{"amqp", 5672}, {"amqps", 5671, true}};
    const std::string text(reinterpret_cast<const char*>(data), size);
    try {
        for (const broker::url& server : broker::parse_servers(text, schemes))
            if (server.host.empty() || server.port == 0) std::abort();
    } catch (const mqb::sdk::failure&) {}
    try {
        const auto start = broker::start_position::parse(text);
        if (start.offset < 0 || start.time.seconds < 0 || start.time.nanoseconds > 999'999'999) std::abort();
    } catch (const mqb::sdk::failure&) {}
    return 0;
}
