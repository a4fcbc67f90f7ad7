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
    std::chrono::seconds idle_ttl;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("topic", &stream_config::topic)
                .required()
                .not_empty()
                .uri_path()
                .warns(R"([{"limit":true,"sides":["consumer"],"text":"the buffer is lost in a crash, with its unsettled messages"}])")
                .doc("The name of the in-process buffer. It is independent of `memory` topics with the same name."),
            option("correlation_id", &stream_config::correlation_id)
                .uri_query()
                .doc("The partition that an input reads; an input requires it. An output uses the metadata `correlation_id` of each "
                     "message."),
            option("capacity", &stream_config::capacity)
                .by_default(100)
                .at_least(1)
                .uri_query()
                .doc("How many messages a partition holds before outputs wait. The first endpoint to connect sets all limits of the "
                     "buffer."),
            option("capacity_bytes", &stream_config::capacity_bytes)
                .by_default("1 MiB")
                .size()
                .at_least(1)
                .doc("How many bytes a partition holds before outputs wait. A larger message waits until the partition is empty."),
            option("max_partitions", &stream_config::max_partitions)
                .by_default(1000)
                .at_least(1)
                .doc("The maximum number of partitions. A message for a further one is retried."),
            option("idle_ttl", &stream_config::idle_ttl)
                .by_default(std::chrono::hours(1))
                .at_most(std::chrono::seconds(UINT32_MAX))
                .doc("After this time without an input, the messages of a partition are dropped with a warning. 0 keeps them."));
    }

    // Throws bad_config for what does not go together.
    void check(std::uint32_t side) const;
};

}  // namespace mqb::memory
