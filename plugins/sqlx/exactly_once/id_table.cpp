#include "id_table.hpp"

namespace mqb::sqlx {

namespace {

value cell_of_hash(const sdk::stamp_hash& hash) { return {type::binary, sdk::view_of_hash(hash)}; }

sdk::stamp_hash hash_in_cell(value cell) {
    sdk::stamp_hash hash{};
    std::ranges::copy(sdk::bytes_of(cell.data.substr(0, hash.size())), hash.begin());
    return hash;
}

std::string_view hash_column_type(dialect language) {
    if (language == dialect::postgres) return "BYTEA";
    return language == dialect::mariadb ? "BINARY(16)" : "BLOB";
}

std::string_view epoch_ms_query(dialect language) {
    if (language == dialect::postgres) return "SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint";
    if (language == dialect::mariadb) return "SELECT TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000";
    return "SELECT CAST((julianday('now') - 2440587.5) * 86400000 AS INTEGER)";
}

row_shape id_row_shape(dialect language) {
    const std::string target = sdk::join(id_table_name, " (id, digest, expires_ms)");
    if (language == dialect::postgres) return {row_shape::form::copy, sdk::join("COPY ", target, " FROM STDIN")};
    return {row_shape::form::multi, sdk::join("INSERT INTO ", target, " VALUES ")};
}

std::string id_purge_sql(dialect language, std::int64_t now_ms, std::size_t limit) {
    const std::string expired = sdk::join("FROM ", id_table_name, " WHERE expires_ms < ", now_ms, " ORDER BY expires_ms LIMIT ", limit);
    if (language == dialect::mariadb) return "DELETE " + expired;
    if (language == dialect::sqlite) return sdk::join("DELETE FROM ", id_table_name, " WHERE rowid IN (SELECT rowid ", expired, ')');
    return sdk::join("DELETE FROM ", id_table_name, " WHERE ctid = ANY(ARRAY(SELECT ctid ", expired, " FOR UPDATE SKIP LOCKED))");
}

}  // namespace

table_description id_table::create() {
    const std::string_view hash = hash_column_type(database_.language);
    const std::string definition = sdk::join("id ", hash, " PRIMARY KEY, digest ", hash, " NOT NULL, expires_ms BIGINT NOT NULL");
    return database_.create_table(id_table_name, definition, "expires_ms");
}

void id_table::want(const sdk::stamp& stamp) {
    sdk::for_each_claim(stamp, [this](const sdk::id_claim& claim) { entry_of(claim); });
}

id_table::entry& id_table::entry_of(const sdk::id_claim& claim) {
    key_text_.assign(sdk::view_of_hash(claim.key)).append(scope_);
    return entries_[sdk::stamp_hash_of(key_text_)];
}

std::int64_t id_table::read_clock() {
    const text_rows time = database_.rows(database_.sql(epoch_ms_query(database_.language)));
    return broker::number_in<std::int64_t>(time.at(0).at(0)).value();
}

void id_table::load() {
    if (entries_.empty()) return;
    now_ms_ = read_clock();
    const std::string selection = sdk::join("SELECT id, digest, expires_ms FROM ", id_table_name, " WHERE id ");
    if (database_.language != dialect::postgres) {
        std::vector<value> ids;
        ids.reserve(entries_.size());
        for (const auto& [id, known] : entries_) ids.push_back(cell_of_hash(id));
        return for_each_key_list(ids, [&](values keys) { load_rows(database_.sql(selection + "IN ").in_list(keys)); });
    }
    std::string ids;
    for (const auto& [id, known] : entries_) ids += sdk::view_of_hash(id);
    statement query = database_.sql(selection);
    query << "= ANY(ARRAY(SELECT substr(" << value{type::binary, ids}
          << "::bytea, n, 16) FROM generate_series(1, length($1::bytea), 16) n))";
    query.has_message_values = true;  // plans it each time: a plan for the empty table would scan the full one
    load_rows(query);
}

void id_table::load_rows(const statement& query) {
    database_.query(query, [this](columns, values row) {
        entry& known = entries_.at(hash_in_cell(row[0]));
        known.has_expired_row = broker::number_in<std::int64_t>(row[2].data).value_or(now_ms_) < now_ms_;
        if (!known.has_expired_row) known.digest = hash_in_cell(row[1]);
    });
}

sdk::claim_state id_table::state_of(const sdk::id_claim& claim) {
    const entry& known = entry_of(claim);
    if (!known.digest) return sdk::claim_state::absent;
    return known.digest == claim.digest ? sdk::claim_state::same_digest : sdk::claim_state::other_digest;
}

void id_table::add(const sdk::stamp& stamp) {
    sdk::for_each_claim(stamp, [&](const sdk::id_claim& claim) {
        entry& known = entry_of(claim);
        if (known.digest) return;
        known.digest = claim.digest;
        known.new_expiry_ms = now_ms_ + sdk::claim_retention(stamp).count();
    });
}

void id_table::save() {
    if (entries_.empty()) return;
    const auto shape = std::make_shared<const row_shape>(id_row_shape(database_.language));
    bulk rows(database_.language);
    std::vector<value> reused;
    for (const auto& [id, known] : entries_) {
        if (known.new_expiry_ms == 0) continue;
        if (known.has_expired_row) reused.push_back(cell_of_hash(id));
        const std::string expiry = std::to_string(known.new_expiry_ms);
        rows.add(0, shape, std::array{cell_of_hash(id), cell_of_hash(known.digest.value()), value{type::integer, expiry}});
    }
    const std::string removal = sdk::join("DELETE FROM ", id_table_name, " WHERE id IN ");
    for_each_key_list(reused, [&](values keys) { database_.query(database_.sql(removal).in_list(keys)); });
    write_state_rows(database_, rows);
    added_since_purge_ += rows.rows().size();
}

void id_table::purge_if_due() {
    constexpr std::size_t step = 5000;
    const auto now = broker::clock::now();
    if (entries_.empty() || (now < next_purge_ && added_since_purge_ < step)) return;
    next_purge_ = now + std::chrono::seconds(1);
    const std::size_t limit = step + std::exchange(added_since_purge_, 0);
    database_.execute(id_purge_sql(database_.language, read_clock(), limit));
}

}  // namespace mqb::sqlx
