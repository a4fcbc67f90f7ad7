#include "change_encoder.hpp"

#include <openssl/sha.h>
#include <thread>

namespace mqb::sqlx {

void change_encoder::convert(const relation& table, std::span<const tuple_cell> cells, std::vector<value>& to,
                             std::span<std::string> scratch) {
    to.clear();
    for (std::size_t i = 0; i < cells.size(); ++i)
        to.push_back(cells[i].kind == tuple_cell::form::text ? postgres_value(table.columns[i].kind, cells[i].text, scratch[i]) : value{});
}

std::string_view change_encoder::key_of(const relation& table, values row) {
    key_.clear();
    for (const std::size_t at : table.key) key_.add(table.columns[at].name, row[at]);
    return key_.finish();
}

void change_encoder::begin_message(std::string_view operation, const relation& table, values row, lsn position) {
    position_text_ = lsn_text(position);
    metadata_.clear();
    metadata_.text("postgres.operation", operation)
        .text("postgres.schema", table.schema)
        .text("postgres.table", table.name)
        .text("postgres.lsn", position_text_);
    if (!table.root_name.empty()) metadata_.text("postgres.root_schema", table.root_schema).text("postgres.root_table", table.root_name);
    identity_.assign(table.schema).append(1, '.').append(table.name).append(1, ' ').append(operation).append(position_text_);
    if (table.key.empty() || row.empty()) return;
    const std::string_view key = key_of(table, row);
    metadata_.text("postgres.key", key).text(broker::keys::key, key);
    identity_ += key;
}

void change_encoder::push(std::string_view payload) {
    sdk::message_id id;
    if (config_.id_hash == "sha256") {
        std::uint8_t digest[SHA256_DIGEST_LENGTH];
        SHA256(sdk::bytes_of(identity_).data(), identity_.size(), digest);
        std::copy_n(digest, id.size(), id.begin());
    } else {
        id = sdk::id_from_text(identity_);
    }
    backlog_.push(payload, metadata_.view(), id);
}

// One WAL record can hold many rows. The commit time keeps the ids apart from those of a rebuilt server.
void change_encoder::push_change(const replication_event& change, std::string_view payload) {
    ordinal_ = std::exchange(last_position_, change.position) == change.position ? ordinal_ + 1 : 0;
    const std::int64_t numbers[] = {ordinal_, change.time_us};
    for (const std::int64_t number : numbers)
        for (int shift = 0; shift < 64; shift += 8) identity_ += static_cast<char>(number >> shift);
    metadata_.time(broker::keys::timestamp, {change.time_us / 1'000'000, static_cast<std::uint32_t>(change.time_us % 1'000'000 * 1000)});
    if (config_.source_metadata)
        metadata_.text("mqb.src.postgres_slot", config_.slot_name)
            .text("mqb.src.postgres_lsn", position_text_)
            .number("mqb.src.postgres_ordinal", ordinal_);
    push(payload);
}

void change_encoder::add_change(const replication_event& change, connection& database) {
    using kind = replication_event::kind;
    if (change.what == kind::truncate) {
        for (const relation* const table : change.tables) {
            if (!table->is_selected) continue;
            begin_message("truncate", *table, {}, change.position);
            if (!table->root_name.empty()) metadata_.text("postgres.partition", "true");
            push_change(change, "{}");
        }
        return;
    }
    const relation& table = *change.tables.front();
    scratch_.resize(2 * table.columns.size());
    convert(table, change.old_row, old_, std::span(scratch_).last(table.columns.size()));
    convert(table, change.new_row, new_, scratch_);
    if (change.what == kind::remove) {
        begin_message("delete", table, old_, change.position);
        push_change(change, table.has_full_identity ? row_.encode(table.columns, old_) : key_of(table, old_));
    } else {
        add_new_row(change, table, database);
    }
}

// The server does not send a large (TOASTed) value that an update left unchanged, except in the old row. A row filter can turn such an
// update into an insert.
void change_encoder::add_new_row(const replication_event& change, const relation& table, connection& database) {
    unchanged_.clear();
    for (std::size_t i = 0; i < new_.size(); ++i) {
        if (change.new_row[i].kind != tuple_cell::form::unchanged) continue;
        if (!old_.empty() && !old_[i].is_null())
            new_[i] = old_[i];
        else
            unchanged_.push_back(i);
    }
    const bool is_insert = change.what == replication_event::kind::insert;
    const bool changes_key =
        !old_.empty() && std::ranges::any_of(table.key, [&](std::size_t at) { return old_[at].data != new_[at].data; });
    if (!unchanged_.empty() && !table.key.empty() && (is_insert || changes_key || config_.unchanged_values == "fetch"))
        fetch_unchanged(change, table, database);
    if (changes_key && config_.split_key_change) {
        begin_message("delete", table, old_, change.position);
        push_change(change, key_of(table, old_));
    }
    begin_message(is_insert ? "insert" : "update", table, new_, change.position);
    if (changes_key) metadata_.text("postgres.old_key", key_of(table, old_));
    if (changes_key && config_.split_key_change) metadata_.text("postgres.old_key_deleted", "true");
    std::string omitted;
    row_.clear();
    for (std::size_t i = 0; i < new_.size(); ++i) {
        if (std::ranges::find(unchanged_, i) == unchanged_.end())
            row_.add(table.columns[i].name, new_[i]);
        else
            append_json_string(omitted += omitted.empty() ? '[' : ',', table.columns[i].name);
    }
    if (!omitted.empty()) metadata_.text("postgres.unchanged", omitted + ']');
    push_change(change, row_.finish());
}

// A commit can be decoded just before other sessions see it. Its lock is released after that.
void change_encoder::await_visibility(std::uint32_t transaction, connection& database) {
    constexpr int max_attempts = 200;
    const std::string number = std::to_string(transaction);
    const statement locks = database.sql("SELECT 1 FROM pg_locks WHERE granted AND transactionid::text = ") << value{type::text, number};
    for (int attempt = 0; visible_transaction_ != transaction && !database.rows(locks).empty(); ++attempt) {
        if (attempt == max_attempts) throw sdk::disconnected("the captured transaction ", number, " is not visible on the server yet");
        std::this_thread::sleep_for(milliseconds(10));
    }
    visible_transaction_ = transaction;
}

// If the row, the column or the table is gone, the values stay omitted.
void change_encoder::fetch_unchanged(const replication_event& change, const relation& table, connection& database) {
    await_visibility(change.transaction, database);
    const std::string name = qualified_name(table);
    statement query = database.sql("SELECT ");
    for (const std::size_t at : unchanged_)
        query << (at == unchanged_.front() ? "" : ", ") << quote(dialect::postgres, table.columns[at].name);
    query << " FROM " << name;
    for (const std::size_t at : table.key)
        query << (at == table.key.front() ? " WHERE " : " AND ") << quote(dialect::postgres, table.columns[at].name) << " = " << new_[at];
    try {
        database.query(query, [&](columns, values row) {
            for (std::size_t i = 0; i < unchanged_.size(); ++i) new_[unchanged_[i]] = {row[i].kind, scratch_[unchanged_[i]] = row[i].data};
            unchanged_.clear();
        });
    } catch (const sql_error& error) {
        const std::string_view text = error.what();
        if (text.find("SQLSTATE 42501") != std::string_view::npos)
            throw sdk::bad_config("cannot fetch unchanged values: ", text,
                                  "; grant SELECT, set REPLICA IDENTITY FULL, or set unchanged_values: omit");
        if (text.find("SQLSTATE 42P01") == std::string_view::npos && text.find("SQLSTATE 42703") == std::string_view::npos) throw;
    }
}

void change_encoder::add_snapshot_row(const relation& table, values row, lsn start, std::uint64_t ordinal) {
    begin_message("insert", table, row, start);
    const std::string_view payload = row_.encode(table.columns, row);
    identity_.append(table.key.empty() ? std::to_string(ordinal) : "").append(payload);
    metadata_.text("postgres.snapshot", "true");
    push(payload);
}

}  // namespace mqb::sqlx
