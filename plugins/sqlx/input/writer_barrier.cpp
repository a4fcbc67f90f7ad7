#include "writer_barrier.hpp"

namespace mqb::sqlx {

namespace {

bool is_unique(const table_description& table, const column& cursor) {
    return std::ranges::contains(table.unique_keys, std::vector{cursor.name});
}

// Rows can still get a value that is not unique until the clock has moved on, which takes a second for many column types. PostgreSQL
// reads the clock for now() shortly before a transaction appears in pg_locks.
int usual_delay_ms(const config& with, writer_detection writers, const table_description& table, const column& cursor) {
    if (writers == writer_detection::lock_list && cursor.kind == type::timestamp && cursor.declared_type.find("(0)") == std::string::npos)
        return 100;
    return !is_unique(table, cursor) || (writers == writer_detection::locking_read && !with.single_writer) ? 1000 : 0;
}

}  // namespace

writer_barrier::writer_barrier(sdk::host_ref host, const config& with, connection& database, const table_description& table,
                               const column& cursor)
    : host_(host), database_(database) {
    const writer_detection writers = database.language.traits.writers;
    const bool is_integer = cursor.kind == type::integer;
    delay_ = milliseconds(with.cursor_delay_ms.value_or(usual_delay_ms(with, writers, table, cursor)));
    if (lower_case(cursor.declared_type) == "date" && !is_unique(table, cursor))
        risks_.emplace_back(
            "cursor_column is a date, so a row that is added later on the same day can be skipped; use a timestamp or a sequence");
    locks_rows_ = writers == writer_detection::locking_read && with.connect_record && !with.single_writer;
    if (locks_rows_) database.language.check_share_locks(database, table, risks_);
    if (locks_rows_ && !is_integer && !with.cursor_delay_ms)
        risks_.emplace_back("the cursor can skip the rows of a slow statement; set cursor_delay above the duration of the longest write");
    if (!with.single_writer) writers_query_ = database.language.writers_query(database, table, cursor, risks_);
}

bool writer_barrier::read(statement query, const stoppable_visitor& each) {
    if (locks_rows_) query << database_.language.text.share_lock;
    try {
        return database_.stream(std::move(query), each);
    } catch (const sql_error& error) {
        if (!locks_rows_ || error.answer != sdk::status::retry) throw;
        // Reconnecting discards the part of the page that was read.
        throw sdk::disconnected("new rows are held back by an open transaction: ", error.what());
    }
}

void writer_barrier::begin() {
    began_ = broker::clock::now();
    awaited_.reset();
    has_warned_ = false;
}

writer_barrier::transactions writer_barrier::running() const {
    transactions all;
    for (const auto& row : database_.rows(database_.sql(writers_query_))) all.emplace(row[0], row[1]);
    return all;
}

bool writer_barrier::is_passed() {
    constexpr std::chrono::seconds patience{30};
    const auto waited = broker::clock::now() - began_;
    if (waited < delay_) return false;
    if (writers_query_.empty() || (awaited_ && awaited_->empty())) return true;
    const transactions now = running();
    if (!awaited_) awaited_ = now;
    bool may_have_prepared = false;  // PREPARE TRANSACTION changes the name
    std::erase_if(*awaited_, [&](const auto& one) {
        may_have_prepared = may_have_prepared || (!now.contains(one.first) && !one.second.empty());
        return !now.contains(one.first);
    });
    for (const auto& one : now)
        if (may_have_prepared && one.second.empty()) awaited_->insert(one);
    if (!awaited_->empty() && waited > patience + delay_ && !std::exchange(has_warned_, true)) {
        const std::string& process = awaited_->begin()->second;
        host_.warning("new rows are held back until ",
                      process.empty() ? "a prepared transaction" : "the transaction of server process " + process,
                      " ends, because it could still add earlier rows");
    }
    return awaited_->empty();
}

}  // namespace mqb::sqlx
