#include "log_table.hpp"

namespace mqb::sqlx {

log_table::log_table(sdk::host_ref host, connection& database, std::string scope, sdk::new_reader_policy policy)
    : host_(host), database_(database), scope_(std::move(scope)), rows_(host, database, scope_, policy) {}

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

log_table::log_state& log_table::want(const sdk::stamp& stamp) {
    if (last_wanted_ == nullptr || last_wanted_->log != stamp.log || last_wanted_->incarnation != stamp.incarnation) {
        log_rows::name row = rows_.find(stamp);
        last_wanted_ = &logs_[row.id];
        if (!last_wanted_->log_id.empty()) return *last_wanted_;
        last_wanted_->id = std::move(row.id);
        last_wanted_->label = std::move(row.label);
        last_wanted_->log = stamp.log;
        last_wanted_->incarnation = stamp.incarnation;
        last_wanted_->log_id = hash_of_pair(scope_, stamp.log);
    }
    return *last_wanted_;
}

void log_table::lock() {
    lock_existing();
    for (const auto& [id, state] : logs_) {
        if (state.stored) continue;
        warn_if_recreated(id, state);
        rows_.insert({id, state.label}, state.log, state.incarnation);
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

void log_table::confirm() {
    for (auto& [id, state] : logs_)
        if (state.progress) state.progress->confirm();
}

std::vector<std::optional<sdk::mark_loss>> log_table::check(std::span<const sdk::commit_mark> marks) {
    std::vector<std::optional<sdk::mark_loss>> losses;
    std::vector<value> ids;
    std::map<std::string_view, std::size_t> indexes;
    for (const sdk::commit_mark& mark : marks) {
        indexes[sdk::set_name_of(mark)] = losses.size();
        ids.push_back({type::text, sdk::set_name_of(mark)});
        losses.push_back(sdk::loss_of(mark, nullptr));
    }
    for_each_key_list(ids, [&](values keys) {
        statement query = database_.sql(sdk::join("SELECT id, positions FROM ", log_table_name, " WHERE id IN "));
        query.in_list(keys);
        for (const auto& row : database_.rows(query)) {
            const std::size_t index = indexes.at(row.at(0));
            const sdk::committed_set committed = decode_positions(row.at(0), row.at(1));
            losses[index] = sdk::loss_of(marks[index], &committed);
        }
    });
    return losses;
}

bool log_table::has_row_before(std::uint64_t time_ms) {
    const std::string scope = ascii_label(scope_);
    const std::string time = std::to_string(time_ms);
    statement query = database_.sql(sdk::join("SELECT 1 FROM ", log_table_name, " WHERE scope = "));
    query << value{type::text, scope} << " AND written_ms < " << value{type::integer, time} << " LIMIT 1";
    return !database_.rows(query).empty();
}

}  // namespace mqb::sqlx
