// The options of http_bulk.
#pragma once

#include "concurrency_option.hpp"
#include "http_auth/settings.hpp"
#include "http_sink/settings.hpp"
#include "query/settings.hpp"
#include "read/settings.hpp"
#include "write/settings.hpp"

namespace mqb::http_bulk {

struct config : http_sink::settings, write_settings, change_settings {
    std::string url;
    http_auth::settings auth;
    std::optional<query_settings> query;
    std::optional<read_settings> read;
    std::optional<std::uint32_t> concurrency;
    std::optional<std::string> group;  // in http_bulk itself, the surface copies it to read.group
    std::optional<bool> resume;        // only the surface reads it

    // Only presets change these.
    std::string scheme = "http-bulk";  // SCHEME:// means http://, and SCHEME+https:// means https://
    std::string_view server_key;       // for the log: the key that the server chooses, if any
    bool confirms_writes = true;

    static constexpr auto url_option() {
        return sdk::options(
            sdk::option("url", &config::url)
                .required()
                .comma_list()
                .uri_driver()
                .warns(
                    R"([{"limit":true,"sides":["publisher"],"without":["query"],"text":"order holds unless the server applies a request )"
                    R"(late, after a timeout or a crash; only a server that checks document versions prevents that"}])")
                .doc("The server's URL, which may end with a base path. On an output, commas separate the nodes of a cluster."));
    }
    static constexpr auto group_option() {
        return sdk::option("group", &config::group).not_empty().consumer_only().doc("The name under which the position is saved.");
    }
    static constexpr auto resume_option() {
        return sdk::option("resume", &config::resume)
            .consumer_only()
            .doc("Whether the input saves its position and continues from it. The default is true, except in `transfer`.");
    }
    static constexpr auto shared_options() { return change_settings::options() + output_options() + client_options(); }

    static constexpr auto options() {
        using sdk::option;
        return url_option() + write_settings::options() +
               sdk::options(concurrency_option(&config::concurrency),
                            option("query", &config::query).publisher_only().doc("The request that looks up a value for each message."),
                            option("read", &config::read)
                                .consumer_only()
                                .warns(http_pages::paging_limit)
                                .doc("The request that lists documents. An input needs it."),
                            group_option(), resume_option(),
                            option("auth", &config::auth)
                                .doc("The authentication method: one of `oauth2`, `aws_sigv4` and `login`. It replaces an `Authorization` "
                                     "header in `headers`."),
                            oauth2_option()) +
               credential_options() + shared_options();
    }

    http_sink::server server() const;
    void check(std::uint32_t side) const;
};

}  // namespace mqb::http_bulk
