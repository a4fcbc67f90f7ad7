// Runs queries for a thread that waits for each result.
#pragma once

#include "config.hpp"
#include "http_sink/session.hpp"

#include <atomic>

namespace mqb::clickhouse {

// Threads: one, and any for interrupt.
class query_client {
public:
    query_client(const sdk::context& context, const config& settings) : query_client(context, settings, settings.select_parameters()) {}
    query_client(const sdk::context& context, const config& settings, url_parameters parameters)
        : session_(context, settings), parameters_(std::move(parameters)) {}

    const config& settings() const noexcept { return session_.settings(); }
    // Also ends an interruption.
    void open();
    // Nothing if the result exceeds max_response_bytes. Throws bad_config or disconnected.
    std::optional<std::string> run(const statement& query);
    // Returns the response, whatever it is.
    http_client::response perform(const statement& query, codec::compression compression = codec::compression::none);
    void interrupt() noexcept { is_interrupted_ = true; }

private:
    std::atomic<bool> is_interrupted_ = false;
    http_sink::session_for<config> session_;
    url_parameters parameters_;
};

}  // namespace mqb::clickhouse
