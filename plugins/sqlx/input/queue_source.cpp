#include "queue_source.hpp"

#include "sql/query_template.hpp"

#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/source_metadata.hpp>

namespace mqb::sqlx {

queue_source::queue_source(const sdk::context& made, const config& with)
    : host_(made.host()), config_(with), guarantee_(made), keeps_order_(made.requires_order() && can_keep_order(with)),
      may_scan_(made.drains() && !with.delete_after_read && !with.select_query && !with.create), polls_(with),
      read_ahead_bytes_(broker::read_ahead_share(made.byte_budget())) {
    config_.source_metadata = with.source_metadata || sdk::environment_asks_for_source();
}

void queue_source::open() {
    broker::reread_secrets(config_);
    // A queue needs a server that accepts writes, and a scan does not.
    if (config_.read_once || (may_scan_ && (scan_ || table_.empty()))) {
        database_ = connect_to(config_, access::read, cancellation_);
        const table_description table = database_->require_table(config_.table);
        if (scan_ || config_.read_once || table.find("id") == nullptr || table.find("locked_until") == nullptr) {
            table_ = table.sql_name;
            if (!scan_) scan_.emplace(host_, config_, read_ahead_bytes_);
            return scan_->open(*database_, table);
        }
        database_.reset();
    }
    database_ = connect_to(config_, config_.create ? access::create : access::write, cancellation_);
    open_queue(config_.create ? database_->create_queue_table(config_.table) : database_->require_table(config_.table));
}

void queue_source::open_queue(const table_description& table) {
    const bool is_first_connection = std::exchange(table_, table.sql_name).empty();
    const bool keeps_rows = !config_.delete_after_read && !config_.select_query;
    has_leases_ = table.find("locked_until") != nullptr;
    if (table.find("id") == nullptr || (!has_leases_ && keeps_rows))
        throw sdk::bad_config(table_,
                              " is not a queue table: that needs the column id, and locked_until or delete_after_read; "
                              "set cursor_column to follow any other table, or read_once to read it once");
    if (keeps_rows && is_first_connection)
        host_.warning("each row of ", broker::quoted(config_.table), " is delivered again every ", config_.lease.count(),
                      " s; set delete_after_read: true, or cursor_column or read_once to read the table without changing it");
    rows_.open(*database_, table, "locked_until");
    if (config_.select_query) database_->use_server_sql_mode();
    has_unique_ids_ = std::ranges::contains(table.unique_keys, std::vector{table.find("id")->name});
    if (config_.delete_after_read && !has_unique_ids_)
        guarantee_.weakened(sdk::join("the column id of ", table_,
                                      " has no unique index, so a row that reuses an id can be deleted with the delivered one"));
    // Losing a lease or a deletion in a crash of the server only causes a redelivery.
    database_->set_parameter("synchronous_commit", "off");
    // The route has given up the rows of the last connection.
    for (auto& [number, id] : std::exchange(held_, {})) returned_.push_back(std::move(id));
    held_ids_.clear();
    others_ = {};
    flush();
}

void queue_source::try_permissions() {
    if (config_.select_query) database_->check_statement(fetch(1).sql);
    database_->rows(available_rows("*") << " LIMIT 0");
    if (has_leases_) database_->execute(sdk::join("UPDATE ", table_, " SET locked_until = NULL WHERE 1 = 0"));
    if (config_.delete_after_read) database_->execute(sdk::join("DELETE FROM ", table_, " WHERE 1 = 0"));
}

statement queue_source::available_rows(std::string_view selected) const {
    statement query = database_->sql(sdk::join("SELECT ", selected, " FROM ", table_, " t"));
    if (has_leases_) query << " WHERE (locked_until IS NULL OR locked_until < " << database_->language.time_from_now(0) << ")";
    return query;
}

// The rows that a crashed input has leased must come before later ones. The leases of this input precede them, and are skipped.
void queue_source::find_pending_row() {
    const std::string own_leases = std::to_string(held_.size());
    statement query = database_->sql(sdk::join("SELECT id FROM ", table_, " WHERE locked_until >= ", database_->language.time_from_now(0)));
    // Sorting by an expression keeps the planner from scanning the whole table along its primary key.
    query << " ORDER BY COALESCE(id, id) LIMIT 1 OFFSET " << value{type::integer, own_leases};
    database_->query(query, [&](columns, values row) { pending_id_.emplace(row.front()); });
}

// There is no order between competing inputs, so the rows of one that takes or renews leases are not waited for.
void queue_source::watch_other_leases() {
    if (!std::exchange(others_.has_logged_wait, true))
        host_.info("to keep the order, waiting for the rows of ", table_, " that another input has leased", broker::pending_first_advice);
    std::string latest_end = database_->rows(database_->sql("SELECT max(locked_until) FROM " + table_)).at(0).at(0);
    if (others_.latest_end && others_.latest_end != latest_end) ++others_.changes;
    others_.latest_end = std::move(latest_end);
    if (others_.have_live_owner())
        host_.warn(sdk::join("another input reads ", table_, ", so rows are not delivered in order; for order, make the route exclusive",
                             broker::pending_first_advice));
}

// Without leases, or with a query that ignores them, the rows in flight are fetched again and skipped.
statement queue_source::fetch(std::size_t rows) {
    limit_ = std::to_string(has_leases_ && !config_.select_query ? rows : rows + held_.size());
    const value limit{type::integer, limit_};
    if (config_.select_query) {
        const query_template custom("select_query", *config_.select_query, database_->language, config_.table);
        statement query = database_->sql(custom.sql());
        query.parameters.assign(custom.parameter_count(), limit);
        return query;
    }
    const bool locks = has_leases_ && database_->language.traits.has_row_locks;
    // Rows that stay in the table must not keep the new ones waiting.
    const std::string_view order = config_.delete_after_read ? " ORDER BY id" : " ORDER BY locked_until IS NOT NULL, id";
    statement query = available_rows(rows_.all_columns());
    if (pending_id_) query << " AND id < " << pending_id_->view();
    return std::move(query << order << " LIMIT " << limit << (locks ? " FOR UPDATE SKIP LOCKED" : ""));
}

// False: the batch is full.
bool queue_source::add_row(columns names, values row, sdk::batch& to, const sdk::receive_call& call) {
    const auto index_of = [&](std::string_view name) {
        return static_cast<std::size_t>(std::ranges::find_if(names, [&](const column& one) { return lower_case(one.name) == name; }) -
                                        names.begin());
    };
    const std::size_t id = index_of("id"), payload = index_of("payload");
    if (id == names.size() || row[id].is_null()) throw sdk::bad_config("a row of ", table_, " has no id");
    if (held_ids_.contains(row[id].data)) return true;
    const bool has_payload = payload < row.size();
    const value body = has_payload ? row[payload] : value{type::json, rows_.encode(names, row)};
    if (!to.takes(call, body.data.size())) return false;
    sdk::added_message message = body.is_null() ? to.add_null() : to.add(body.data);
    // With the payload in it, an id that a recreated table uses again is not taken for a duplicate.
    message.id(content_id(sdk::join(table_, '\n', row[id].data, '\n', has_payload ? body.data : rows_.identity())).data());
    if (config_.source_metadata) message.text("mqb.src.sqlx_table", config_.table).text("mqb.src.sqlx_cursor", printable(row[id]));
    if (!has_payload && config_.source_types) message.text(types::metadata_key, rows_.notation());
    claimed_.emplace_back(row[id]);
    return to.payload_bytes() < max_page_bytes;
}

milliseconds queue_source::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    if (scan_) return scan_->take(to, receipts, call);
    if (polls_.remaining() > milliseconds{}) return next_turn();
    rows_.refresh();
    claimed_.clear();
    const auto claim = [&] {
        pending_id_.reset();
        if (keeps_order_ && has_leases_ && !others_.have_live_owner()) find_pending_row();
        if (pending_id_ && held_.empty() && acknowledged_.empty() && returned_.empty()) watch_other_leases();
        database_->stream(fetch(std::min<std::size_t>(page_.rows(), call.max_messages())),
                          [&](columns names, values row) { return add_row(names, row, to, call); });
        set_lease(database_->language.time_from_now(config_.lease.count()), claimed_);
    };
    has_leases_ ? database_->transaction(claim) : claim();
    if (!claimed_.empty()) others_.latest_end.reset();
    for (owned_value& id : claimed_) {
        held_ids_.insert(id.data);
        held_.emplace(next_number_, std::move(id));
        receipts.push_back({next_number_++});
    }
    page_.adapt(to.size(), to.payload_bytes());
    to.size() > 0 ? polls_.found_rows() : polls_.found_nothing();
    return next_turn();
}

// The leases of unsettled rows are renewed between polls too.
milliseconds queue_source::next_turn() const noexcept {
    constexpr milliseconds renewal_check{100};
    return held_.empty() ? polls_.remaining() : std::min(polls_.remaining(), renewal_check);
}

// Rows that a crashed input has leased become available again, so a drain waits for them.
bool queue_source::is_drained() {
    if (scan_) return scan_->is_drained();
    if (config_.select_query) return true;
    const bool counts_leased = config_.delete_after_read;
    statement rows = counts_leased ? database_->sql("SELECT 1 FROM " + table_) : available_rows("1");
    const std::string offset = std::to_string(counts_leased ? held_.size() : 0);
    return database_->rows(rows << " LIMIT 1 OFFSET " << value{type::integer, offset}).empty();
}

void queue_source::run_for_ids(std::string_view start, const std::vector<owned_value>& ids, std::string_view end, const row_visitor& each) {
    constexpr std::size_t max_ids = 1024;
    std::vector<value> some;
    for (const owned_value& id : ids) {
        some.push_back(id.view());
        if (some.size() < max_ids && &id != &ids.back()) continue;
        database_->query((database_->sql(start) << " WHERE id IN ").in_list(some) << end, each);
        some.clear();
    }
}

void queue_source::set_lease(std::string_view until, const std::vector<owned_value>& ids) {
    if (has_leases_) run_for_ids(sdk::join("UPDATE ", table_, " SET locked_until = ", until), ids);
}

void queue_source::serve() {
    if (!renewed_.is_due(milliseconds(config_.lease) / 3)) return;
    std::vector<owned_value> ids;
    ids.reserve(held_.size());
    for (const auto& [number, id] : held_) ids.push_back(id);
    set_lease(database_->language.time_from_now(config_.lease.count()), ids);
}

void queue_source::release(const receipt& of, std::vector<owned_value>& to) {
    auto held = held_.extract(of.number);
    if (!held) return;
    held_ids_.erase(held.mapped().data);
    to.push_back(std::move(held.mapped()));
}

bool queue_source::record(const receipt& of) {
    if (scan_) return scan_->record(of);
    release(of, acknowledged_);
    return true;
}

void queue_source::give_back(const receipt& of) {
    if (scan_) return scan_->give_back(of);
    release(of, returned_);
}

// A delete by such an id would remove rows that were not delivered.
void queue_source::require_distinct_ids() {
    std::optional<std::string> shared;
    run_for_ids("SELECT id FROM " + table_, acknowledged_, " GROUP BY id HAVING count(*) > 1",
                [&](columns, values row) { shared = printable(row.front()); });
    if (shared)
        throw sdk::bad_config("several rows of ", table_, " have the id ", broker::quoted(*shared),
                              ", so none of them is deleted; give each row its own id, and add a unique index");
}

void queue_source::flush() {
    if (config_.delete_after_read && !has_unique_ids_) require_distinct_ids();
    try {
        if (config_.delete_after_read) run_for_ids("DELETE FROM " + table_, acknowledged_);
    } catch (const sql_error& error) {
        if (error.answer != sdk::status::rejected) throw;
        throw sdk::bad_config("cannot delete delivered rows from ", table_, ": ", error.what());
    }
    acknowledged_.clear();
    set_lease("NULL", returned_);
    returned_.clear();
}

std::optional<std::string> queue_source::lag() {
    if (config_.select_query || scan_) return {};
    statement rows = available_rows("1");
    if (!has_leases_) rows.sql = sdk::join("SELECT 1 FROM (", rows.sql, " LIMIT 1000000 OFFSET ", held_.size(), ") waiting");
    return count_as_lag(*database_, std::move(rows));
}

}  // namespace mqb::sqlx
