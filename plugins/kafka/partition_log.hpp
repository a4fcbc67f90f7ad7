// How stamps, marks and gaps name a partition.
#pragma once

#include "client.hpp"

#include <mqb/sdk/broker/values.hpp>

namespace mqb::kafka {

struct partition_log {
    static constexpr std::string_view prefix = "kafka:";

    static std::optional<partition_log> parse(std::string_view name) {
        const std::size_t slash = name.rfind('/');
        if (!name.starts_with(prefix) || slash == std::string_view::npos) return std::nullopt;
        const auto index = broker::number_in<std::int32_t>(name.substr(slash + 1));
        if (!index) return std::nullopt;
        return partition_log{std::string(name.substr(prefix.size(), slash - prefix.size())), *index};
    }
    [[nodiscard]] std::string name() const { return sdk::join(prefix, topic, '/', number); }

    std::string topic;
    std::int32_t number = 0;
};

}  // namespace mqb::kafka
