// Tells a window step how long the earlier window steps of its route can hold an event back.
#pragma once

#include "layout.hpp"

#include <optional>

namespace mqb::windowing {

// The host creates the steps of an input from the source outwards, so the route's newest link is the preceding window.
// Times are in milliseconds. Threads: any.
class chain_link {
public:
    chain_link(std::string_view route, std::string_view path, const layout& shape, bool waits_for_partitions);
    ~chain_link();
    chain_link(const chain_link&) = delete;
    chain_link& operator=(const chain_link&) = delete;

    // None if there is no limit.
    std::optional<std::int64_t> input_delay() const noexcept { return input_delay_; }

private:
    const std::string route_;
    const std::string path_;
    std::optional<std::int64_t> input_delay_ = 0;
    std::optional<std::int64_t> output_delay_;
};

}  // namespace mqb::windowing
