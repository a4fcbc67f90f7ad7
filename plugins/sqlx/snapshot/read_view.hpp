// A transaction that sees one state of the database, and how that state relates to the server's log.
#pragma once

#include "capture.hpp"

#include <bit>
#include <set>

namespace mqb::sqlx::snapshots {

// The number of rows to request at once. Those that arrive after the backlog is full are discarded and requested again.
class page_limit {
public:
    std::size_t rows() const noexcept { return rows_; }
    void adapt(std::size_t taken, bool has_room) noexcept {
        if (!has_room)
            rows_ = std::max<std::size_t>(std::bit_floor(taken), 2);
        else if (taken == rows_)
            rows_ = std::min<std::size_t>(rows_ + rows_ / 2, 4096);
    }

private:
    std::size_t rows_ = 64;
};

// One session, in which views are opened one after the other. Tables are named by table_id::text().
// Threads: one. Errors: as for connection.
class read_view {
public:
    explicit read_view(std::unique_ptr<connection> session) : session_(std::move(session)) {}
    virtual ~read_view() = default;

    connection& database() const noexcept { return *session_; }

    // These tables will be read. Their earlier changes may not have been passed to sees().
    virtual void expect(std::span<const std::string> /*tables*/) {}
    // Opens a view that shows all transactions before `point`. Otherwise it returns what prevents that for now.
    virtual std::string open(const stream_point& point) = 0;
    virtual void close() { session_->execute("ROLLBACK"); }
    // Whether the open view certainly shows this change. It must be called for every change, also between views.
    virtual bool sees(const events::log_position& change) = 0;
    // Whether all transactions that the view shows precede this place.
    virtual bool is_reached(std::string_view file, std::uint64_t offset) const = 0;
    // Lets the stream reach the view even if nothing else is written.
    virtual void hasten(const std::function<std::unique_ptr<connection>()>& /*connect*/) {}
    // Keeps the table's definition stable until close(). False if it is busy, or was dropped or rewritten since open().
    virtual bool lock(const table_id& table) = 0;

    // Starts a query whose rows continue_scan() reads. No other query is allowed before its end.
    virtual void begin_scan(columns selected, const std::string& from) = 0;
    // Visits rows until `each` returns false, or fewer. Returns whether the end was reached.
    virtual bool continue_scan(const stoppable_visitor& each) = 0;

private:
    std::unique_ptr<connection> session_;
};

}  // namespace mqb::sqlx::snapshots
