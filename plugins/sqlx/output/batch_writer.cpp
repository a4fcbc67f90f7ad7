#include "batch_writer.hpp"

#include "schema/typed_fields.hpp"

#include "dialects/mariadb_transaction.hpp"
#include "exactly_once/stamped_transaction.hpp"
#include "row_probe.hpp"
#include "schema/key_bypass.hpp"
#include "sql/query_kind.hpp"

#include <set>

namespace mqb::sqlx {

namespace {

using std::chrono::milliseconds;

std::set<const table_description*> tables_written_by(std::span<const bulk::row> rows) {
    std::set<const table_description*> tables;
    for (const bulk::row& row : rows)
        if (row.shape->table) tables.insert(row.shape->table.get());
    return tables;
}

// MySQL names the column of a bad value only in its text.
bool names_column(const sql_error& error, const column& target) {
    if (target.name == error.copy_column) return true;
    return has_any_part(error.what(), {sdk::join('`', target.name, "` at row"), sdk::join('\'', target.name, "' at row")});
}

// The first statement of a message binds all its values, so it is the one that fails on a value that PostgreSQL cannot read.
batch_writer::refusal refusal_of(const row_shape& shape, const sql_error& error) {
    if (error.parameter != 0 && error.parameter <= shape.parameters.size()) {
        const column& target = shape.table->columns[shape.parameters[error.parameter - 1].column];
        return {sdk::join("column ", broker::quoted(target.name), ": ", error.what(), schema::column_note(target)), target.name};
    }
    if (!shape.table) return {error.what()};
    for (const column& target : shape.table->columns)
        if (names_column(error, target)) return {error.what() + schema::column_note(target), target.name};
    return {error.what()};
}

}  // namespace

batch_writer::batch_writer(sdk::host_ref host, const config& options, connection& database, batch_limit& limit, outcomes report,
                           stamped_transaction* stamps, row_probe* probe)
    : host_(host), config_(options), database_(database), limit_(limit), report_(std::move(report)), stamps_(stamps), probe_(probe),
      pending_(std::make_unique<bulk>(database.language)), is_distant_(is_distant(database)),
      expects_matches_(expects_matching_row(options.insert_query.text)) {}

// A distant server is idle for a round trip after each transaction, so one should hold the whole send window.
bool batch_writer::is_full() const noexcept {
    constexpr std::size_t distant_bytes = 8 << 20;
    const std::size_t max_bytes = std::min(is_distant_ ? distant_bytes : bulk::usual_bytes, limit_.bytes());
    return pending_->is_full(max_bytes) || pending_->rows().size() >= limit_.rows();
}

// A slow statement can still commit after a crash. For a plain INSERT, that adds only duplicates.
bool batch_writer::may_commit_early(row_span rows) const {
    if (stamps_ != nullptr || config_.load_mode != load_policy::append) return false;
    if (!is_distant_ || config_.mirror || config_.key || config_.format == changes::format::debezium || ignores_foreign_keys_) return false;
    return std::ranges::all_of(rows,
                               [](const bulk::row& row) { return row.shape->kind == row_shape::form::multi && row.shape->tail.empty(); });
}

// A few rows are no sign of a full send window, and waiting would only delay them.
void batch_writer::expect_refill() {
    constexpr std::size_t min_rows = 256;
    constexpr broker::clock::duration max_wait = milliseconds(20);
    const std::size_t rows = running_->rows().size() + pending_->rows().size();
    expected_rows_ = rows >= min_rows ? rows : 0;
    const auto now = broker::clock::now();
    gather_until_ = now + std::min((now - started_at_) / 4, max_wait);
}

milliseconds batch_writer::gathering_time() const {
    if (running_ || is_full() || pending_->rows().size() >= expected_rows_) return {};
    return std::max(std::chrono::ceil<milliseconds>(gather_until_ - broker::clock::now()), milliseconds{});
}

bool batch_writer::start() {
    pending_->statements();  // built while the server works
    if (running_ || pending_->rows().empty()) return false;
    running_ = std::exchange(pending_, std::make_unique<bulk>(database_.language));
    if (probe_ != nullptr && probe_->is_due()) {
        const std::unique_ptr<bulk> suspects = std::move(running_);
        search(*suspects);
        return true;
    }
    started_at_ = broker::clock::now();
    commits_early_ = may_commit_early(running_->rows());
    std::vector<statement> statements = running_->take_statements();
    if (commits_early_) statements.insert(statements.begin(), database_.sql(database_.language.text.early_commit));
    try {
        submit(*running_, std::move(statements), running_->rows(), ignores_foreign_keys_);
    } catch (const sql_error& error) { recover(error); }
    finish(false);
    return true;
}

void batch_writer::finish(bool waits) {
    if (!running_) return;
    try {
        if (!commit(waits)) return;
    } catch (const sql_error& error) { return recover(error); }
    limit_.committed(running_->rows().size());
    if (is_distant_) expect_refill();
    confirm(running_->rows());
    submitted_.clear();
    running_.reset();
}

connection& batch_writer::drain() {
    has_failed_ = true;
    finish(true);
    start();
    finish(true);
    has_failed_ = false;
    return database_;
}

void batch_writer::ignore_foreign_keys(bool ignores) {
    if (ignores == ignores_foreign_keys_) return;
    drain();
    ignores_foreign_keys_ = ignores;
}

void batch_writer::submit(const bulk& batch, std::vector<statement> statements, row_span rows, bool ignores_foreign_keys) {
    limit_.begin();
    const std::string_view bypass = database_.language.text.foreign_key_bypass;
    if (bypass.empty() && !statements.empty()) switch_foreign_keys(ignores_foreign_keys);
    if (stamps_ != nullptr) {
        stamps_->begin(rows);
        if (stamps_->has_duplicates()) statements = statements_without_duplicates(batch, rows);
    }
    if (report_.submitting) report_.submitting(rows.back().ticket, statements);
    database_.unmatched_writes = 0;
    if (statements.empty()) return;
    if (!bypass.empty() && ignores_foreign_keys) schema::bypass_foreign_keys(statements, tables_written_by(rows));
    for (const table_description* const table : tables_written_by(rows)) statements.push_back(database_.version_check(*table));
    submitted_ = std::move(statements);
    if (stamps_ != nullptr)
        stamps_->submit(submitted_);
    else
        database_.submit(submitted_);
}

std::vector<statement> batch_writer::statements_without_duplicates(const bulk& batch, row_span rows) const {
    std::vector<bulk::row> new_rows;
    for (const bulk::row& row : rows)
        if (!stamps_->is_duplicate(row.ticket)) new_rows.push_back(row);
    if (new_rows.empty()) return {};
    return batch.statements_for(new_rows);
}

// False: the server is still working.
bool batch_writer::commit(bool waits) {
    if (!database_.finish(waits)) return false;
    const std::uint32_t unmatched = database_.unmatched_writes;
    if (stamps_ != nullptr) stamps_->commit();
    report_unmatched(unmatched);
    return true;
}

void batch_writer::report_unmatched(std::uint32_t messages) {
    if (messages == 0 || !expects_matches_) return;
    host_.count("unmatched_messages", messages);
    if (std::exchange(has_warned_of_unmatched_, true)) return;
    host_.warn(
        "insert_query matched no row for a message, which is acknowledged without any effect; use an upsert to keep such messages. "
        "Further ones are only counted, as unmatched_messages");
}

// Without stamps, the driver has rolled back.
void batch_writer::abandon(const sql_error& error) {
    if (stamps_ != nullptr) stamps_->abandon(error);
    has_kept_writes_ = stamps_ == nullptr && error.answer != sdk::status::disconnected && was_rollback_incomplete(database_);
}

void batch_writer::switch_foreign_keys(bool ignores) {
    if (!ignores && !session_ignores_foreign_keys_) return;
    session_ignores_foreign_keys_ = ignores;
    database_.execute(sdk::join(database_.language.text.foreign_key_switch, ignores ? "0" : "1"));
}

// Rows that were mapped to an outdated definition of the table are not at fault. Reconnecting maps them again.
void batch_writer::recover(const sql_error& error) {
    const std::unique_ptr<bulk> failed = std::move(running_);
    abandon(error);
    if (probe_ != nullptr) probe_->note_failure(error);
    if (error.is_excessive) limit_.timed_out(failed->rows().size());
    if (error.answer == sdk::status::disconnected) throw sql_error(error);
    for (const table_description* const table : tables_written_by(failed->rows())) {
        const std::optional<table_description> current = database_.describe(table->location.text());
        if (!current && !config_.table.has_tokens() && !config_.create) database_.require_table(config_.table);
        const bool is_same = current && current->columns == table->columns && current->unique_keys == table->unique_keys;
        if (!is_same) throw sdk::disconnected("the definition of the table has changed");
    }
    const bool would_stop = error.answer == sdk::status::bad_config && !config_.table.has_tokens();
    if (would_stop && probe_ != nullptr && !has_kept_writes_) return search(*failed);
    if (commits_early_) return write(*failed, failed->rows(), 1);
    isolate(*failed, failed->rows(), error, 1);
}

void batch_writer::search(const bulk& batch) {
    row_probe::actions actions;
    actions.write = [&](row_span rows) { write(batch, rows, 1); };
    actions.blame = [this](std::uint64_t ticket, const sql_error& error) {
        if (error.answer == sdk::status::bad_config) return report_.refused(ticket, {error.what()});
        report_.failed(ticket, sdk::join(error.what(), " (other messages succeed)"));
    };
    probe_->search(batch, actions);
}

// Halves the failed rows until each bad message is alone. The good ones are written in their order.
void batch_writer::isolate(const bulk& batch, row_span rows, const sql_error& error, int attempts) {
    constexpr int max_attempts = 3;
    if (error.answer == sdk::status::retry && attempts < max_attempts) return write(batch, rows, attempts + 1);
    const bool blames_rows =
        error.answer == sdk::status::rejected || (error.answer == sdk::status::bad_config && config_.table.has_tokens());
    if (!blames_rows) throw sql_error(error);
    const std::uint64_t first = rows.front().ticket, last = rows.back().ticket;
    if (first == last && config_.mirror && error.violates_foreign_key) return write_despite_foreign_key(batch, rows, error);
    if (first == last) return report_.refused(first, refusal_of(*rows.front().shape, error));
    if (has_kept_writes_) return repeat_singly(batch, rows);
    const auto middle = std::ranges::upper_bound(rows, first + (last - first) / 2, {}, &bulk::row::ticket);
    write(batch, {rows.begin(), middle}, 1);
    write(batch, {middle, rows.end()}, 1);
}

// The rows before the refused one are stored, and the server does not say how many they are. Each halving would store them again.
void batch_writer::repeat_singly(const bulk& batch, row_span rows) {
    const bool is_upsert = config_.mirror || config_.key;
    if (!is_upsert) host_.count("possible_duplicates", std::ssize(rows));
    if (!is_upsert && !std::exchange(has_warned_of_repeats_, true))
        host_.warn(
            "a table without transactions has kept a part of a refused batch. The batch is written again, so those rows become "
            "duplicates or violate a unique key; run ALTER TABLE ... ENGINE = InnoDB. Its rows are counted as possible_duplicates");
    while (!rows.empty()) {
        const auto next = std::ranges::upper_bound(rows, rows.front().ticket, {}, &bulk::row::ticket);
        write(batch, {rows.begin(), next}, 1);
        rows = {next, rows.end()};
    }
}

void batch_writer::write(const bulk& batch, row_span rows, int attempts) {
    try {
        submit(batch, batch.statements_for(rows), rows, ignores_foreign_keys_);
        commit(true);
    } catch (const sql_error& error) {
        abandon(error);
        if (error.is_excessive) limit_.timed_out(rows.size());
        return isolate(batch, rows, error, attempts);
    }
    confirm(rows);
}

// A source checks a foreign key at the end of a statement or transaction, and a snapshot can reach a row before the row of the same
// table that it refers to. The changes that follow make the reference valid.
void batch_writer::write_despite_foreign_key(const bulk& batch, row_span rows, const sql_error& violation) {
    try {
        submit(batch, batch.statements_for(rows), rows, true);
        commit(true);
    } catch (const sql_error& error) {
        abandon(error);
        if (error.answer == sdk::status::rejected) return report_.refused(rows.front().ticket, {error.what()});
        const std::string_view grant = database_.language.text.foreign_key_bypass_grant;
        if (error.answer != sdk::status::bad_config || grant.empty()) throw;
        constexpr std::string_view advice = " To apply a change ahead of the rows that it depends on, drop the foreign key or ";
        return report_.refused(rows.front().ticket, {sdk::join(violation.what(), advice, grant, " to the user")});
    }
    host_.count("foreign_key_checks_skipped", 1);
    const std::string_view reason = violation.what();  // in PostgreSQL's, the row's values follow the SQLSTATE
    if (!std::exchange(has_warned_of_foreign_key_, true))
        host_.warn(sdk::join(
            "a change was applied without checking foreign keys, because its source has accepted it; further ones are only counted: ",
            reason.substr(0, reason.find(" (SQLSTATE"))));
    confirm(rows);
}

void batch_writer::confirm(row_span rows) const {
    if (probe_ != nullptr) probe_->note_commit();
    for (const bulk::row& row : rows) {
        if (stamps_ != nullptr && stamps_->is_duplicate(row.ticket))
            report_.duplicate(row.ticket);
        else
            report_.written(row);
    }
}

}  // namespace mqb::sqlx
