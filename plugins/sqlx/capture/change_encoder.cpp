#include "change_encoder.hpp"

#include <thread>

namespace mqb::sqlx {

namespace {

bool has_unknown_label(const events::table_definition& table, std::span<const tuple_cell> row) {
    for (std::size_t i = 0; i < row.size(); ++i) {
        const events::column_definition& column = table.columns[i];
        if (column.base_type != "enum" || row[i].kind != tuple_cell::form::text) continue;
        if (std::ranges::find(column.labels, row[i].text) == column.labels.end()) return true;
    }
    return false;
}

}  // namespace

void change_encoder::convert(const relation& table, std::span<const tuple_cell> cells, std::vector<value>& to,
                             std::span<std::string> scratch) {
    to.clear();
    for (std::size_t i = 0; i < cells.size(); ++i)
        to.push_back(cells[i].kind == tuple_cell::form::text ? postgres_value(table.columns[i].kind, cells[i].text, scratch[i]) : value{});
}

void change_encoder::define(const relation& table) {
    tables_.check(table, engine_);
    if (!table.is_selected) return;
    events::table_definition definition = define_table(database_, table, config_);
    const bool has_enum = std::ranges::any_of(definition.columns, [](const auto& column) { return !column.labels.empty(); });
    if (config_.repair && has_enum) labels_read_.try_emplace(table.oid);
    std::shared_ptr<events::table_encoder>& encoder = encoders_[table.oid];
    if (!encoder || encoder->table() != definition) encoder = format_.prepare(std::move(definition));
}

// The stream does not describe a table again after ALTER TYPE.
void change_encoder::refresh_labels(const replication_event& event) {
    const relation& table = *event.tables.front();
    const auto reading = labels_read_.find(table.oid);
    if (reading == labels_read_.end() || reading->second == event.commit) return;
    std::shared_ptr<events::table_encoder>& encoder = encoders_.at(table.oid);
    if (!has_unknown_label(encoder->table(), event.new_row)) return;
    reading->second = event.commit;
    events::table_definition definition = define_table(database_, table, config_);
    if (definition == encoder->table()) return;
    engine_.announce(definition, {});
    encoder = format_.prepare(std::move(definition));
}

void change_encoder::begin_transaction(lsn commit) {
    tables_.end_descriptions();
    format_.begin_transaction();
    order_.begin_transaction(commit);
}

events::log_position change_encoder::next_position(const replication_event& event) {
    position_text_ = lsn_text(event.position);
    return {.text = position_text_,
            .order = order_.next_change(event.position),
            .time_us = event.time_us,
            .offset = event.position,
            .transaction = event.transaction,
            .previous_commit = previous_commit_};
}

void change_encoder::push(events::table_encoder& table, events::change& change) {
    change.metadata = engine_.observe(table.table(), change);
    table.add(change);
}

void change_encoder::add_message(const replication_event& event) { format_.add_message(event.prefix, event.content, next_position(event)); }

void change_encoder::add_truncate(const replication_event& event) {
    for (const relation* const table : children_first(database_, event.tables)) {
        events::change change{.what = events::operation::truncate, .position = next_position(event)};
        if (table->is_selected) push(*encoders_.at(table->oid), change);
    }
}

void change_encoder::add_change(const replication_event& event) {
    using kind = replication_event::kind;
    tables_.end_descriptions();
    if (event.what == kind::truncate) return add_truncate(event);
    if (!labels_read_.empty()) refresh_labels(event);
    const relation& table = *event.tables.front();
    events::table_encoder& encoder = *encoders_.at(table.oid);
    scratch_.resize(2 * table.columns.size());
    convert(table, event.old_row, old_, std::span(scratch_).last(table.columns.size()));
    convert(table, event.new_row, new_, scratch_);
    events::change change{.what = events::operation::remove, .before = old_, .after = new_, .position = next_position(event)};
    if (event.what != kind::remove) {
        change.what = event.what == kind::insert ? events::operation::insert : events::operation::update;
        complete_new_row(event, encoder.table(), change);
    }
    push(encoder, change);
}

// The server does not send a large (TOASTed) value that an update left unchanged, except in the old row. A row filter can turn such an
// update into an insert.
void change_encoder::complete_new_row(const replication_event& event, const events::table_definition& table, events::change& change) {
    unchanged_.clear();
    for (std::size_t i = 0; i < new_.size(); ++i) {
        if (event.new_row[i].kind != tuple_cell::form::unchanged) continue;
        if (!old_.empty() && !old_[i].is_null())
            new_[i] = old_[i];
        else
            unchanged_.push_back(i);
    }
    if (unchanged_.empty()) return;
    const bool has_new_key = change.what == events::operation::insert || events::changes_key(table, change);
    if (!table.key.empty() && (has_new_key || config_.unchanged_values == unchanged_value_policy::fetch)) {
        await_visibility(event.transaction);
        fetch_unchanged(table);
    }
    change.unchanged = unchanged_;
}

// A commit can be decoded just before other sessions see it. Its lock is released after that.
void change_encoder::await_visibility(std::uint32_t transaction) {
    constexpr int max_attempts = 200;
    const std::string number = std::to_string(transaction);
    const statement locks = database_.sql("SELECT 1 FROM pg_locks WHERE granted AND transactionid::text = ") << value{type::text, number};
    for (int attempt = 0; visible_transaction_ != transaction && !database_.rows(locks).empty(); ++attempt) {
        if (attempt == max_attempts) throw sdk::disconnected("the captured transaction ", number, " is not visible on the server yet");
        std::this_thread::sleep_for(milliseconds(10));
    }
    visible_transaction_ = transaction;
}

// If the row, the column or the table is gone, the values stay omitted.
void change_encoder::fetch_unchanged(const events::table_definition& table) {
    const std::string name = table_id{table.schema, table.name}.text();
    statement query = database_.sql("SELECT ");
    for (const std::size_t at : unchanged_)
        query << (at == unchanged_.front() ? "" : ", ") << postgres_dialect().quote(table.columns[at].name);
    query << " FROM " << name;
    for (const std::size_t at : table.key)
        query << (at == table.key.front() ? " WHERE " : " AND ") << postgres_dialect().quote(table.columns[at].name) << " = " << new_[at];
    try {
        database_.query(query, [&](columns, values row) {
            for (std::size_t i = 0; i < unchanged_.size(); ++i) new_[unchanged_[i]] = {row[i].kind, scratch_[unchanged_[i]] = row[i].data};
            unchanged_.clear();
        });
    } catch (const sql_error& error) {
        const std::string_view text = error.what();
        if (config_.repair && has_sqlstate(error, "42501")) {
            const auto [last, is_first] = refusals_.try_emplace(name);
            if (is_first || last->second.is_due(milliseconds(1000)))
                engine_.set_aside({table.schema, table.name}, sdk::join("cannot fetch unchanged values: ", text));
            return;
        }
        if (has_sqlstate(error, "42501"))
            throw sdk::bad_config("cannot fetch unchanged values: ", text,
                                  "; grant SELECT, set REPLICA IDENTITY FULL, or set unchanged_values: omit");
        if (!has_sqlstate(error, "42P01") && !has_sqlstate(error, "42703")) throw;
    }
}

}  // namespace mqb::sqlx
