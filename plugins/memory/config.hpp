// config: what a route file may say about a memory endpoint.
#pragma once

#include "address.hpp"

#include <mqb/sdk/option.hpp>

namespace mqb::memory {

struct config {
    std::string topic;
    std::uint32_t capacity;
    std::uint64_t capacity_bytes;
    std::uint32_t frame_timeout_ms;
    bool ack;
    bool request_reply;
    std::uint64_t request_timeout_ms;
    bool subscribe_mode;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("topic", &config::topic)
                .alias("url")
                .required()
                .not_empty()
                .uri_path()
                .address("name")
                .warns(R"([{"limit":true,"sides":["consumer"],"text":"the channel is lost in a crash, so the guarantee then holds only )"
                       R"(for senders that set ack or request_reply"}])")
                .doc("The name of a channel within the process, as `name` or `memory://name`. To connect two processes, name a Unix "
                     "socket, as `ipc://name`, `ipc:///path` or `unix:///path`."),
            option("capacity", &config::capacity)
                .by_default(100)
                .at_least(1)
                .uri_query()
                .doc("How many batches the channel holds before its outputs have to wait. The first endpoint that opens the channel sets "
                     "it for all."),
            option("capacity_bytes", &config::capacity_bytes)
                .by_default("64 MiB")
                .size()
                .at_least(1)
                .doc("How many bytes the channel holds before its outputs have to wait. The first endpoint that opens the channel sets it "
                     "for all."),
            option("ack", &config::ack)
                .by_default(false)
                .uri_query()
                .doc("On an output, counts a message as delivered only when the reading route has finished with it. With `false`, a crash "
                     "can lose messages. On a socket input, logs a warning for each sender that does not set `ack`."),
            option("frame_timeout", &config::frame_timeout_ms)
                .duration()
                .by_default(30000)
                .at_least(1)
                .consumer_only()
                .uri_query()
                .doc("On a socket, closes the connection of a sender that stays silent this long in the middle of a frame."),
            option("request_reply", &config::request_reply)
                .by_default(false)
                .publisher_only()
                .doc("Sends each message as a request and waits for the response of the reading route. It is not supported on a socket."),
            option("request_timeout", &config::request_timeout_ms)
                .duration()
                .by_default(30000)
                .at_least(1)
                .publisher_only()
                .doc("How long a request waits for its response before it is retried."),
            option("subscribe_mode", &config::subscribe_mode)
                .by_default(false)
                .uri_query()
                .doc("Delivers every message to every input instead of to one. It must be the same on all endpoints of a topic, and is not "
                     "supported on a socket."));
    }

    // Throws bad_config for what does not go together.
    void check(std::uint32_t side) const;
    address where() const { return address::of(topic); }
};

}  // namespace mqb::memory
