// The options under `read`.
#pragma once

#include "http_pages/settings.hpp"

namespace mqb::http_bulk {

// Replaces http_pages::paging_limit. Meilisearch lists documents by an internal number, which it reuses.
inline constexpr std::string_view meilisearch_limit =
    R"([{"limit":true,"text":"the guarantee covers the documents that exist when the export begins, if the fields that are read )"
    R"(include the primary key. It does not cover updates, or a new document that takes the place of a deleted one"}])";

struct read_settings : http_pages::settings {
    std::string path;
    std::optional<std::string> method, stream;
    std::uint32_t poll_interval_ms = 1000;
    std::optional<std::uint32_t> max_poll_interval_ms;

    static constexpr auto options() {
        using sdk::option;
        using self = read_settings;
        return sdk::options(
                   option("path", &self::path)
                       .required()
                       .doc("The path and query that are appended to `url`. They can contain `{cursor}`, `{limit}` and `{since}`."),
                   option("method", &self::method).doc("The request method. The default is GET, or POST with `body`."),
                   option("stream", &self::stream)
                       .value("sse")
                       .value("ndjson")
                       .doc("Keeps the response open, and makes each event or line a message."),
                   option("poll_interval", &self::poll_interval_ms)
                       .duration()
                       .by_default(1000)
                       .doc("The time between the last page and the next poll."),
                   option("max_poll_interval", &self::max_poll_interval_ms)
                       .duration()
                       .doc("The longest polling interval. While polls find nothing, the interval doubles up to this value.")) +
               http_pages::settings::options();
    }
};

}  // namespace mqb::http_bulk
