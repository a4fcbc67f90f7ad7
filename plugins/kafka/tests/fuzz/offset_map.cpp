// Reads any bytes as a mirror's stored offset map. Storing it in less space must never raise a translation.
#include "plugins/kafka/mirror/offset_map.hpp"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using mqb::kafka::mirror::offset_map;
    const auto map = offset_map::decode({reinterpret_cast<const char*>(data), size});
    if (!map) return 0;
    const std::string text = map->encode(120);
    const auto thinned = offset_map::decode(text);
    if (!thinned || text.size() > 120) std::abort();
    for (std::int64_t offset = 1; offset < 1'000'000; offset *= 3)
        if (thinned->translate(offset).low > map->translate(offset).low) std::abort();
    return 0;
}
