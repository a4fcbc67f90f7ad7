// Reads the records of a file into the rows of a table.
#pragma once

#include <atomic>

#include "formats/format.hpp"
#include "table/config.hpp"
#include "table/row_index.hpp"

namespace mqb::file::table {

// Threads: one at a time.
class table_reader {
public:
    // Both references must outlive it.
    table_reader(sdk::host_ref host, const config& settings, const std::atomic<bool>& is_stopped)
        : host_(host), settings_(settings), is_stopped_(is_stopped) {}

    [[nodiscard]] bool is_stopped() const noexcept { return is_stopped_; }
    // Null if it was stopped. Throws undecodable at the first record that is not a valid row, and what the source throws.
    [[nodiscard]] std::shared_ptr<const row_index> read(byte_source& source) const;

private:
    sdk::host_ref host_;
    const config& settings_;
    const std::atomic<bool>& is_stopped_;
};

}  // namespace mqb::file::table
