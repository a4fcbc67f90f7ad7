// Reads each line of any bytes as a record, and joins them. Every part ends in exactly one line, and only a single part exceeds the limit.
#include "plugins/container_logs/line_joiner.hpp"

#include <mqb/sdk/status.hpp>

#include <array>
#include <cstdint>
#include <cstdlib>
#include <ranges>
#include <set>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb::container_logs;
    constexpr std::size_t max_bytes = 16;
    constexpr std::array files{"a.log", "a.log.1", "b.log"};
    static record_reader reader;
    line_joiner joiner(max_bytes, 1000);
    std::uint32_t count = 0;
    for (const auto piece : std::string_view(reinterpret_cast<const char*>(data), size) | std::views::split('\n')) {
        const std::string_view payload(piece);
        try {
            joiner.add(reader.read(payload), {files.at(payload.size() % files.size()), payload.size() % 2 == 0}, {nullptr, count, 0}, 0);
            ++count;
        } catch (const mqb::sdk::failure&) {}
    }
    while (joiner.deadline()) joiner.give_up_oldest();

    std::set<std::uint32_t> seen;
    for (const line& joined : joiner.finished) {
        if (joined.parts.empty() || (joined.parts.size() > 1 && joined.text.size() > max_bytes)) std::abort();
        for (const part& source : joined.parts)
            if (!seen.insert(source.index).second) std::abort();
    }
    if (seen.size() != count) std::abort();
    return 0;
}
