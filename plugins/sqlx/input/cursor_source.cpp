#include "cursor_source.hpp"

#include <mqb/sdk/broker/headers.hpp>
#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/source_metadata.hpp>

namespace mqb::sqlx {

namespace {

constexpr std::size_t max_ties = 100'000;
constexpr std::chrono::minutes null_count_interval{1};  // the count may scan the table

// Without statistics, as after a bulk load, PostgreSQL expects fewer rows than a large page has, and sorts all unread rows for each page.
// The penalty on a sort that it cannot avoid would start the JIT compiler.
void prefer_index_order(connection& database) {
    try {
        database.set_parameter("jit", "off");
        database.set_parameter("enable_sort", "off");
    } catch (const sql_error& error) {
        if (error.answer != sdk::status::bad_config) throw;  // a compatible server may lack these settings
    }
}

std::unique_ptr<connection> connect_to_source(const config& settings, support::interrupter& cancellation) {
    if (!is_checkpoint_in_source(settings)) return connect_to(settings, access::read, cancellation);
    try {
        return connect_to(settings, access::write, cancellation);
    } catch (const sdk::failure& error) {
        // libpq has no code for a standby. The error stays retryable, because a failover also looks like this.
        if (!std::string_view(error.what()).contains("read-only")) throw;
        throw sdk::failure(error.answer,
                           sdk::join(error.what(), "; to read from a standby, set checkpoint_store to save the cursor elsewhere"));
    }
}

bool has_cursor_value(std::span<const owned_value> position) { return !position.empty() && position.front().kind != type::null; }

void log_cursor_start(sdk::host_ref host, const config& settings, const std::string& position) {
    if (!settings.group)
        host.info("starts at the first row, because it saves no position");
    else if (position.empty())
        host.info("starts at the first row, because no position is saved as ", broker::quoted(settings.group.value()));
    else if (!has_cursor_value(decode_position(position)))
        host.info("continues from the saved position ", broker::quoted(settings.group.value()), ", before the first cursor value");
    else
        host.info("continues from the saved position ", broker::quoted(settings.group.value()), ", after the cursor ",
                  broker::quoted(printable(decode_position(position).front().view())));
}

}  // namespace

cursor_source::cursor_source(const sdk::context& made, const config& with)
    : host_(made.host()), config_(with), guarantee_(made), context_(made), backlog_(broker::read_ahead_share(made.byte_budget())),
      polls_(with), duplicates_(made), page_(broker::read_ahead_share(made.byte_budget())) {
    config_.source_metadata = with.source_metadata || sdk::environment_asks_for_source();
    saves_on_state_server_ = with.checkpoint_store && with.checkpoint_store->find("on_state_server") != nullptr;
}

void cursor_source::open() {
    broker::reread_secrets(config_);
    database_ = connect_to_source(config_, cancellation_);
    const table_description table = database_->require_table(config_.table);
    const column* const cursor = table.find(config_.cursor_column.value_or(""));
    if (cursor == nullptr)
        throw sdk::bad_config("cursor_column: the table ", table.sql_name, " has no column ",
                              broker::quoted(config_.cursor_column.value_or("")));
    table_ = table.sql_name;
    is_distant_ = is_distant(*database_);
    page_.set_distant(is_distant_);
    rows_.open(*database_, table);
    choose_order(table, *cursor);
    choose_null_order(table, *cursor);
    if (is_distant_ && order_.is_unique) prefer_index_order(*database_);
    barrier_.emplace(host_, config_, *database_, table, *cursor);
    report_risks();
    if (config_.group) checkpoint_ = open_checkpoint(context_, config_, *database_, checkpoint_cancellation_);
    // After a failover, the server may lack the last rows and assign their numbers again. Its own copy of the cursor fits its rows.
    if (checkpoint_ && (!has_loaded_ || is_checkpoint_in_source(config_))) {
        saved_ = checkpoint_->load().value_or("");
        const saved_cursor loaded = saved_cursor::parse(saved_);
        settled_ = loaded.position;
        null_rows_ = loaded.null_rows;
    }
    if (const std::string problem = cursor_mismatch(*database_, table, *cursor, settled_); !problem.empty())
        throw sdk::unusable_checkpoint(context_.route, problem);
    rewind();
    if (!has_loaded_) log_cursor_start(host_, config_, settled_);
    has_loaded_ = true;
    is_watched_ = cursor->kind == type::integer && order_.is_unique && order_.names.size() == 1;
    if (is_watched_) {
        watch_.open(*database_, table_, cursor_name());
        if (const auto change = find_renumbering()) follow(*change);
        watch_.save();
    }
    report_cursor_ahead();
}

std::optional<table_watch::renumbering> cursor_source::find_renumbering() { return watch_.check(read_.empty() ? "" : read_.front().data); }

void cursor_source::follow(const table_watch::renumbering& change) {
    const std::string& number = change.resume_after;
    const std::string movement =
        sdk::join("the cursor was at ", read_.front().data, " and continues ", number.empty() ? "at the start" : "after " + number);
    if (change.is_gap)
        broker::report_gap(host_,
                           sdk::join("the table ", table_, " appears to have been emptied, recreated or restored, so rows may be missing; ",
                                     movement, ". `mqbridge checkpoint reset` makes the route read all rows again"));
    else
        host_.warn(sdk::join("the table ", table_, " has new rows with the numbers of deleted ones; ", movement));
    settled_ = number.empty() ? "" : encode_position(std::array{value{type::integer, number}});
    rewind();
    flush();
    watch_.forget();
}

// Reconnecting disowns the rows in flight, whose positions belong to the old table.
void cursor_source::require_same_table() {
    if (is_watched_ && find_renumbering()) throw sdk::disconnected("the table ", table_, " has changed");
}

sdk::checkpoint_reports cursor_source::handle_checkpoint(const sdk::checkpoint_request& request) const {
    sdk::checkpoint_reports reports = handle_cursor_checkpoint(context_, config_, request);
    if (request.action != sdk::checkpoint_action::show) watch_.remove_saved();
    return reports;
}

void cursor_source::close() noexcept {
    try {
        watch_.save();
    } catch (const std::exception& error) { host_.warning(error.what()); }
    barrier_.reset();
    checkpoint_.reset();
    database_.reset();
}

// Writing a saved position again could undo the progress of a running route.
void cursor_source::try_permissions() {
    if (checkpoint_ && !checkpoint_->load()) checkpoint_->save(saved_);
    if (is_checkpoint_in_source(config_)) try_cursor_update(config_, *database_);
}

void cursor_source::choose_order(const table_description& table, const column& cursor) {
    order_.names = {database_->language.quote(cursor.name)};
    order_.is_unique = std::ranges::find(table.unique_keys, std::vector{cursor.name}) != table.unique_keys.end();
    if (order_.is_unique) return;
    for (const std::string& name : table.primary_key)
        if (name != cursor.name) order_.names.push_back(database_->language.quote(name));
    if (order_.names.size() == 1)
        if (const std::string_view hidden = database_->language.hidden_row_key(*database_, table); !hidden.empty())
            order_.names.emplace_back(hidden);
    order_.is_unique = order_.names.size() > 1;
}

// A unique index allows any number of NULLs.
void cursor_source::choose_null_order(const table_description& table, const column& cursor) {
    null_order_.reset();
    if (!cursor.is_nullable) return;
    std::vector<std::string> names = identifying_key(*database_, table);
    if (names.empty())
        if (const std::string_view hidden = database_->language.hidden_row_key(*database_, table); !hidden.empty())
            names.emplace_back(hidden);
    const bool is_unique = !names.empty();
    names.insert(names.begin(), cursor_name());
    null_order_ = row_order{std::move(names), is_unique};
}

void cursor_source::report_risks() {
    for (const std::string& risk : barrier_.value().risks()) {
        if (config_.refuse_skips) throw sdk::bad_config(risk, ". To accept the loss, write require: [at_most_once] in the route");
        guarantee_.weakened(risk);
    }
}

std::int64_t cursor_source::count_null_rows() {
    next_null_count_ = broker::clock::now() + null_count_interval;
    const text_rows counted =
        database_->rows(database_->sql(sdk::join("SELECT count(*) FROM ", table_, " WHERE ", cursor_name(), " IS NULL")));
    return broker::number_in<std::int64_t>(counted.at(0).at(0)).value_or(0);
}

// Only their number shows them, so a row that has lost its NULL since the last count hides a new one.
void cursor_source::report_new_null_rows() {
    const std::int64_t known = null_rows_;
    null_rows_ = count_null_rows();
    if (null_rows_ > known)
        broker::report_gap(host_,
                           sdk::join(null_rows_ - known, " rows of ", table_, " are not read, because ", cursor_name(),
                                     " is NULL in them and the cursor is past such rows; give them a value, and the column a default"),
                           null_rows_ - known);
    if (null_rows_ != known) save();
}

// A table that was emptied and numbered anew looks like this, and so does one whose newest rows were deleted.
void cursor_source::report_cursor_ahead() {
    if (read_.empty() || watch_.saw_plain_deletion()) return;
    const std::string rows = "SELECT 1 FROM " + table_;
    const owned_value bound = rows_.comparable(cursor_name(), read_.front());
    const bool was_ahead = is_ahead_;
    is_ahead_ = database_->rows(database_->sql(rows) << " WHERE " << cursor_name() << " >= " << bound.view() << " LIMIT 1").empty() &&
                !database_->rows(database_->sql(rows) << " LIMIT 1").empty();
    if (is_ahead_ && !was_ahead)
        host_.warn(
            sdk::join("the saved cursor ", broker::quoted(printable(read_.front().view())), " is beyond all rows of ", table_,
                      "; if the table was recreated, its rows are not read until `mqbridge checkpoint reset`, which delivers all of them"));
}

void cursor_source::rewind() {
    backlog_.reset();
    unsettled_rows_ = 0;
    horizon_.reset();
    is_caught_up_ = false;
    read_ = decode_position(settled_);
    read_null_.reset();
    if (has_cursor_value(read_)) return;
    std::vector<owned_value> position = std::exchange(read_, {});
    if (!null_order_) return;
    // A position that was saved under another primary key starts again. Without a key, only the last row saves one.
    if (position.size() != null_order_->names.size()) position.clear();
    if (null_order_->is_unique || position.empty()) read_null_ = std::move(position);
}

// A position that was saved under another primary key still has a valid first value.
statement cursor_source::unread_rows(std::string_view selected) {
    statement query = database_->sql(sdk::join("SELECT ", selected, " FROM ", table_, " t WHERE "));
    if (read_.empty())
        query << "t." << cursor_name() << " IS NOT NULL";
    else if (read_.size() == 1 || read_.size() == order_.names.size())
        rows_.append_after(query, std::span(order_.names).first(read_.size()), read_);
    else
        query << "t." << cursor_name() << " >= " << lower_bound_.emplace(rows_.comparable(cursor_name(), read_.front())).view();
    return query;
}

// Ends with LIMIT.
statement cursor_source::rows_up_to(std::string_view selected, const owned_value& last) {
    statement query = unread_rows(selected);
    query << " AND t." << cursor_name() << " <= " << last.view() << " ORDER BY t." << joined(order_.names, ", t.") << " LIMIT ";
    return query;
}

// Of the cursor column, in its comparable form.
std::optional<owned_value> cursor_source::first_value(const statement& query) {
    std::optional<owned_value> found;
    database_->query(query, [&](columns, values row) { found.emplace(row.front()); });
    if (found) found = rows_.comparable(cursor_name(), *found);
    return found;
}

milliseconds cursor_source::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    const milliseconds pause = backlog_.size() == 0 ? fill(call.drains()) : milliseconds{};
    if (!duplicates_.allows_batch(unsettled_rows_ + unsaved_rows_)) save();
    backlog_.move_to(to, receipts, call);
    unsettled_rows_ += to.size();
    return pause;
}

milliseconds cursor_source::fill(bool drains) {
    constexpr milliseconds barrier_poll{20};
    is_caught_up_ = false;
    if (read_null_) read_null_page();
    if (backlog_.size() != 0) return {};
    if (null_order_ && broker::clock::now() >= next_null_count_) report_new_null_rows();
    const bool is_polling = horizon_ || polls_.remaining() == milliseconds{};
    if (is_watched_ && is_polling && checked_.is_due(std::chrono::seconds(1))) {
        require_same_table();
        watch_.save();
        report_cursor_ahead();
    }
    if (!horizon_) {
        if (!drains && polls_.remaining() > milliseconds{}) return polls_.remaining();
        horizon_ = first_value(unread_rows("t." + cursor_name()) << " ORDER BY t." << cursor_name() << " DESC LIMIT 1");
        is_caught_up_ = !horizon_;
        horizon_ ? polls_.found_rows() : polls_.found_nothing();
        if (!horizon_) return polls_.remaining();
        require_same_table();
        barrier_.value().begin();
    }
    if (!barrier_.value().is_passed()) return barrier_poll;
    if (!read_page(*horizon_)) horizon_.reset();
    return {};
}

// Rows without a key are one tie, and so one page.
void cursor_source::read_null_page() {
    const row_order& order = null_order_.value();
    const std::span<const std::string> key = std::span(order.names).subspan(1);
    begin_page();
    statement query = database_->sql(sdk::join("SELECT ", rows_.all_columns(), ", t.", joined(order.names, ", t."), " FROM ", table_,
                                               " t WHERE t.", cursor_name(), " IS NULL"));
    const std::vector<owned_value>& position = read_null_.value();
    if (!position.empty()) rows_.append_after(query << " AND ", key, std::span(position).subspan(1));
    if (order.is_unique) query << " ORDER BY t." << joined(key, ", t.");
    const std::size_t limit = order.is_unique ? page_.rows() : max_ties + 1;
    query << " LIMIT " << std::to_string(limit);
    const bool is_whole_page = database_->stream(std::move(query), [&](columns names, values row) {
        add_row(names, row, order);
        return !order.is_unique || backlog_.has_room(max_page_bytes);
    });
    require_room_for_ties(order, limit);
    if (is_whole_page && backlog_.size() < limit) {
        null_rows_ = count_null_rows();
        read_null_.reset();
    } else {
        read_null_ = decode_position(backlog_.last_position());
    }
    page_.adapt(backlog_.size(), backlog_.bytes());
}

void cursor_source::begin_page() {
    rows_.refresh();
    copies_.clear();
    contents_.clear();
    known_copies_.clear();
}

void cursor_source::require_room_for_ties(const row_order& order, std::size_t limit) const {
    if (order.is_unique || backlog_.size() < limit) return;
    throw sdk::bad_config("more than ", max_ties, " rows of ", table_, " have the same ", cursor_name(),
                          "; add a primary key to the table");
}

// Returns whether more rows may follow below the horizon. Without a unique order, a page cannot end between rows with the same value.
bool cursor_source::read_page(const owned_value& horizon) {
    const std::string order = "t." + joined(order_.names, ", t.");
    begin_page();
    const std::string selected = sdk::join(rows_.all_columns(), ", ", order);
    const std::optional<owned_value> page_end =
        order_.is_unique ? std::nullopt : first_value(rows_up_to(order, horizon) << sdk::join("1 OFFSET ", page_.rows() - 1));
    const std::size_t limit = page_.rows() + (order_.is_unique ? 0 : max_ties);
    const statement page = rows_up_to(selected, page_end ? *page_end : horizon) << std::to_string(limit);
    const bool is_whole_page = barrier_.value().read(page, [&](columns names, values row) {
        add_row(names, row, order_);
        return backlog_.has_room(max_page_bytes);
    });
    if (!is_whole_page && !order_.is_unique) finish_tie(selected, limit);
    const std::size_t rows = backlog_.size();
    require_room_for_ties(order_, limit);
    if (rows > 0) read_ = decode_position(backlog_.last_position());
    page_.adapt(rows, backlog_.bytes());
    return page_end || rows == limit || !is_whole_page;
}

// Adds the rows that tie with the last one of a page that was cut short. Only the database knows which values are equal.
void cursor_source::finish_tie(std::string_view selected, std::size_t limit) {
    const owned_value last = rows_.comparable(cursor_name(), decode_position(backlog_.last_position()).front());
    known_copies_ = contents_;
    barrier_.value().read(rows_up_to(selected, last) << std::to_string(limit), [&](columns names, values row) {
        add_row(names, row, order_);
        return true;
    });
}

// Only the last row of a tie may save the position. The database may also consider different texts equal.
void cursor_source::add_row(columns names, values row, const row_order& order) {
    const values ordering = row.last(order.names.size());
    std::string position = encode_position(ordering);
    const std::string_view payload = rows_.encode(names, row.first(row.size() - order.names.size()));
    const values printed = database_->library_row();
    identity_.assign(table_)
        .append(printed.empty() ? position : encode_position(printed.last(order.names.size())))
        .append(rows_.identity());
    if (!order.is_unique) {
        const sdk::message_id content = content_id(sdk::join(position, payload));
        if (const auto known = known_copies_.find(content); known != known_copies_.end() && known->second > 0) {
            --known->second;
            return;
        }
        ++contents_[content];
        identity_ += std::to_string(copies_[content_id(identity_)]++);  // identical rows get different ids
    }
    const bool may_tie = !order.is_unique && backlog_.size() > 0, ties = may_tie && backlog_.last_position() == position;
    if (ties || (may_tie && (ordering.front().kind == type::text || ordering.front().kind == type::number)))
        backlog_.last_position().clear();
    metadata_.clear();
    if (config_.connect_record) metadata_.null(broker::keys::key);
    if (config_.source_metadata)
        metadata_.text("mqb.src.sqlx_table", config_.table).text("mqb.src.sqlx_cursor", printable(ordering.front()));
    if (!rows_.notation().empty()) metadata_.text(types::metadata_key, rows_.notation());
    backlog_.push(payload, metadata_.view(), content_id(identity_), std::move(position));
}

bool cursor_source::record(const receipt& of) {
    if (!backlog_.is_current(of)) return false;
    if (!of.position.empty()) settled_ = of.position;
    --unsettled_rows_;
    ++unsaved_rows_;
    return true;
}

void cursor_source::give_back(const receipt& of) {
    if (!backlog_.is_current(of)) return;
    backlog_.end_lane();
    rewind();
}

// A save on the state server or far away is slow, so it can wait for the rows in flight. The last of them always causes one,
// because only a settlement can report a failed save to a route that stops.
void cursor_source::flush() {
    const bool is_slow = saves_on_state_server_ || (is_distant_ && is_checkpoint_in_source(config_));
    const bool can_wait = is_slow && unsettled_rows_ != 0;
    if (!can_wait || save_pace_.is_due(std::chrono::seconds(1))) save();
}

void cursor_source::save() {
    unsaved_rows_ = 0;
    save_pace_.restart();
    if (!checkpoint_) return;
    std::string text = saved_cursor{settled_, null_rows_}.text();
    if (text == saved_) return;
    checkpoint_->save(text);
    saved_ = std::move(text);
}

std::optional<std::string> cursor_source::lag() { return count_as_lag(*database_, unread_rows("1"), backlog_.size()); }

}  // namespace mqb::sqlx
