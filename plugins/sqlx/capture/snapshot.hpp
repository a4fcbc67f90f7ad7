// Reads the existing rows of a publication's tables in one transaction, a page at a time.
#pragma once

#include "change_encoder.hpp"
#include "drivers/postgres.hpp"
#include "table_selection.hpp"

#include <deque>

namespace mqb::sqlx {

// Sets `table.key` to its primary key, if all columns of that are published.
void use_primary_key(relation& table, connection& database);

// Threads: one. Errors: as for connection.
class snapshot {
public:
    // `exported` names the snapshot of a new slot; if it is empty, the present is read. `database` must outlive it.
    snapshot(const capture_config& with, postgres& database, table_selection& selection, const std::string& exported, lsn start);

    bool is_read() const noexcept { return tables_.empty(); }
    // Adds rows to the backlog of `encoder`, possibly none. Ends the transaction after the last one.
    void read_page(change_encoder& encoder);

private:
    struct published_table {
        relation described;
        std::string query;
    };
    void add_table(const std::vector<std::string>& listed, value publication, table_selection& selection);

    postgres& database_;
    const lsn start_;
    std::deque<published_table> tables_;
    std::optional<page_size> page_;  // set while the cursor of the first table is open
    std::uint64_t rows_ = 0;
};

}  // namespace mqb::sqlx
