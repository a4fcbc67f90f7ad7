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
                .warns(R"([{"local_state":true,"text":"the store is a file"}])")
                .exclusive_path()
                .doc("The directory of the store, or its file with `sqlite://`. It is created if it does not exist."),
            option("table", &config::table)
                .doc("The table name. Middlewares that use the same table share its keys. By default each route and purpose has its own."),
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
                .doc("The size of the page cache in memory."),
            option("mode", &config::mode).value("rwc").value("rw").doc("Accepted for compatibility with mq-bridge and has no effect."));
    }
};

}  // namespace mqb::sqlite
