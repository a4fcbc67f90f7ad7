// The options of the container_logs middleware.
#pragma once

#include <mqb/sdk/option.hpp>

#include <chrono>

namespace mqb::container_logs {

struct config {
    std::uint64_t max_bytes = 0;
    std::chrono::milliseconds timeout{};

    static constexpr auto options() {
        using namespace std::chrono_literals;
        return sdk::options(
            sdk::option("max_bytes", &config::max_bytes)
                .by_default(8 << 20)
                .size()
                .at_least(1)
                .doc("The maximum size of a joined line. A longer line is delivered in pieces, each with the metadata "
                     "`container.partial`."),
            sdk::option("timeout", &config::timeout)
                .by_default(5s)
                .at_least(1ms)
                .at_most(24h)
                .doc("How long the first part of a line waits for the last. After that, the parts that have arrived are delivered with the "
                     "metadata `container.partial`."));
    }
};

}  // namespace mqb::container_logs
