// The options by which every endpoint and store of this plugin reaches its database.
#pragma once

#include "sql/statement.hpp"

#include <mqb/sdk/host.hpp>

namespace mqb::sqlx {

enum class bit_format : std::uint8_t { base64, number };

struct server_settings : broker::settings {
    std::string url;
    bit_format bits = bit_format::base64;
    int query_timeout_ms = 60'000;
    bool portable_values = false;

    static constexpr auto portable_values_option() {
        return sdk::option("portable_values", &server_settings::portable_values)
            .by_default(true)
            .doc("Overrides the server's settings for the text of intervals, money, `CHAR` columns and empty strings.");
    }
    static constexpr auto server_options() {
        return login_options() + connection_options() +
               sdk::options(sdk::option("request_timeout", &server_settings::query_timeout_ms)
                                .duration()
                                .by_default(60'000)
                                .at_least(1)
                                .doc("How long the server may stay silent before the connection counts as lost."));
    }
    // Throws bad_config.
    void check_server() const;
    void warn_of_server_risks(sdk::host_ref host) const;
};

}  // namespace mqb::sqlx
