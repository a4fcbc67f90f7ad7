// config: what a route file may say about a stream_buffer.
#pragma once

#include <mqb/sdk/option.hpp>

namespace mqb::memory {

inline constexpr std::size_t longest_correlation_id = 1024;

struct stream_config {
    std::string topic;
    std::optional<std::string> correlation_id;
    std::uint32_t capacity;
    std::uint64_t capacity_bytes;
    std::uint32_t max_partitions;
    std::uint32_t idle_ttl_secs;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("topic", &stream_config::topic)
                .required()
                .not_empty()
                .uri_path()
                .doc("The name of the buffer in this process. Not one of `memory`."),
            option("correlation_id", &stream_config::correlation_id)
                .uri_query()
                .doc("On an input, required: the partition that is read. Of an output each message names its own."),
            option("capacity", &stream_config::capacity)
                .by_default(100)
                .at_least(1)
                .uri_query()
                .doc("Messages that wait in one partition before a sender waits. Of this and what follows whoever connects first decides."),
            option("capacity_bytes", &stream_config::capacity_bytes)
                .by_default("1 MiB")
                .size()
                .at_least(1)
                .doc("Bytes that wait in one partition before a sender waits; a larger message waits until the partition is empty."),
            option("max_partitions", &stream_config::max_partitions)
                .by_default(1000)
                .at_least(1)
                .doc("Partitions at a time. A message for one more comes back and is tried again."),
            option("idle_ttl_secs", &stream_config::idle_ttl_secs)
                .by_default(3600)
                .doc("After so many seconds without a reader what a partition holds is dropped, with a warning; 0: never."));
    }

    // Throws bad_config for what does not go together.
    void check(std::uint32_t side) const;
};

}  // namespace mqb::memory
