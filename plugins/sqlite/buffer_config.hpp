// The options of the endpoint disk_buffer.
#pragma once

#include <mqb/sdk/option.hpp>

namespace mqb::sqlite {

enum class full_policy : std::uint8_t { block, drop_oldest, drop_newest };

struct buffer_config {
    std::string path;
    sdk::child_field to;  // this and `name` are for the host, which removes them
    std::optional<std::string> name;
    std::uint64_t max_bytes = 0;
    full_policy when_full = full_policy::block;
    std::optional<std::uint64_t> max_age_ms;
    bool delete_after_read = true;
    bool follows_writer = false;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(option("path", &buffer_config::path)
                                .required()
                                .not_empty()
                                .uri_path()
                                .exclusive_path()
                                .address("path")
                                .warns(R"([{"local_state":"buffer","without":["follows_writer"],"text":"the buffer is a file"}])")
                                .doc("The buffer's own directory on a local disk. It is created if it does not exist."),
                            option("to", &buffer_config::to)
                                .child_publisher()
                                .publisher_only()
                                .doc("The output that receives the buffered messages. Without it, another route must read the buffer."),
                            option("name", &buffer_config::name)
                                .publisher_only()
                                .warns(R"([{"without":["to"],"text":"has no effect without `to`"}])")
                                .doc("The suffix in the name of the route that sends the buffered messages to `to`. It replaces `buffer` "
                                     "in `ROUTE_buffer`."),
                            option("max_bytes", &buffer_config::max_bytes)
                                .size()
                                .by_default(std::uint64_t{1} << 30)
                                .at_least(128 << 10)
                                .publisher_only()
                                .doc("The disk space at which the buffer is full."),
                            option("when_full", &buffer_config::when_full)
                                .by_default("block")
                                .value("block", full_policy::block)
                                .value("drop_oldest", full_policy::drop_oldest)
                                .value("drop_newest", full_policy::drop_newest)
                                .publisher_only()
                                .warns(R"([{"prefix":"drop","loss":true,"text":"a full buffer drops messages"}])")
                                .doc("Whether a full buffer makes the route wait, or drops messages and counts them."),
                            option("max_age", &buffer_config::max_age_ms)
                                .duration()
                                .at_least(1)
                                .warns(R"([{"sides":["publisher"],"loss":true,"text":"the buffer drops messages of this age"}])")
                                .doc("How long a message may stay in the buffer. An older one is dropped and counted."),
                            option("delete_after_read", &buffer_config::delete_after_read)
                                .by_default(true)
                                .consumer_only()
                                .doc("Deletes each message when it is acknowledged."),
                            option("follows_writer", &buffer_config::follows_writer)
                                .by_default(false)
                                .consumer_only()
                                .doc("Makes a drain end only after the route that writes the buffer has ended. The host sets it on the "
                                     "route that it creates for `to`."));
    }
};

}  // namespace mqb::sqlite
