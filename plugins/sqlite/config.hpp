// config: what a route file may say about an embedded store.
#pragma once

#include <mqb/sdk/option.hpp>

namespace mqb::sqlite {

struct config {
    std::string path, table, mode;
    bool durable = false;
    std::uint64_t max_bytes = 0, cache_bytes = 0;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("path", &config::path)
                .required()
                .not_empty()
                .uri_path()
                .warns(R"([{"local_state":"file","text":"the store is a file"}])")
                .exclusive_path()
                .doc("The directory of the store, or its file with `sqlite://`. It is created if it does not exist."),
            option("table", &config::table)
                .doc("The table name. Steps that use the same table share its keys. By default each route and purpose has its own."),
            option("durable", &config::durable)
                .by_default(false)
                .doc("Syncs each write to disk, so that it survives a power failure as well as a crash."),
            option("max_bytes", &config::max_bytes)
                .size()
                .by_default(std::uint64_t{16} << 30)
                .at_least(65536)
                .doc("The maximum size of the database file. When it is full, the routes that use it wait."),
            option("cache_bytes", &config::cache_bytes)
                .size()
                .by_default(32 << 20)
                .at_least(65536)
                .at_most(1e12)
                .doc("The memory for cached pages and for writes that are not merged yet."),
            option("mode", &config::mode)
                .value("rwc")
                .value("rw")
                .doc("Has no effect. It is accepted so that an `sqlite://` URL of the `sqlx` endpoint also names a store."));
    }
};

enum class queue_start : std::uint8_t { earliest, latest };

// The endpoint sled.
struct queue_config {
    std::string path, tree;
    queue_start start = queue_start::earliest;
    bool delete_after_read = false;
    // These are not options.
    bool is_buffer = false;
    std::uint64_t max_bytes = UINT64_MAX;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("path", &queue_config::path)
                .required()
                .not_empty()
                .uri_path()
                .address("scope")
                .warns(R"([{"local_state":"file","text":"the queue is a file"}])")
                .doc("The directory of the queues. It is created if it does not exist."),
            option("tree", &queue_config::tree).by_default("default").not_empty().address("name").doc("The name of the queue."),
            option("start", &queue_config::start)
                .by_default("earliest")
                .value("earliest", queue_start::earliest)
                .value("latest", queue_start::latest)
                .consumer_only()
                .doc("Whether each run starts with the oldest message or with the next new one. With `delete_after_read`, it is always the "
                     "oldest."),
            option("delete_after_read", &queue_config::delete_after_read)
                .by_default(false)
                .consumer_only()
                .doc("Deletes each message when it is acknowledged. It implies `start: earliest`."));
    }
};

}  // namespace mqb::sqlite
