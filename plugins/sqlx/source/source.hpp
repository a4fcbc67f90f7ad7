// One way to read from a database: a queue table, a cursor or change capture. A source outlives its connections.
#pragma once

#include "mirror/report.hpp"
#include "sql/connection.hpp"

#include <mqb/sdk/batch.hpp>
#include <mqb/sdk/broker/adaptive_window.hpp>
#include <mqb/sdk/checkpoint_control.hpp>
#include <mqb/sdk/positions_control.hpp>

namespace mqb::sqlx {

namespace snapshots {
class engine;
}

using std::chrono::milliseconds;

struct receipt {
    std::uint64_t number;       // of the message among all that the source has produced
    std::string position = {};  // to save when the message is settled; may be empty
};

// Threads and errors: as for broker::consumer, whose functions these are.
class source {
public:
    virtual ~source() = default;

    virtual void open() = 0;
    virtual void close() noexcept = 0;
    virtual void interrupt() noexcept = 0;
    virtual void serve() = 0;
    // Readable when take() may find more.
    virtual pollfd watched() { return {-1, 0, 0}; }
    virtual void try_permissions() = 0;
    // Returns how soon to call it again if it found nothing. Until then, only an event causes a serve().
    virtual milliseconds take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) = 0;
    virtual bool is_drained() = 0;
    virtual bool is_finite() const noexcept { return false; }
    virtual bool gives_stamps() const noexcept { return false; }
    virtual bool record(const receipt& of) = 0;
    virtual void give_back(const receipt& of) = 0;
    virtual void flush() = 0;
    // The JSON response to the control `lag`.
    virtual std::optional<std::string> lag() = 0;
    // By the last open().
    virtual std::span<const std::string> created_tables() const { return {}; }
    // Null unless it is an open capture that can take snapshots on request.
    virtual snapshots::engine* snapshot_engine() { return nullptr; }
    // The response of an open source to the control `tables`. Nothing leaves the request to the snapshot engine.
    virtual std::optional<mirror::report> exchange_tables(const mirror::report& /*request*/) { return {}; }
    // After the first open(): it has no earlier position, and reads all existing rows.
    virtual bool begins_with_full_copy() const noexcept { return false; }
    // Before the first take(): delivers the messages of these gaps again, or returns why it cannot.
    virtual std::string go_back(std::span<const sdk::position_gap> /*gaps*/) { return "the input cannot go back"; }
    // Serves `mqbridge checkpoint`, on a source that is never opened.
    virtual sdk::checkpoint_reports handle_checkpoint(const sdk::checkpoint_request& /*request*/) const { return {}; }
};

}  // namespace mqb::sqlx
