#include "change_source.hpp"

#include <mqb/sdk/broker/guarantee.hpp>
#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/source_metadata.hpp>

namespace mqb::sqlx {

change_source::change_source(const sdk::context& made, const capture_config& with)
    : host_(made.host()), config_(with), records_(support::checkpoint_context(made), with), slot_(made, config_, records_.slot) {
    config_.source_metadata = with.source_metadata || sdk::environment_asks_for_source();
}

void change_source::connect() {
    broker::reread_secrets(config_);
    try_servers(config_, [&](const std::string& url) {
        database_ =
            std::make_unique<postgres>(config_, url, is_finite() ? postgres::role::reader : postgres::role::writer, database_cancellation_);
        if (!is_finite()) replication_ = std::make_unique<postgres>(config_, url, postgres::role::replication, replication_cancellation_);
    });
}

// The base class retries a failed reconnection for ever, so a slot that was lost in the meantime is reported by take().
void change_source::open() {
    connect();
    database_->execute("SET row_security = off");  // a policy that would hide rows is then an error
    database_->execute("SELECT set_config(name, '0', false) FROM pg_settings WHERE name = 'idle_session_timeout'");
    has_created_publication_ = prepare_publication(host_, config_, *database_);
    selection_.emplace(host_, config_, *database_);
    backlog_.reset();
    settled_end_ = backlog_.end();
    must_rewind_ = false;
    if (is_finite()) return void(snapshot_.emplace(config_, *database_, *selection_, "", 0));
    const replication_slot::state found = slot_.open(*database_, *replication_);
    loss_ = found.loss;
    if (!loss_.empty() && !was_open_) throw sdk::bad_config(loss_);
    was_open_ = true;
    if (std::exchange(timeline_, found.timeline) != found.timeline) history_ = {};
    const std::string context =
        sdk::join(timeline_, ' ', config_.publication, ' ', config_.split_key_change, selection_->signature(), '\n');
    if (std::exchange(partial_context_, context) != context) load_partial();
    slot_position_ = found.position;
    report_moved_slot(found);
    publication_.emplace(host_, config_, *database_, *selection_, records_.tables);
    if (found.needs_snapshot) snapshot_.emplace(config_, *database_, *selection_, found.exported_snapshot, found.position);
}

// The route continues, because the reader in between may have been this route on another host.
void change_source::report_moved_slot(const replication_slot::state& slot) {
    const std::optional<lsn> stop = parse_lsn(records_.stop.load());
    if (!slot.is_resumed || !stop || slot.position <= *stop) return;
    broker::report_gap(
        host_,
        sdk::join("the replication slot ", broker::quoted(config_.slot_name), " is at ", lsn_text(slot.position),
                  ", but the route left it at ", lsn_text(*stop),
                  "; the changes in between are missing, unless the route ran on another host that does not share its checkpoint_store"));
}

void change_source::close() noexcept {
    if (stream_) {
        history_ = stream_->history();
        partial_ = stream_->partial();
    }
    try {
        if (stream_ && !support::is_host_store(config_.checkpoint_store)) {  // the host may have closed its store already
            save_partial();
            records_.stop.save(lsn_text(history_.end));
        }
    } catch (const std::exception& error) { host_.warning(error.what()); }
    stream_.reset();
    snapshot_.reset();
    publication_.reset();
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
    if (snapshot_ && !snapshot_->is_read()) database_->execute("ROLLBACK");
    snapshot_.reset();
    slot_.undo_creation(*database_);
    if (std::exchange(has_created_publication_, false))
        database_->execute("DROP PUBLICATION " + quote(dialect::postgres, config_.publication));
    must_rewind_ = true;
}

// A server that shuts down closes ordinary sessions first, and then waits until the stream is confirmed or closed. A route that is
// paused or blocked confirms nothing, so it has to leave.
void change_source::serve() {
    if (!stream_) return;
    database_->require_alive();
    stream_->report();
    if (checked_.is_due(std::chrono::seconds(2))) publication_.value().check();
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
        }
    }
}

bool change_source::read_stream(const sdk::receive_call& call) {
    try {
        const bool has_more = stream_.value().read(encoder_, call);
        report_warnings();
        return has_more;
    } catch (const sdk::failure& error) {
        report_warnings();
        if (std::string_view(error.what()).find("SQLSTATE 42704") == std::string_view::npos) throw;
        throw sdk::bad_config(error.what(),
                              "; the slot cannot pass changes that were made while its publication was missing. Drop the slot, and accept "
                              "the gap with on_slot_lost: recreate");
    }
}

pollfd change_source::watched() { return stream_ && broker::clock::now() >= next_read_ ? replication_->watched() : pollfd{-1, 0, 0}; }

milliseconds change_source::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    if (must_rewind_) {
        close();
        open();
    }
    if (!loss_.empty()) throw sdk::bad_config(loss_);
    const milliseconds pause = backlog_.size() == 0 ? fill(call) : milliseconds{};
    backlog_.move_to(to, receipts, call);
    return pause;
}

milliseconds change_source::fill(const sdk::receive_call& call) {
    // The server sends each change in a packet of its own. Letting a few accumulate saves most of the system calls.
    constexpr milliseconds gathering{2}, drain_poll{20}, idle{100};
    records_.stop.save({});
    if (snapshot_ && !snapshot_->is_read()) return snapshot_->read_page(encoder_), milliseconds{};
    finish_settled_snapshot();
    if (snapshot_) return idle;
    if (!stream_) {
        stream_.emplace(config_, *replication_, *database_, selection_.value(), backlog_, slot_position_, history_, partial_);
        publication_.value().check();
    }
    if (const auto now = broker::clock::now(); now < next_read_) return std::chrono::ceil<milliseconds>(next_read_ - now);
    if (call.drains() && !drain_end_) drain_end_ = server_position();
    const bool had_begun = stream_->has_begun_transaction(), has_more = read_stream(call);
    if (!had_begun) save_partial();  // a record that does not apply must be gone before anything is delivered
    if (has_more) return {};
    if (backlog_.size() > 0) {
        next_read_ = broker::clock::now() + gathering;
        return gathering;
    }
    if (call.drains() && asked_.is_due(drain_poll)) stream_->request_position();
    stream_->report();
    return call.drains() ? drain_poll : idle;
}

void change_source::finish_settled_snapshot() {
    if (!snapshot_ || !snapshot_->is_read() || settled_end_ != backlog_.end() || is_finite() || must_rewind_) return;
    slot_.finish_snapshot(*database_);
    snapshot_.reset();
}

lsn change_source::server_position() {
    return parse_lsn(database_->rows(database_->sql("SELECT pg_current_wal_flush_lsn()")).at(0).at(0)).value_or(0);
}

bool change_source::is_drained() {
    if (is_finite()) return snapshot_ && snapshot_->is_read();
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
    finish_settled_snapshot();
    if (!stream_) return;
    stream_->settled(settled_end_);
    if (support::is_host_store(config_.checkpoint_store) || saved_.is_due(milliseconds(250))) save_partial();
    stream_->report();
}

std::optional<std::string> change_source::lag() {
    if (snapshot_) return {};
    const lsn read = stream_ ? stream_->received() : slot_position_;
    return sdk::join("{\"bytes\":", std::max(server_position(), read) - read, '}');
}

}  // namespace mqb::sqlx
