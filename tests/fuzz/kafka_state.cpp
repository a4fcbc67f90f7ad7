// Reads lines of KEY=VALUE, or KEY for a tombstone, as the state topic of a Kafka output. In the end, every id expires and is deleted.
#include "plugins/kafka/stamps/state.hpp"

#include <cstdlib>
#include <sstream>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    mqb::kafka::stamps::state state;
    std::istringstream lines(std::string(reinterpret_cast<const char*>(data), size));
    bool has_endless_id = false;
    for (std::string line; std::getline(lines, line);) {
        const std::size_t separator = line.find('=');
        std::optional<std::string_view> value;
        if (separator != std::string::npos) value = std::string_view(line).substr(separator + 1);
        if (state.apply(line.substr(0, separator), value) && line.substr(1, 8) == std::string(8, '\xff')) has_endless_id = true;
    }
    state.expire(UINT64_MAX);
    if (state.id_count() != 0 && !has_endless_id) std::abort();
    for (const auto& record : state.changes(0)) {
        if (record.value || !state.apply(record.key, std::nullopt)) std::abort();
    }
    return 0;
}
