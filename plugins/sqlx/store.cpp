#include "store.hpp"

#include "sql/bulk.hpp"

#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::sqlx {

namespace {

constexpr std::string_view store_columns = "entry_key, entry_value, version, expires_at";

bool is_alive(std::int64_t expires_at, std::int64_t now) noexcept { return expires_at == 0 || expires_at > now; }

std::uint64_t remaining_ns(std::int64_t expires_at, std::int64_t now) noexcept {
    return expires_at == 0 ? 0 : static_cast<std::uint64_t>(expires_at - now) * 1'000'000;
}

}  // namespace

// The default table is named after the route, whose name may have any characters.
store_config store_config::resolved() const {
    store_config out = *this;
    if (!dialect_of(url).traits.is_server) throw sdk::bad_config("url: write an SQLite store as sqlite://FILE");
    check_server();
    std::tie(out.url, out.table) = split_table_url(url);
    if (out.table.empty()) out.table = table.starts_with("mqb_") ? derived_table_name(table) : table;
    if (!is_table_name(out.table)) throw sdk::bad_config(broker::quoted(out.table), " is not a valid table name");
    return out;
}

store::store(const sdk::context& made, const store_config& with) : blocking_store(made), config_(with) {
    set_idle_period(std::chrono::seconds(1));
}

void store::connect() {
    database_.reset();
    broker::reread_secrets(config_);
    const store_config place = config_.resolved();
    try {
        database_ = connect_to(place, access::write, cancellation_);
    } catch (const sdk::failure& error) {
        const bool was_connected = !table_.empty();
        if (was_connected) throw sdk::retry_later(error.what());  // a login is refused for a while when its password is replaced
        throw;
    }
    const std::string_view bytes = database_->language.text.store_entry_columns;
    const table_description found =
        database_->create_table(place.table, sdk::join(bytes, ", version BIGINT NOT NULL, expires_at BIGINT"), "expires_at");
    if (found.find("entry_key") == nullptr)
        throw sdk::bad_config("the table ", found.sql_name, " belongs to another program; give the store a table of its own");
    table_ = found.sql_name;
}

std::int64_t store::server_time() {
    const text_rows now = database_->rows(database_->sql(database_->language.text.store_clock_query));
    return broker::number_in<std::int64_t>(now.at(0).at(0)).value_or(0);
}

store::stored_rows store::read(const statement& query) {
    stored_rows found;
    database_->query(query, [&](columns, values row) {
        found.emplace(row[0].data, stored{std::string(row[1].data), broker::number_in<std::uint64_t>(row[2].data).value_or(0),
                                          broker::number_in<std::int64_t>(row[3].data).value_or(0)});
    });
    return found;
}

void store::apply(sdk::apply_call& call) {
    constexpr std::size_t max_together = 512;
    constexpr int max_attempts = 20;
    if (!database_) throw sdk::disconnected("the store is not connected");
    std::vector<sdk::store_entry> keyed;
    for (const sdk::store_entry entry : call) entry.verb() == MQB_SCAN ? scan(entry) : keyed.push_back(entry);
    std::ranges::sort(keyed, {}, &sdk::store_entry::key);  // a common order of locks avoids deadlocks
    for (std::size_t at = 0; at < keyed.size(); at += max_together) {
        for (int attempt = 1;; ++attempt) {
            try {
                apply_together(entries(keyed).subspan(at, std::min(max_together, keyed.size() - at)));
                break;
            } catch (const sql_error& error) {
                if (!error.is_duplicate && error.answer != sdk::status::retry) throw;
                if (attempt == max_attempts) throw sdk::retry_later("other hosts keep writing the same keys: ", error.what());
            }
        }
    }
    idle();
}

void store::apply_together(entries all) {
    const std::uint64_t version = random_() >> 1 | 1;
    std::vector<value> keys;
    for (const sdk::store_entry& entry : all) keys.push_back({type::binary, entry.key()});
    const bool only_reads = std::ranges::all_of(all, [](const sdk::store_entry& entry) { return entry.verb() == MQB_GET; });
    stored_rows found;
    std::int64_t now = 0;
    std::vector<sdk::store_entry> accepted;
    const auto live = [&](const sdk::store_entry& entry) {
        const auto at = found.find(entry.key());
        return at != found.end() && is_alive(at->second.expires_at, now) ? &at->second : nullptr;
    };
    database_->transaction([&] {
        statement query = database_->sql(sdk::join("SELECT ", store_columns, " FROM ", table_, " WHERE entry_key IN "));
        found = read(query.in_list(keys) << (only_reads ? "" : " ORDER BY entry_key FOR UPDATE"));
        now = server_time();
        for (const sdk::store_entry& entry : all) {
            entry.not_done();
            if (entry.verb() != MQB_GET && entry.is_admitted(live(entry) != nullptr ? live(entry)->version : 0)) accepted.push_back(entry);
        }
        write(accepted, found, now, version);
    });
    for (const sdk::store_entry& entry : accepted)
        entry.ok(entry.verb() == MQB_PUT ? version : entry.verb() == MQB_RENEW ? live(entry)->version : 0);
    for (const sdk::store_entry& entry : all) {
        if (entry.verb() != MQB_GET) continue;
        const stored* const row = live(entry);
        if (row != nullptr) entry.found(entry.key(), sdk::borrowed(row->value), row->version, remaining_ns(row->expires_at, now));
        row != nullptr ? entry.ok(row->version) : entry.absent();
    }
}

// A key without a row is not locked, so it is inserted without an upsert: the second of two writers fails and tries again.
void store::write(entries accepted, const stored_rows& found, std::int64_t now, std::uint64_t version) {
    const std::string insert = sdk::join("INSERT INTO ", table_, " (", store_columns, ") VALUES ");
    const std::string key[] = {"entry_key"}, others[] = {"entry_value", "version", "expires_at"};
    const auto inserting = std::make_shared<const row_shape>(row_shape{row_shape::form::multi, insert});
    const auto replacing =
        std::make_shared<const row_shape>(row_shape{row_shape::form::multi, insert, database_->language.upsert_clause(key, others)});
    bulk inserts(database_->language), updates(database_->language);
    std::vector<value> removed;
    for (const sdk::store_entry& entry : accepted) {
        if (entry.verb() == MQB_DELETE) {
            removed.push_back({type::binary, entry.key()});
            continue;
        }
        const auto old = found.find(entry.key());
        const bool renews = entry.verb() == MQB_RENEW;
        const std::string number = std::to_string(renews ? old->second.version : version);
        const std::string expiry = std::to_string(now + static_cast<std::int64_t>((entry.expiry_ns() - 1) / 1'000'000 + 1));
        const value row[] = {{type::binary, entry.key()},
                             {type::binary, renews ? old->second.value : sdk::view(entry.value())},
                             {type::integer, number},
                             entry.expiry_ns() == 0 ? value{} : value{type::integer, expiry}};
        old == found.end() ? inserts.add(0, inserting, row) : updates.add(0, replacing, row);
    }
    for (bulk* const rows : {&inserts, &updates})
        for (const statement& one : rows->statements()) database_->query(one);
    if (!removed.empty()) database_->query(database_->sql(sdk::join("DELETE FROM ", table_, " WHERE entry_key IN ")).in_list(removed));
}

void store::scan(const sdk::store_entry& entry) {
    const std::int64_t now = server_time();
    const std::string time = std::to_string(now), limit = std::to_string(entry.limit());
    std::string end(entry.key());  // the first key without the prefix; empty if there is none
    end.erase(end.find_last_not_of('\xff') + 1);
    if (!end.empty()) ++end.back();
    statement query = database_->sql(sdk::join("SELECT ", store_columns, " FROM ", table_, " WHERE entry_key >= "));
    query << value{type::binary, entry.key()} << " AND entry_key > " << value{type::binary, sdk::view(entry.value())};
    if (!end.empty()) query << " AND entry_key < " << value{type::binary, end};
    query << " AND (expires_at IS NULL OR expires_at > " << value{type::integer, time} << ") ORDER BY entry_key LIMIT "
          << value{type::integer, limit};
    for (const auto& [key, row] : read(query)) entry.found(key, sdk::borrowed(row.value), row.version, remaining_ns(row.expires_at, now));
    entry.ok();
}

// An error here loses nothing, and the next apply reports a broken connection.
void store::idle() {
    try {
        if (database_ && swept_.is_due(std::chrono::seconds(1))) remove_expired();
    } catch (const sql_error& error) { host().debug("cannot remove expired entries: ", error.what()); }
}

void store::remove_expired() {
    const std::string now = std::to_string(server_time());
    statement removal = database_->sql(sdk::join("DELETE FROM ", table_, " WHERE "));
    database_->language.append_expiry_condition(removal, table_, {type::integer, now});
    database_->query(removal);
}

}  // namespace mqb::sqlx
