#include "change_source.hpp"

#include "access.hpp"
#include "catalog_report.hpp"
#include "events/catalog_facts.hpp"
#include "session.hpp"
#include "support/lag_probe.hpp"

#include <mqb/sdk/broker/guarantee.hpp>
#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/source_metadata.hpp>

namespace mqb::sqlx {

namespace {

void log_slot_start(sdk::host_ref host, const std::string& name, const replication_slot::state& slot) {
    const std::string place = sdk::join("replication slot ", broker::quoted(name), " at ", lsn_text(slot.position));
    if (!slot.is_created)
        host.info("continues from the position of the ", place);
    else if (slot.needs_snapshot)
        host.info("starts with the existing rows, and with the changes from the new ", place);
    else
        host.info("starts with the changes from the new ", place, "; set start: earliest to read the existing rows too");
}

void warn_of_unchecked_direction(sdk::host_ref host, connection& database) {
    const std::string warning = unchecked_direction_warning(database);
    if (!warning.empty()) host.warning(warning);
}

}  // namespace

change_source::change_source(const sdk::context& made, const capture_config& with)
    : host_(made.host()), is_lag_probe_(support::is_lag_probe(made)), config_(with), records_(support::checkpoint_context(made), with),
      slot_(made, config_, records_), backlog_(broker::read_ahead_share(made.byte_budget())) {
    config_.source_metadata = with.source_metadata || sdk::environment_asks_for_source();
    if (sdk::must_give_stamps(made)) incarnations_ = std::make_unique<wal_incarnations>(made, config_);
}

void change_source::connect() {
    broker::reread_secrets(config_);
    try_servers(config_, [&](const std::string& url) {
        url_ = url;
        database_.reset();
        database_ = open_capture_session(config_, url, postgres::role::reader, database_cancellation_);
        if (is_finite() || is_lag_probe_) return;
        require_logical_replication(*database_);
        replication_ = open_capture_session(config_, url, postgres::role::replication, replication_cancellation_);
    });
    config_.status_interval_ms = static_cast<int>(status_interval(*database_, config_).count());
}

void change_source::interrupt() noexcept {
    database_cancellation_.interrupt();
    replication_cancellation_.interrupt();
    snapshot_cancellation_.interrupt();
}

// The base class retries a failed reconnection for ever, so a slot that was lost in the meantime is reported by take().
void change_source::open() {
    connect();
    if (is_lag_probe_) return;
    has_created_publication_ = prepare_publication(config_, *database_);
    if (has_created_publication_) host_.info("created the publication ", broker::quoted(config_.publication));
    selection_.emplace(host_, config_, *database_);
    // A mirror adds a replaced table to the publication, or sets it aside.
    const auto is_replaced = [this](const table_id& table) {
        return config_.repair && layout_watch(config_, *database_, records_.layouts).knows(table);
    };
    if (!was_open_ && selection_->lacks_existing_table(is_replaced)) host_.count("source_gaps", 1);
    backlog_.reset();
    settled_end_ = backlog_.end();
    must_rewind_ = false;
    if (config_.repair && !was_open_) warn_of_unchecked_direction(host_, *database_);
    const replication_slot::state slot = is_finite() ? replication_slot::state{} : open_slot();
    if (!loss_.empty()) return;
    check_tables(is_finite() || slot.needs_snapshot);
    start_engine(slot);
    if (is_finite()) return;
    order_.emplace(*replication_, slot.timeline_number);  // only now, because any command ends the export of a snapshot
    if (config_.repair && rewinds_.has_lost_slot(slot) && !gap_) gap_ = mirror::pass_cause::lost_changes;
    if (config_.repair && rewinds_.may_be_rewound(*database_, slot, *order_)) {
        if (rewinds_.is_behind()) report_rewind();
        gap_ = mirror::pass_cause::rewound_source;
    }
    if (incarnations_) incarnations_->open(slot, *order_);
    encoder_.emplace(config_, *database_, tables_.value(), format_.value(), *engine_, *order_);
}

replication_slot::state change_source::open_slot() {
    replication_slot::state found = slot_.open(*database_, *replication_);
    loss_ = found.loss;
    if (!loss_.empty() && !was_open_) throw sdk::bad_config(loss_);
    if (!was_open_) log_slot_start(host_, config_.slot_name, found);
    was_open_ = true;
    if (std::exchange(timeline_, found.timeline) != found.timeline) history_ = {};
    const std::string context = sdk::join(timeline_, ' ', config_.publication, ' ', config_.message_count_signature(),
                                          config_.logical_messages ? " messages" : "", selection_->signature(), '\n');
    if (std::exchange(partial_context_, context) != context) load_partial();
    slot_position_ = found.position;
    report_moved_slot(found);
    has_new_slot_ = found.is_created;
    if (found.needs_snapshot) has_start_snapshot_ = true;
    has_pending_name_ = found.needs_snapshot && config_.resume;
    return found;
}

void change_source::check_tables(bool needs_snapshot) {
    const std::vector<published_table> tables = selection_.value().tables();
    try {
        if (needs_snapshot && !config_.repair) omissions_.require_readable(*database_, tables);
    } catch (const sdk::failure& error) {
        if (error.answer == sdk::status::bad_config) undo_creation();
        throw;
    }
    omissions_.update(*database_, tables);
}

void change_source::start_engine(const replication_slot::state& slot) {
    events::stream_identity stream;
    stream.database = database_->rows(database_->sql("SELECT current_database()")).at(0).at(0);
    stream.source = "postgres/" + (is_finite() ? stream.database : slot.place);
    stream.slot = config_.slot_name;
    stream.has_source_metadata = config_.source_metadata;
    stream.copies = read_mirrored_copies(*database_);
    format_.emplace(host_, config_, std::move(stream), backlog_);
    tables_.emplace(host_, config_, url_, *database_, selection_.value(), records_);
    tables_->defer_drops_while(std::bind_front(&rewind_watch::awaits_repeat, &rewinds_));

    snapshots::settings options;
    if (!is_finite() && !slot.is_created)
        options.past = slot.needs_snapshot ? snapshots::history::unfinished : snapshots::history::finished;
    options.copies_all = config_.mode() != capture_mode::capture_new;
    options.precedes_changes = is_finite() || config_.initial_snapshot == snapshot_timing::before_changes;
    options.start = lsn_text(slot.position);
    options.exported_snapshot = slot.exported_snapshot;
    options.mirroring = static_cast<const snapshots::mirror_settings&>(config_);
    if (!is_finite()) options.origin = "postgres/" + slot.place.substr(0, slot.place.rfind('/'));
    origin_ = options.origin;
    if (config_.repair && rewinds_.has_lost_slot(slot) && records_.snapshot.load().empty())
        options.restart_cause = mirror::pass_cause::lost_changes;
    engine_ = snapshots::start_engine(host_, std::move(options), *tables_, *format_, backlog_, snapshot_cancellation_);
}

// The route continues, because the reader in between may have been this route on another host.
void change_source::report_moved_slot(const replication_slot::state& slot) {
    const std::optional<lsn> stop = parse_lsn(records_.stop.load());
    if (!slot.is_resumed || !stop || slot.position <= *stop) return;
    if (config_.repair) gap_ = mirror::pass_cause::lost_changes;
    broker::report_gap(
        host_,
        sdk::join("the replication slot ", broker::quoted(config_.slot_name), " is at ", lsn_text(slot.position),
                  ", but the route left it at ", lsn_text(*stop),
                  "; the changes in between are missing, unless the route ran on another host that does not share its checkpoint_store"));
}

// A slot that the restore has lost or moved was reported already.
void change_source::report_rewind() {
    if (!std::exchange(gap_, mirror::pass_cause::rewound_source))
        broker::report_gap(host_, "the server appears to have been restored, so it may lack changes that the route has delivered");
}

void change_source::repair_gap() {
    if (!gap_) return;
    tables_.value().repair_gap(*gap_, *engine_);
    gap_.reset();
    rewinds_.clear();
}

void change_source::save_reached() {
    if (config_.repair && !has_pending_name_ && !gap_) rewinds_.save(stream_ ? stream_->received() : slot_position_, order_.value());
}

void change_source::start_stream() {
    if (stream_) return;
    const std::string slot = has_pending_name_ ? slot_.pending_name() : config_.slot_name;
    stream_.emplace(config_, slot, *replication_, selection_.value(), backlog_, settled_end_, slot_position_, history_, partial_,
                    incarnations_.get());
    if (config_.repair) stream_->on_transaction = std::bind_front(&rewind_watch::note_transaction, &rewinds_);
}

void change_source::stop_stream() noexcept {
    if (!stream_) return;
    history_ = stream_->history();
    partial_ = stream_->partial();
    stream_.reset();
}

void change_source::close() noexcept {
    const bool may_save = std::exchange(is_reading_, false) && !support::is_host_store(config_.checkpoint_store);
    try {
        if (may_save && stream_) {  // the host may have closed its store already
            save_partial();
            save_reached();
            records_.stop.save(lsn_text(stream_->history().end));
        }
        if (may_save) engine_->save();
    } catch (const std::exception& error) { host_.warning(error.what()); }
    stop_stream();
    encoder_.reset();
    engine_.reset();
    tables_.reset();
    selection_.reset();
    replication_.reset();
    database_.reset();
}

void change_source::load_partial() {
    partial_ = {};
    const std::string saved = records_.transaction.load();
    if (saved.starts_with(partial_context_))
        std::istringstream(saved.substr(partial_context_.size())) >> partial_.commit >> partial_.time_us >> partial_.settled;
    saved_partial_ = partial_;
}

void change_source::save_partial() {
    if (stream_) partial_ = stream_->partial();
    if (partial_ == saved_partial_) return;
    records_.transaction.save(sdk::join(partial_context_, partial_.commit, ' ', partial_.time_us, ' ', partial_.settled));
    saved_partial_ = partial_;
}

void change_source::try_permissions() {
    omissions_.warn_of_unpublished(*database_, selection_.value().tables());
    if (has_created_publication_) checked_catalog_ = report_catalog(*database_, selection_->tables(), config_);
    undo_creation();
}

std::optional<mirror::report> change_source::exchange_tables(const mirror::report& request) {
    if (!events::asks_for_catalog(request)) return {};
    mirror::report response{.action = request.action};
    response.tables = checked_catalog_ ? *checked_catalog_ : report_catalog(*database_, selection_.value().tables(), config_);
    events::add_origins(*database_, origin_, response.tables);
    if (request.action == mirror::report_action::cut_over) response.sequences = report_sequences(*database_, response.tables);
    if (request.action == mirror::report_action::check && !is_finite()) response.findings.push_back(wal_retention(*database_, config_));
    return response;
}

void change_source::undo_creation() {
    is_reading_ = false;
    encoder_.reset();
    engine_.reset();
    database_->set_parameter("lock_timeout", "0");  // the engine's view may have limited it
    slot_.undo_creation(*database_);
    if (std::exchange(has_created_publication_, false))
        database_->execute("DROP PUBLICATION " + postgres_dialect().quote(config_.publication));
    must_rewind_ = true;
}

// A server that shuts down closes ordinary sessions first, and then waits until the stream is confirmed or closed. A route that is
// paused or blocked confirms nothing, so it has to leave.
void change_source::serve() {
    if (!is_reading_) return;
    database_->require_alive();
    if (stream_) stream_->report();
    if (stream_ && rewinds_.has_unsaved_commit() && reached_.is_due(milliseconds(1000))) save_reached();
    if (config_.snapshot_at_start && !has_start_snapshot_) {
        engine_->read_all_again();
        has_start_snapshot_ = true;
    }
    tables_.value().check_if_due(*engine_, omissions_);
    engine_->serve();
}

// Since version 18, the server skips the changes that were made while the publication was missing, and only warns.
void change_source::report_warnings() {
    for (const postgres::warning& warning : replication_->take_warnings()) {
        const bool skips_changes = warning.sqlstate == "55000" && warning.text.find(config_.publication) != std::string::npos;
        if (!skips_changes) {
            if (std::exchange(last_warning_, warning.text) != warning.text) host_.warning("the server warns: ", warning.text);
        } else if (std::exchange(gap_at_, backlog_.end()) != backlog_.end()) {
            broker::report_gap(host_, sdk::join("the changes that were made while the publication ", broker::quoted(config_.publication),
                                                " did not exist are missing; the server warns: ", warning.text));
            if (config_.repair) gap_ = mirror::pass_cause::lost_changes;
        }
    }
    if (stream_ && rewinds_.has_diverged(stream_->received())) report_rewind();
    repair_gap();
}

bool change_source::read_stream(const sdk::receive_call& call) {
    try {
        const bool has_more = stream_.value().read(encoder_.value(), *engine_, call);
        report_warnings();
        return has_more;
    } catch (const sdk::failure& error) {
        report_warnings();
        if (!has_sqlstate(error, "42704")) throw;
        throw sdk::bad_config(error.what(),
                              "; the slot cannot pass changes that were made while its publication was missing. Drop the slot, and accept "
                              "the loss of all changes since its position with on_gap: recreate");
    }
}

pollfd change_source::watched() {
    return stream_ && !awaits_final_name() && broker::clock::now() >= next_read_ ? replication_->watched() : pollfd{-1, 0, 0};
}

milliseconds change_source::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    if (must_rewind_) {
        close();
        open();
    }
    if (!loss_.empty()) throw sdk::bad_config(loss_);
    const milliseconds pause = backlog_.size() == 0 ? fill(call) : milliseconds{};
    if (incarnations_ && backlog_.size() > 0) incarnations_->save();
    backlog_.move_to(to, receipts, call);
    return pause;
}

milliseconds change_source::fill(const sdk::receive_call& call) {
    constexpr milliseconds pause{20};
    if (is_finite()) {
        const bool has_more = engine_->advance({.offset = UINT64_MAX, .text = lsn_text(0)});
        return has_more ? milliseconds{} : pause;
    }
    if (!has_new_slot_) start_stream();
    is_reading_ = true;
    repair_gap();
    records_.stop.save({});
    if (config_.snapshot_at_start && !has_start_snapshot_) {
        engine_->read_all_again();
        has_start_snapshot_ = true;
    }
    tables_.value().check_if_due(*engine_, omissions_);
    if (is_between_transactions() && (advance_snapshot() || backlog_.size() > 0)) return {};
    finish_settled_snapshot();
    if (awaits_final_name()) return pause;
    start_stream();
    return fill_from_stream(call);
}

bool change_source::advance_snapshot() {
    const lsn position = stream_ ? stream_->received() : slot_position_;
    tables_.value().reach(position, *engine_);
    return engine_->advance({.offset = position, .text = lsn_text(position), .order = order_.value().before(position)});
}

milliseconds change_source::fill_from_stream(const sdk::receive_call& call) {
    // The server sends each change in a packet of its own. Letting a few accumulate saves most of the system calls.
    constexpr milliseconds gathering{2}, position_poll{10}, idle{100};
    if (const auto now = broker::clock::now(); now < next_read_) return std::chrono::ceil<milliseconds>(next_read_ - now);
    if (call.drains() && !drain_end_) drain_end_ = flushed_position(*database_);
    const bool had_begun = stream_->has_begun_transaction(), has_more = read_stream(call);
    if (!had_begun) save_partial();  // a record that does not apply must be gone before anything is delivered
    if (has_more) return {};
    if (backlog_.size() > 0) {
        next_read_ = broker::clock::now() + gathering;
        return gathering;
    }
    const bool awaits_position = call.drains() || !engine_->is_read() || tables_.value().awaits_stream();
    if (awaits_position && asked_.is_due(position_poll)) stream_->request_position();
    stream_->report();
    return awaits_position ? position_poll : idle;
}

// A connection cannot stream from a second slot.
void change_source::finish_settled_snapshot() {
    if (!awaits_final_name() || settled_end_ != backlog_.end() || must_rewind_) return;
    engine_->save();
    if (!engine_->is_finished()) return;
    if (stream_) {
        slot_position_ = stream_->received();
        stream_->report();
        stop_stream();
        replication_.reset();
        replication_ = open_capture_session(config_, url_, postgres::role::replication, replication_cancellation_);
    }
    slot_.finish_snapshot(*database_, *replication_);
    has_pending_name_ = false;
    save_reached();
}

bool change_source::is_drained() {
    if (!engine_->is_read() || has_pending_name_ || tables_.value().awaits_stream()) return false;
    if (is_finite()) return true;
    return stream_ && drain_end_ && stream_->received() >= *drain_end_;
}

bool change_source::record(const receipt& of) {
    if (backlog_.is_current(of)) settled_end_ = of.number + 1;
    return backlog_.is_current(of);
}

void change_source::give_back(const receipt& of) {
    if (!backlog_.is_current(of)) return;
    backlog_.end_lane();
    backlog_.reset();
    must_rewind_ = true;
}

void change_source::flush() {
    if (!engine_) return;
    engine_->settled(settled_end_);
    if (stream_) {
        stream_->settled(settled_end_);
        if (support::is_host_store(config_.checkpoint_store) || saved_.is_due(milliseconds(250))) save_partial();
        if (config_.repair && reached_.is_due(milliseconds(1000))) save_reached();
        stream_->report();
    }
    finish_settled_snapshot();
}

std::optional<lsn> change_source::confirmed_position() {
    const text_rows found = database_->rows(database_->sql("SELECT confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = ")
                                            << value{type::text, config_.slot_name});
    if (found.empty()) return {};
    return parse_lsn(found[0][0]);
}

std::optional<std::string> change_source::lag() {
    if (is_finite() || has_pending_name_) return {};
    if (is_lag_probe_) {
        const std::optional<lsn> confirmed = confirmed_position();
        if (!confirmed) return {};
        slot_position_ = *confirmed;
    }
    const lsn read = stream_ ? stream_->received() : slot_position_;
    return sdk::join("{\"bytes\":", std::max(flushed_position(*database_), read) - read, '}');
}

}  // namespace mqb::sqlx
