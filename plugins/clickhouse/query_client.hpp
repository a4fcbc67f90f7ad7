// Runs queries for a thread that waits for each result.
#pragma once

#include "config.hpp"
#include "http_sink/session.hpp"

#include <atomic>

namespace mqb::clickhouse {

// Threads: one, and any for interrupt.
class query_client {
public:
    query_client(const sdk::context& context, const config& settings)
        : session_(context, settings), parameters_(settings.select_parameters()) {}

    const config& settings() const noexcept { return session_.settings(); }
    // Also ends an interruption.
    void open();
    // Nothing if the result exceeds max_response_bytes. Throws bad_config or disconnected.
    std::optional<std::string> run(statement query);
    void interrupt() noexcept { is_interrupted_ = true; }

private:
    std::atomic<bool> is_interrupted_ = false;
    http_sink::session_for<config> session_;
    url_parameters parameters_;
};

}  // namespace mqb::clickhouse
