#include "change_stream.hpp"

#include "binlog/scalars.hpp"
#include "events/json_text.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::sqlx::mysql {

namespace {

// `cdc.position` is the number of a transaction, followed by `c` and the number of a change, or by `s` for snapshot rows after it.
constexpr std::size_t transaction_digits = 15, change_digits = 12;

}  // namespace

change_stream::change_stream(sdk::host_ref host, const capture_settings& settings, session& link, transaction_reader& reader,
                             events::encoder& encoder, snapshots::engine& snapshot, backlog& messages, const position& start,
                             log_incarnation* incarnation)
    : host_(host), session_(link), reader_(reader), encoder_(encoder), snapshot_(snapshot), backlog_(messages), incarnation_(incarnation),
      schema_changes_(host, settings, link, snapshot), reached_(start), ledger_(start, messages) {}

snapshots::stream_point change_stream::point() const {
    snapshots::stream_point here{reader_.place().offset, reader_.place().file, reached_.gtids.text(), gtid_};
    binlog::append_integer(here.order, reached_.transactions, transaction_digits);
    here.order += 's';
    return here;
}

bool change_stream::read(std::size_t max_messages) {
    constexpr std::size_t max_bytes = 2 << 20, max_steps = 10'000;
    update_floor();
    try {
        for (std::size_t steps = 0; steps < max_steps && backlog_.size() < max_messages && backlog_.has_room(max_bytes); ++steps) {
            if (!step()) return false;
            if (is_between_transactions() && snapshot_.is_due(reader_.place().file, reader_.place().offset)) break;
        }
    } catch (const binlog::unreadable& error) { stop_at(error); }
    return true;
}

void change_stream::update_floor() {
    if (incarnation_ != nullptr && transaction_) backlog_.stamps().set_floor(ledger_.floor(transaction_->start.id));
}

void change_stream::describe_place(std::uint64_t seconds) {
    const binlog::gtid& id = transaction_.value().start.id;
    gtid_place_.clear();
    events::append(gtid_place_, id.series(), ' ', reached_.gtids.run_start(id), ' ', id.number, ' ', seconds, ' ');
}

bool change_stream::step() {
    if (!transaction_) {
        if (!reader_.read_event(transaction_)) return false;
        if (transaction_) begin_transaction(*transaction_);
        return true;
    }
    if (rows_ && rows_->next(before_, after_)) {
        encode_row();
        return true;
    }
    rows_.reset();
    const std::optional<binlog::event> next = transaction_->rows.next();
    if (!next)
        end_transaction();
    else if (next->type == binlog::event_type::table_map)
        use_table_map(next->body);
    else
        begin_rows(*next);
    return true;
}

// The server can only send a transaction as a whole, so the messages that were settled before a restart are dropped here.
void change_stream::begin_transaction(const binlog::transaction& current) {
    gtid_ = current.start.id.text();
    changes_ = 0;
    origin_ = {.text = gtid_,
               .time_us = current.start.time_us,
               .offset = current.first_event.offset(),
               .file = reader_.place().file,
               .server_id = current.first_event.server_id};
    if (reached_.partial_gtid != gtid_) reached_.partial_messages = 0;
    reached_.partial_gtid = gtid_;
    reached_.mark = reader_.mark();
    ledger_.add(reached_, backlog_.end(), true);
    backlog_.skip(reached_.partial_messages);
    if (incarnation_ != nullptr) incarnation_->begin_transaction(current.start.id, reached_, backlog_.stamps());
    update_floor();
    encoder_.begin_transaction();
    if (!current.effects.empty()) follow_definitions(current);
    if (current.result == binlog::outcome::xa_committed && !schema_changes_.repair({}, "the rows of an XA transaction are missing"))
        broker::report_gap(host_, sdk::join("the XA transaction that ", gtid_, " commits was prepared before the capture began, so its ",
                                            "changes are missing; `mqbridge snapshot` reads the current rows"));
}

void change_stream::follow_definitions(const binlog::transaction& current) {
    auto context = std::make_shared<stream_context>(*reached_.context);
    describe_place(0);
    std::set<table_name> renamed;
    for (const binlog::table_effect& change : current.effects) {
        const table_name name = session_.tables.folded(change.name);
        tables_.erase(name);
        if (change.what == binlog::effect::moved_in) renamed.insert(name);
        if (change.what == binlog::effect::truncated) encode_truncate(name);
        if (change.what == binlog::effect::constraints_changed && schema_changes_.announces_keys()) encode_foreign_keys(name);
        if (change.what == binlog::effect::altered) session_.tables.inspect(*session_.database, name);  // it may have a new cascade
        schema_changes_.follow({name, change.what, change.columns, change.has_unknown_values, change.is_from_dump}, *context);
    }
    if (!renamed.empty() && schema_changes_.announces_keys()) follow_renamed_parents(renamed);
    reached_.context = std::move(context);
}

void change_stream::end_transaction() {
    reached_.gtids.add(transaction_.value().start.id);
    reached_.xa_gtids = reader_.xa_gtids();
    reached_.partial_messages = 0;
    ++reached_.transactions;
    ledger_.add(reached_, backlog_.end(), false);
    backlog_.skip(0);
    backlog_.stamps().end();
    mapped_.clear();
    transaction_.reset();
}

void change_stream::use_table_map(std::string_view body) {
    constexpr std::size_t max_known_tables = 4096, id_and_flags_size = 8;
    if (tables_.size() > max_known_tables) tables_.clear();
    const table_name name = binlog::table_map::parse_name(body);
    const std::string_view map_bytes = body.substr(id_and_flags_size);
    std::shared_ptr<known_table>& table = tables_[name];
    if (!table || table->map_bytes != map_bytes) {
        const std::optional<catalog_table> current = session_.tables.inspect(*session_.database, name);
        if (!current)
            session_.tables.warn_once(name.text() +
                                      " no longer exists, so its BOOLEAN values and MariaDB's own types are delivered as stored");
        streamed_table layout(binlog::table_map::parse(body, session_.origin.is_mariadb()),
                              current ? current->definition : events::table_definition{}, session_.collations);
        table = std::make_shared<known_table>(known_table{std::string(map_bytes), std::move(layout)});
        if (!current || current->can_be_captured()) table->encoder = encoder_.prepare(table->layout.definition());
    }
    mapped_[binlog::table_id(body)] = table;
}

void change_stream::begin_rows(const binlog::event& source) {
    backlog_.stamps().set_time(source.seconds);  // a MariaDB replica keeps this time, but not that of the commit
    describe_place(source.seconds);
    table_ = mapped_[binlog::table_id(source.body)].get();
    binlog::require_valid(table_ != nullptr, "table id");
    if (table_->encoder) rows_.emplace(source, table_->layout.map());
    const bool was_prepared_earlier = !transaction_.value().xa_id.empty();
    if (source.end_offset != 0 && !was_prepared_earlier) origin_.offset = source.offset();
    origin_.row = 0;
    ignores_foreign_keys_ = binlog::ignores_foreign_keys(source);
}

void change_stream::encode_row() {
    events::change change{.before = table_->layout.convert(before_), .after = table_->layout.convert(after_)};
    if (!change.before.empty()) change.what = change.after.empty() ? events::operation::remove : events::operation::update;
    if (!change.before.empty()) ++updates_and_deletes_;
    encode(*table_->encoder, change);
    ++origin_.row;
}

void change_stream::encode_truncate(const table_name& name) {
    const std::optional<catalog_table> current = session_.tables.inspect(*session_.database, name);
    const auto table = encoder_.prepare(current ? current->definition : events::table_definition{name.database, name.table});
    ignores_foreign_keys_ = true;  // a truncate never cascades
    encode(*table, {events::operation::truncate});
}

// A mirror needs a new cascade before the next change of the parent, even if no row of this table follows.
void change_stream::encode_foreign_keys(const table_name& name) {
    const std::optional<catalog_table> current = session_.tables.inspect(*session_.database, name);
    if (!current || !current->can_be_captured()) return;
    ignores_foreign_keys_ = false;
    encode(*encoder_.prepare(current->definition), {events::operation::alter});
    schema_changes_.follow_foreign_keys(current->definition);
    report_missed_keys(name);
}

// The server redirects the keys of their children without a statement.
void change_stream::follow_renamed_parents(const std::set<table_name>& parents) {
    const auto is_redirected = [&](const events::cascading_key& key) {
        return parents.contains(session_.tables.folded({key.schema, key.table}));
    };
    for (const table_name& name : session_.tables.list()) {
        const std::optional<catalog_table> child = session_.tables.inspect(*session_.database, name);
        if (!child || std::ranges::none_of(child->definition.foreign_keys, is_redirected)) continue;
        tables_.erase(name);
        encode_foreign_keys(name);
        if (schema_changes_.repair(name, "a parent was renamed")) continue;
        host_.warning("a parent of " + name.text() +
                      " was renamed; a mirror misses its cascades until it has that table's snapshot, so compare the child's rows");
    }
}

// If the catalog had this statement at the previous reading, the keys between the two were never announced.
// The readings of an earlier connection are unknown.
void change_stream::report_missed_keys(const table_name& name) {
    if (schema_changes_.repair(name, "its constraints have changed")) return;
    std::erase_if(key_readings_, [&](const auto& entry) { return entry.second.log_end < reader_.place(); });
    const auto previous = key_readings_.find(name);
    if (previous != key_readings_.end() && previous->second.updates_and_deletes != updates_and_deletes_)
        host_.warning("the constraints of " + name.text() +
                      " changed twice before the capture read the first change, so a mirror may have missed or added cascades; compare the "
                      "rows of this table and its children");
    const bool precedes_connection = !(end_at_connection_ < reader_.place());
    if (previous == key_readings_.end() && precedes_connection)
        host_.warning("the constraints of " + name.text() +
                      " changed before the capture connected; if they had also changed shortly before that, a mirror may have missed or "
                      "added cascades");
    key_readings_[name] = {session_.origin.log_end(), updates_and_deletes_};
}

void change_stream::encode(events::table_encoder& table, events::change change) {
    order_.clear();
    binlog::append_integer(order_, reached_.transactions + 1, transaction_digits);
    order_ += 'c';
    binlog::append_integer(order_, changes_++, change_digits);
    change.position = origin_;
    change.position.order = order_;
    change.position.gtid_place = gtid_place_;
    if (change.what != events::operation::alter) change.metadata = snapshot_.observe(table.table(), change);
    if (ignores_foreign_keys_) {
        metadata_.clear();
        metadata_.text("mysql.foreign_key_checks", "false").append(change.metadata);
        change.metadata = metadata_.view();
    }
    table.add(change);
}

void change_stream::stop_at(const binlog::unreadable& error) {
    const std::optional<binlog::transaction>& current = transaction_ ? transaction_ : reader_.incomplete();
    const log_coordinates& place = reader_.place();
    if (!current) {
        obstacle_ = {sdk::join("cannot read the binary log at ", place.file, ':', place.offset, ": ", error.what()), "GTID_SET"};
        return;
    }
    binlog::gtid_set behind = reached_.gtids;
    behind.add(current->start.id);
    obstacle_ = {sdk::join("cannot capture the transaction ", current->start.id.text(), " at ", place.file, ':',
                           current->first_event.offset(), ": ", error.what()),
                 behind.text()};
}

}  // namespace mqb::sqlx::mysql
