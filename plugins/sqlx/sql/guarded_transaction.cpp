#include "guarded_transaction.hpp"

namespace mqb::sqlx {

void guarded_transaction::require_transactional(const table_description& table) {
    if (checked_tables_.contains(table.sql_name)) return;
    const std::optional<statement> query = defect_query(table);
    if (!query) return;
    const text_rows defects = database_.rows(query.value());
    if (!defects.empty())
        throw sdk::bad_config("exactly_once needs durable transactions, but the table ", table.sql_name, ' ', defects.front().at(0));
    if (checked_tables_.size() > settings_.max_tables) checked_tables_.clear();
    checked_tables_.insert(table.sql_name);
    has_unproven_table_ = true;
}

void guarded_transaction::submit(std::span<statement> writes) {
    for (statement& write : writes) {
        write.has_message_values = true;
        database_.query(write);
    }
}

void guarded_transaction::abandon(const sql_error& cause) {
    if (!is_open_ || cause.answer == sdk::status::disconnected) return;
    roll_back();
    if (cause.answer == sdk::status::retry) end_stalled_sessions();
}

void guarded_transaction::begin_with(const std::string& command) {
    database_.execute(command);
    is_open_ = true;
}

void guarded_transaction::end_with(const std::string& command) {
    database_.execute(command);
    is_open_ = false;
}

}  // namespace mqb::sqlx
