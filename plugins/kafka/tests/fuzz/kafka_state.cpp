// Reads lines of KEY=VALUE, or KEY for a tombstone, as the state topic of a Kafka output. In the end, every id expires and is deleted.
#include "plugins/kafka/stamps/state.hpp"

#include <cstdlib>
#include <sstream>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    mqb::kafka::stamps::state state;
    std::istringstream lines(std::string(reinterpret_cast<const char*>(data), size));
    std::vector<std::string> ids;
    for (std::string line; std::getline(lines, line);) {
        const std::size_t separator = line.find('=');
        std::optional<std::string_view> value;
        if (separator != std::string::npos) value = std::string_view(line).substr(separator + 1);
        if (state.apply(line.substr(0, separator), value) && value) ids.emplace_back(value->substr(0, mqb::kafka::stamps::id_size));
    }
    for (auto records = state.changes(INT64_MAX); !records.empty(); records = state.changes(INT64_MAX)) {
        for (const auto& record : records) {
            if (record.value || !state.apply(record.key, std::nullopt)) std::abort();
        }
    }
    for (const std::string& id : ids) {
        if (state.ids().digest_of(id, 0)) std::abort();
    }
    return 0;
}
