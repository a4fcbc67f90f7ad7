// The options of the sled endpoint.
#pragma once

#include <mqb/sdk/option.hpp>

namespace mqb::sqlite {

struct queue_config {
    std::string path, tree;
    bool read_from_start = false, delete_after_read = false;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("path", &queue_config::path)
                .required()
                .not_empty()
                .uri_path()
                .address("scope")
                .warns(
                    R"([{"local_state":true,"text":"the queue is a file"},{"sides":["consumer"],"without":["read_from_start","delete_after_read"],)"
                    R"("loss":true,"text":"each run starts at the end of the queue; set read_from_start or delete_after_read"}])")
                .doc("The directory of the queues. It is created if it does not exist."),
            option("tree", &queue_config::tree).by_default("default").not_empty().address("name").doc("The name of the queue."),
            option("read_from_start", &queue_config::read_from_start)
                .by_default(false)
                .consumer_only()
                .doc("Starts each run with the oldest message instead of the next new one."),
            option("delete_after_read", &queue_config::delete_after_read)
                .by_default(false)
                .consumer_only()
                .doc("Deletes each message when it is acknowledged. It implies `read_from_start`."));
    }
};

}  // namespace mqb::sqlite
