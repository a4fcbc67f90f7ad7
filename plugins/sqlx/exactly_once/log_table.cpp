#include "log_table.hpp"

namespace mqb::sqlx {

namespace {

std::string hash_of_pair(std::string_view first, std::string_view second) {
    return broker::hex_of(sdk::stamp_hash_of(sdk::join(first.size(), ':', first, second)).data());
}

// For operators. Any database encoding can store it.
std::string ascii_label(std::string_view name) {
    constexpr std::size_t max_size = 1024;
    const auto is_unprintable = [](char byte) { return byte < ' ' || byte > '~'; };
    std::string label(name.substr(0, max_size));
    std::ranges::replace_if(label, is_unprintable, '?');
    return label;
}

sdk::committed_set decode_positions(std::string_view id, std::string_view bytes) {
    std::optional<sdk::committed_set> decoded = sdk::committed_set::decode(bytes);
    if (!decoded)
        throw sdk::bad_config("the row ", id, " of ", log_table_name, " is damaged or was written by a later version; restore it, ",
                              "or delete it and accept that redelivered messages are written again");
    return std::move(decoded.value());
}

}  // namespace

log_table::log_table(sdk::host_ref host, connection& database, std::string scope)
    : host_(host), database_(database), scope_(std::move(scope)) {}

table_description log_table::create() {
    const std::string_view binary = database_.language.text.binary_type;
    const std::string definition = sdk::join("id VARCHAR(32) PRIMARY KEY, log_id VARCHAR(32), scope TEXT, log TEXT, incarnation TEXT, ",
                                             "positions ", binary, ", refused ", binary, ", written_ms BIGINT");
    return database_.create_table(log_table_name, definition, "log_id");
}

void log_table::clear() noexcept {
    logs_.clear();
    last_wanted_ = nullptr;
}

log_table::positions& log_table::want(const sdk::stamp& stamp) {
    if (last_wanted_ == nullptr || last_wanted_->log != stamp.log || last_wanted_->incarnation != stamp.incarnation) {
        std::string log_id = hash_of_pair(scope_, stamp.log);
        last_wanted_ = &logs_[hash_of_pair(log_id, stamp.incarnation)];
        last_wanted_->log = stamp.log;
        last_wanted_->incarnation = stamp.incarnation;
        last_wanted_->log_id = std::move(log_id);
    }
    return last_wanted_->current;
}

void log_table::lock() {
    lock_existing();
    for (const auto& [id, state] : logs_) {
        if (state.stored) continue;
        warn_if_recreated(id, state);
        insert(id, state);
    }
    lock_existing();
    revert();
}

void log_table::revert() {
    for (auto& [id, state] : logs_) {
        if (!state.stored) throw sdk::disconnected("a row of ", log_table_name, " was deleted or is hidden by a policy");
        state.current = state.stored.value();
    }
}

void log_table::lock_existing() {
    std::vector<value> ids;
    for (const auto& [id, state] : logs_)
        if (!state.stored) ids.push_back({type::text, id});
    for_each_key_list(ids, [this](values keys) {
        statement query = database_.sql(sdk::join("SELECT id, positions, refused FROM ", log_table_name, " WHERE id IN "));
        query.in_list(keys) << (database_.language.traits.has_row_locks ? " ORDER BY id FOR UPDATE" : "");
        for (const auto& row : database_.rows(query)) {
            positions stored{decode_positions(row.at(0), row.at(1)), {}};
            if (!row.at(2).empty()) stored.refused = decode_positions(row.at(0), row.at(2));
            logs_.at(row.at(0)).stored = std::move(stored);
        }
    });
}

// Another host may insert the same row first.
void log_table::insert(const std::string& id, const log_state& state) {
    const std::array<std::string, 1> key{"id"};
    const std::array texts{id, state.log_id, ascii_label(scope_), ascii_label(state.log), ascii_label(state.incarnation)};
    const std::string empty_set = sdk::committed_set().encode();
    statement insertion = database_.sql("INSERT INTO ");
    insertion << log_table_name << " (id, log_id, scope, log, incarnation, positions) VALUES (";
    for (const std::string& text : texts) insertion << value{type::text, text} << ", ";
    insertion << value{type::binary, empty_set} << ")" << database_.language.upsert_clause(key, {});
    database_.query(insertion);
}

void log_table::warn_if_recreated(const std::string& id, const log_state& state) {
    statement earlier = database_.sql("SELECT 1 FROM ");
    earlier << log_table_name << " WHERE log_id = " << value{type::text, state.log_id} << " AND id <> " << value{type::text, id}
            << " LIMIT 1";
    if (id == last_warned_id_ || database_.rows(earlier).empty()) return;
    last_warned_id_ = id;
    host_.warning("the source '", ascii_label(state.log), "' was recreated or replaced, so all its messages count as new");
}

void log_table::save() {
    const std::array<std::string, 1> key{"id"};
    const std::array<std::string, 3> changed{"positions", "refused", "written_ms"};
    const std::string now_ms = std::to_string(std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1));
    const auto upsert = std::make_shared<const row_shape>(
        row_shape{row_shape::form::multi, sdk::join("INSERT INTO ", log_table_name, " (id, positions, refused, written_ms) VALUES "),
                  database_.language.upsert_clause(key, changed)});
    bulk rows(database_.language);
    for (auto& [id, state] : logs_) {
        if (state.current == state.stored) continue;
        state.current.refused.raise_floor(state.current.committed.floor());
        const std::string committed = state.current.committed.encode();
        const std::string refused = state.current.refused.encode();
        rows.add(
            0, upsert,
            std::array{value{type::text, id}, value{type::binary, committed}, value{type::binary, refused}, value{type::integer, now_ms}});
    }
    write_state_rows(database_, rows);
}

}  // namespace mqb::sqlx
