#include "change_source.hpp"

#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/source_metadata.hpp>

namespace mqb::sqlx {

change_source::change_source(const sdk::context& made, const capture_config& with)
    : host_(made.host()), config_(with), slot_(made, config_), partial_file_(capture_record(made, with, "postgres_cdc_transaction:")) {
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
    has_created_publication_ = prepare_publication(host_, config_, *database_);
    backlog_.reset();
    settled_end_ = backlog_.end();
    must_rewind_ = false;
    if (is_finite()) return void(snapshot_.emplace(config_, *database_, "", 0));
    const replication_slot::state found = slot_.open(*database_, *replication_);
    loss_ = found.loss;
    if (!loss_.empty() && !was_open_) throw sdk::bad_config(loss_);
    was_open_ = true;
    if (std::exchange(timeline_, found.timeline) != found.timeline) {
        confirmed_ = 0;
        load_partial();
    }
    confirmed_ = std::max(confirmed_, found.position);
    if (found.needs_snapshot) snapshot_.emplace(config_, *database_, found.exported_snapshot, found.position);
}

void change_source::close() noexcept {
    try {
        if (stream_) confirmed_ = stream_->confirmed();
        save_partial();
    } catch (const std::exception& error) { host_.warning(error.what()); }
    stream_.reset();
    snapshot_.reset();
    replication_.reset();
    database_.reset();
}

// These decide which messages a transaction has.
std::string change_source::partial_context() const {
    return sdk::join(timeline_, ' ', config_.publication, ' ', config_.split_key_change, '\n');
}

void change_source::load_partial() {
    const std::string saved = partial_file_ ? partial_file_->load().value_or("") : "", context = partial_context();
    partial_ = {};
    if (saved.starts_with(context))
        std::istringstream(saved.substr(context.size())) >> partial_.commit >> partial_.time_us >> partial_.settled;
    saved_partial_ = partial_;
}

void change_source::save_partial() {
    if (stream_) partial_ = stream_->partial();
    if (!partial_file_ || partial_ == saved_partial_) return;
    partial_file_->save(sdk::join(partial_context(), partial_.commit, ' ', partial_.time_us, ' ', partial_.settled));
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

void change_source::serve() {
    if (stream_) stream_->report();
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
    if (snapshot_ && !snapshot_->is_read()) return snapshot_->read_page(encoder_), milliseconds{};
    finish_settled_snapshot();
    if (snapshot_) return idle;
    if (!stream_) stream_.emplace(config_, *replication_, *database_, backlog_, confirmed_, partial_);
    if (const auto now = broker::clock::now(); now < next_read_) return std::chrono::ceil<milliseconds>(next_read_ - now);
    if (call.drains() && !drain_end_) drain_end_ = server_position();
    const bool had_begun = stream_->has_begun_transaction(), has_more = stream_->read(encoder_, call);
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
    if (saved_.is_due(milliseconds(250))) save_partial();
    stream_->report();
}

std::optional<std::string> change_source::lag() {
    if (snapshot_) return {};
    const lsn read = stream_ ? stream_->received() : confirmed_;
    return sdk::join("{\"bytes\":", std::max(server_position(), read) - read, '}');
}

}  // namespace mqb::sqlx
