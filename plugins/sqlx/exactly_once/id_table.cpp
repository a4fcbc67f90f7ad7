#include "id_table.hpp"

namespace mqb::sqlx {

namespace {

value cell_of_hash(const sdk::stamp_hash& hash) { return {type::binary, sdk::view_of_hash(hash)}; }

sdk::stamp_hash hash_in_cell(value cell) {
    sdk::stamp_hash hash{};
    std::ranges::copy(sdk::bytes_of(cell.data.substr(0, hash.size())), hash.begin());
    return hash;
}

row_shape id_row_shape(const dialect& language) {
    const std::string target = sdk::join(id_table_name, " (id, digest, expires_ms)");
    if (language.traits.has_copy) return {row_shape::form::copy, sdk::join("COPY ", target, " FROM STDIN")};
    return {row_shape::form::multi, sdk::join("INSERT INTO ", target, " VALUES ")};
}

}  // namespace

table_description id_table::create() {
    const std::string_view hash = database_.language.text.hash_type;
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
    const text_rows time = database_.rows(database_.sql(database_.language.text.epoch_ms_query));
    return broker::number_in<std::int64_t>(time.at(0).at(0)).value();
}

void id_table::load() {
    if (entries_.empty()) return;
    now_ms_ = read_clock();
    const std::string selection = sdk::join("SELECT id, digest, expires_ms FROM ", id_table_name, " WHERE id ");
    std::vector<value> ids;
    ids.reserve(entries_.size());
    for (const auto& [id, known] : entries_) ids.push_back(cell_of_hash(id));
    database_.language.for_each_hash_query(selection, ids, [this](const statement& query) { load_rows(query); });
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
    const std::string expired =
        sdk::join("FROM ", id_table_name, " WHERE expires_ms < ", read_clock(), " ORDER BY expires_ms LIMIT ", limit);
    database_.execute(database_.language.limited_deletion(id_table_name, expired));
}

}  // namespace mqb::sqlx
