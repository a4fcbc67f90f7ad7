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
                .exclusive_path()
                .doc("A folder; with `sqlite://` a file. It is made if it is missing."),
            option("table", &config::table).doc("Who names the same one has the same keys. Unset: one for each route and purpose."),
            option("durable", &config::durable)
                .by_default(false)
                .doc("Each write waits for the disk: it survives a power failure, not only a crash."),
            option("max_bytes", &config::max_bytes)
                .size()
                .by_default(std::uint64_t{16} << 30)
                .at_least(65536)
                .doc("Of the file. When it is full its routes wait."),
            option("cache_bytes", &config::cache_bytes)
                .size()
                .by_default(32 << 20)
                .at_least(65536)
                .at_most(1e12)
                .doc("Of its pages in memory."),
            option("mode", &config::mode).value("rwc").value("rw").doc("Accepted for files of others."));
    }
};

}  // namespace mqb::sqlite
