// Reads all rows of a table or view, once or at an interval.
#pragma once

#include "polling.hpp"
#include "source/backlog.hpp"
#include "table_rows.hpp"

#include <cstdio>
#include <map>

namespace mqb::sqlx {

// A table with a primary key is read in pages of that key. Other rows have no position to resume from, so one query copies them to a
// temporary file, and the position is an offset in it. Either way, a slow output holds no transaction or lock on the server.
// `unsettled_` has the position before each row that was read and is not settled. A rewind returns to the first of them.
// Threads: one. Errors: as for connection.
class table_scan {
public:
    // `settings` must outlive it.
    table_scan(sdk::host_ref host, const config& settings, std::size_t read_ahead_bytes)
        : settings_(settings), rows_(host, settings), backlog_(read_ahead_bytes), page_(read_ahead_bytes) {}

    // For each connection.
    void open(connection& database, const table_description& table);
    // Returns the time until the next pass.
    milliseconds take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call);
    bool is_drained() const noexcept { return is_read_ && backlog_.size() == 0; }
    bool record(const receipt& of) { return unsettled_.erase(of.number) > 0; }
    void give_back(const receipt& of);

private:
    void rewind();
    milliseconds await_next_pass();
    void read_page();
    void read_key_range();
    void fill_spool();
    void read_spool();
    void push(std::string_view payload, std::string_view notation, std::string position);

    const config& settings_;
    connection* database_ = nullptr;
    table_rows rows_;
    std::string table_;
    std::vector<std::string> key_;  // quoted
    broker::owned<std::FILE, std::fclose> spool_;
    std::string position_;                            // after the last row that was read
    std::map<std::uint64_t, std::string> unsettled_;  // by receipt
    backlog backlog_;
    page_size page_;
    std::string spool_notation_;  // the types of the spool's first row
    sdk::metadata_block metadata_;
    std::optional<broker::clock::time_point> next_pass_;
    std::exception_ptr lost_connection_;
    broker::pace since_loss_;
    bool is_read_ = false;
};

}  // namespace mqb::sqlx
