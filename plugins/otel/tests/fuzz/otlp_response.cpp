// Reads any bytes as a collector's response. The result must be safe to count and to log.
#include "plugins/otel/partial_success.hpp"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const auto result = mqb::otel::read_partial_success({reinterpret_cast<const char*>(data), size});
    if (result.rejected_spans < 0 || result.message.find('\n') != std::string::npos) std::abort();
    return 0;
}
