// What a comparison needs from a route's source: its tables, and the part of its log that the route has not settled.
#pragma once

#include "snapshot/engine.hpp"

#include <thread>

namespace mqb::sqlx::comparing {

enum class log_state : std::uint8_t { has_more, waiting, ended };

// It only reads the route's checkpoints. Threads: one, except for interrupt(). Errors: as for connection and checkpoint.
class source_server {
public:
    virtual ~source_server() = default;

    // `messages` must stay valid until close().
    virtual void open(backlog& messages) = 0;
    virtual void close() noexcept = 0;
    virtual void interrupt() noexcept = 0;
    // Call it regularly.
    virtual void serve() {}

    // Valid until the next pin().
    virtual snapshots::capture& tables() = 0;
    virtual const events::encoder& encoder() const = 0;
    virtual std::string origin() = 0;
    // The tables that the route names but does not get, each with an obstacle.
    virtual std::vector<snapshots::listed_table> uncaptured_tables() { return {}; }

    // Takes the route's settled position as the start of the log. Returns why that is impossible, or an empty text.
    virtual std::string pin() = 0;
    // The route's progress record as it is now. Nothing if the route does not copy tables, or has lost the record after doing so.
    virtual std::optional<std::string> copy_progress() = 0;
    // Takes the present as the end of the log. `observer` must stay valid until release().
    virtual void begin_log(snapshots::engine& observer) = 0;
    virtual log_state read_log(const sdk::receive_call& call) = 0;
    // Frees what pin() and begin_log() hold on the server.
    virtual void release() = 0;

    virtual bool is_route_running() = 0;
    // Whether the route has settled the log that was last read.
    virtual bool has_route_caught_up() = 0;
};

// Polls for as long as a healthy standby may take to confirm a commit. Returns the last result.
inline bool await_standby(const std::function<bool()>& is_confirmed) {
    const auto deadline = broker::clock::now() + std::chrono::seconds(3);
    while (!is_confirmed()) {
        if (broker::clock::now() > deadline) return false;
        std::this_thread::sleep_for(milliseconds(20));
    }
    return true;
}

// With these, a capture's stream reports every migration to its engine instead of stopping.
template <class Settings>
Settings observing_settings(Settings settings) {
    settings.column_types = true;
    settings.repair = true;
    settings.on_schema_change = schema_change_action::snapshot;
    return settings;
}

// `request` is the option `comparison`.
std::unique_ptr<source> make_comparison(sdk::host_ref host, const sdk::json_value& request, std::unique_ptr<source_server> server);

}  // namespace mqb::sqlx::comparing
