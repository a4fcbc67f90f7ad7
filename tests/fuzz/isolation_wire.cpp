// The input is a line from the child of an isolated route, whose memory may be corrupt. It is refused, or it survives a round trip.
#include "host/server/isolation/wire.hpp"
#include "tests/fuzz/check.hpp"

#include <cstdint>
#include <exception>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb::host;
    child_event event;
    try {
        event = decode<child_event>({reinterpret_cast<const char*>(data), size});
    } catch (const std::exception&) { return 0; }
    check(!event.status || event.status->snapshot.state <= mqb::core::route_state::stopped);
    if (event.status) event.status->snapshot.seconds = 0;  // Boost.JSON may parse a double with an error in its last digit
    const std::string line = encode(event);
    check(encode(decode<child_event>(line)) == line);
    return 0;
}
