// Reads any bytes as a sample of `mqbridge try`. They are refused, or give valid messages within the limit.
#include "host/tools/try/sample_parser.hpp"

#include <cstdint>
#include <cstdlib>
#include <stdexcept>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using mqb::host::sample_layout;
    constexpr std::size_t limit = 3;
    for (const sample_layout layout : {sample_layout::lines, sample_layout::json_lines, sample_layout::json, sample_layout::unknown}) {
        std::vector<mqb::host::written_message> messages;
        try {
            messages = mqb::host::parse_sample({reinterpret_cast<const char*>(data), size}, layout, limit);
        } catch (const std::invalid_argument&) { continue; }
        if (messages.size() > limit) std::abort();
        for (const auto& message : messages) (void)mqb::host::to_message(message);
    }
    return 0;
}
