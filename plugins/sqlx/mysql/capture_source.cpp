#include "capture_source.hpp"

#include "access.hpp"
#include "captured_tables.hpp"
#include "catalog_report.hpp"
#include "change_stream.hpp"
#include "events/catalog_facts.hpp"
#include "snapshot/progress.hpp"
#include "sql/source_lineage.hpp"
#include "support/state_upload.hpp"

#include <mqb/sdk/broker/guarantee.hpp>
#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/source_metadata.hpp>

#include <random>

namespace mqb::sqlx::mysql {

namespace {

// The server keeps nothing for a reader, so the checkpoint is the only record of the position. `position_` outlives connections, and is
// never behind the checkpoint. A first position is saved when connecting, and later ones only after the first receive, so that
// `check --connect` cannot overwrite those of a running route.
// While it is open, it has a stream and a snapshot engine; or only the engine, with `consume: snapshot`; or only a `loss_`.
class capture_source final : public source {
public:
    capture_source(const sdk::context& context, capture_settings settings)
        : host_(context.host()), settings_(std::move(settings)), context_(context), guarantee_(context),
          saved_position_(context_, settings_, "mysql_cdc:", position::parse),
          saved_progress_(context_, settings_, "mysql_cdc_snapshot:", snapshots::validate_progress),
          read_ahead_bytes_(broker::read_ahead_share(context.byte_budget())) {
        if (sdk::must_give_stamps(context)) incarnation_ = std::make_unique<log_incarnation>(context_, settings_);
    }

    void open() override {
        broker::reread_secrets(settings_);
        try_servers(settings_,
                    [&](const std::string& url) { session_ = std::make_unique<session>(host_, settings_, url, query_cancellation_); });
        if (!was_open_) session_->tables.check();
        backlog_.reset();
        settled_end_ = backlog_.end();
        must_rewind_ = false;
        if (is_finite()) {
            saved_progress_.save({});
            start_snapshots(snapshots::history::fresh);
        } else {
            open_stream();
        }
        was_open_ = true;
    }

    void close() noexcept override {
        if (stream_) position_ = stream_->ledger().settled();
        try {
            if (stream_ && is_receiving_ && !has_host_store()) {  // the host may have closed its store already
                save_position();
                snapshot_->save();
            }
        } catch (const std::exception& error) { host_.warning(error.what()); }
        stream_.reset();
        snapshot_.reset();
        reader_.reset();
        announcement_.reset();
        session_.reset();
        drain_end_.reset();
        loss_.clear();
    }

    void interrupt() noexcept override {
        query_cancellation_.interrupt();
        log_cancellation_.interrupt();
        announcement_cancellation_.interrupt();
        snapshot_cancellation_.interrupt();
    }

    // The query also notices a server that shuts down while the route does not read.
    void serve() override {
        if (snapshot_ && is_receiving_ && !must_rewind_) snapshot_->serve();
        if (!stream_) return;
        save_position_if_due();
        if (checked_.is_due(std::chrono::seconds(2)) && session_->origin.log_end() < reader_->place())
            throw sdk::disconnected("the server's binary log was reset");
    }

    pollfd watched() override { return stream_ && awaits_events_ ? reader_->watched() : pollfd{-1, 0, 0}; }

    void try_permissions() override {
        if (!loss_.empty()) host_.warning(loss_);
        if (!has_created_position_ || is_receiving_) return;
        saved_position_.save({});
        saved_progress_.save({});
    }

    milliseconds take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override {
        if (must_rewind_) reopen();
        if (!loss_.empty()) accept_loss();
        if (!is_receiving_) begin_receiving();
        const milliseconds pause = backlog_.size() == 0 ? fill(call) : milliseconds{};
        if (incarnation_ && backlog_.size() > 0) incarnation_->save();
        backlog_.move_to(to, receipts, call);
        return pause;
    }

    bool is_drained() override {
        if (!snapshot_->is_read()) return false;
        if (is_finite()) return true;
        if (!drain_end_ || stream_->stopped_by() || !stream_->has_passed(*drain_end_)) return false;
        save_position();
        return true;
    }

    bool is_finite() const noexcept override { return settings_.mode() == capture_mode::snapshot; }
    bool begins_with_full_copy() const noexcept override {
        return is_finite() || (has_created_position_ && settings_.mode() != capture_mode::capture_new && !position_.has_rows);
    }

    bool gives_stamps() const noexcept override { return incarnation_ != nullptr; }

    bool record(const receipt& of) override {
        if (!backlog_.is_current(of)) return false;
        settled_end_ = of.number + 1;
        has_unsaved_messages_ = true;
        return true;
    }

    void give_back(const receipt& of) override {
        if (!backlog_.is_current(of)) return;
        backlog_.end_lane();
        backlog_.reset();
        must_rewind_ = true;
    }

    void flush() override {
        if (stream_) stream_->ledger().settle(settled_end_);
        if (snapshot_) snapshot_->settled(settled_end_);
        save_position_if_due();
    }

    std::optional<std::string> lag() override {
        if (!stream_) return {};
        const log_coordinates place = std::max(reader_->place(), reader_->mark().place);
        if (place.file.empty()) return {};
        return sdk::join("{\"bytes\":", session_->origin.bytes_after(place), '}');
    }

    snapshots::engine* snapshot_engine() override { return stream_ ? snapshot_.get() : nullptr; }

    std::optional<mirror::report> exchange_tables(const mirror::report& request) override {
        if (request.action == mirror::report_action::status && stream_) return with_cascade_doubts(snapshot_->exchange(request));
        if (!events::asks_for_catalog(request)) return {};
        mirror::report response = report_catalog(*session_, settings_, request.action);
        const std::string origin = '/' + session_->origin.default_database();  // another server may be a failover
        events::add_origins(*session_->database, origin, response.tables);
        return response;
    }

    // It reads whole transactions again, and the outputs skip what they have.
    std::string go_back(std::span<const sdk::position_gap> gaps) override {
        if (!stream_) return is_finite() ? "the input reads only a snapshot" : loss_;
        const std::string_view history = incarnation_ ? incarnation_->text() : lineage_of(position_.context->id);
        position earlier = position_;
        for (const sdk::position_gap& gap : gaps) {
            if (gap.incarnation != history) return "the capture's checkpoint or options have changed since";
            const std::string series = gap.log.substr(gap.log.rfind('/') + 1);
            earlier.go_back_to(binlog::gtid::in_series(series, gap.begin.high));
        }
        try {
            open_reader(earlier);
        } catch (const history_lost& error) {
            return sdk::join("the binary log does not continue after '", earlier.gtids.text(), "': ", error.what());
        }
        close();
        position_ = std::move(earlier);
        name_stream(*position_.context, true);
        save(position_);
        open();
        return loss_;
    }

    // The progress of snapshots belongs to the position: `reset` removes both, and `set` keeps it.
    sdk::checkpoint_reports handle_checkpoint(const sdk::checkpoint_request& request) const override {
        if (!saved_position_.checkpoint()) return {};
        sdk::checkpoint_reports reports{saved_position_.checkpoint()->handle(request)};
        const bool resets = request.action == sdk::checkpoint_action::reset;
        sdk::checkpoint_report progress = saved_progress_.checkpoint().value().handle(resets ? request : sdk::checkpoint_request{});
        if (!progress.problem.empty()) reports.push_back(std::move(progress));
        return reports;
    }

private:
    // `check --connect` has no state directory, so its absence counts only now.
    void begin_receiving() {
        if (!is_finite() && !saved_position_.checkpoint())
            guarantee_.weakened("the position is not saved; set checkpoint_store or a state directory");
        is_receiving_ = true;
        save_position();
    }

    // No comparison clears such a doubt, since the next cascade is missed too.
    mirror::report with_cascade_doubts(mirror::report response) {
        for (auto& [name, gap] : session_->tables.take_cascade_gaps()) {
            cascade_gaps_.erase(name);
            if (!gap.empty()) cascade_gaps_.emplace(name, std::move(gap));
        }
        for (mirror::table_report& table : response.tables) {
            const auto gap = cascade_gaps_.find({table.schema, table.table});
            if (gap == cascade_gaps_.end() || table.state != mirror::table_state::in_step) continue;
            table.state = mirror::table_state::in_doubt;
            table.reason = gap->second;
        }
        return response;
    }

    void reopen() {
        close();
        open();
    }

    std::unique_ptr<transaction_reader> open_reader(const position& start) {
        const bool is_mariadb = session_->origin.is_mariadb();
        return std::make_unique<transaction_reader>(session_->connect(log_cancellation_), is_mariadb, start, *session_, context_.directory,
                                                    read_ahead_bytes_ / 2);
    }

    // The base class retries a failed reconnection for ever, so a loss that happens later is reported by take().
    void open_stream() {
        if (!was_open_) load_position();
        try {
            loss_cause_ = mirror::pass_cause::rewound_source;
            session_->require_history(position_, log_cancellation_);
            if (is_on_last_server()) loss_cause_ = mirror::pass_cause::lost_changes;
            if (position_.context->id.empty()) is_new_stream_ = true;
            renew_context();
            if (incarnation_) incarnation_->open(*session_, position_, is_new_stream_, log_cancellation_);
            reader_ = open_reader(position_);
        } catch (const history_lost& error) {
            loss_ =
                sdk::join("the binary log does not continue after '", position_.gtids.text(), "', so changes are missing: ", error.what());
            if (!was_open_) require_acceptable_loss();
            return;
        }
        record_origin();
        announcement_ = session_->announce(position_.context->id, announcement_cancellation_);
        if (is_fresh_) saved_progress_.save(skips_existing_rows() ? snapshots::progress_text({}) : "");
        if (is_fresh_ || is_receiving_) save(position_);
        if (is_fresh_ || !was_open_) support::await_state_upload(context_.directory);
        if (is_fresh_ || !was_open_) log_start();
        using enum snapshots::history;
        const snapshots::history past = std::exchange(is_fresh_, false) ? fresh : unfinished;
        start_snapshots(position_.has_rows ? finished : past);
        stream_ = std::make_unique<change_stream>(host_, settings_, *session_, *reader_, encoder_.value(), *snapshot_, backlog_, position_,
                                                  incarnation_.get());
    }

    bool is_on_last_server() const { return position_.context->last_origin == origin_of(session_->origin); }

    void record_origin() {
        auto context = std::make_shared<stream_context>(*position_.context);
        context->origin = origin_of(session_->origin, position_);
        context->last_origin = origin_of(session_->origin);
        position_.context = std::move(context);
    }

    bool skips_existing_rows() const noexcept { return settings_.mode() == capture_mode::capture_new && !position_.has_rows; }

    void log_start() const {
        if (is_fresh_)
            host_.info("a new capture begins after the GTIDs '", position_.gtids.text(), "'; earlier changes are not read",
                       skips_existing_rows() ? ". Set start: earliest to read the existing rows too" : "");
        else
            host_.info("continues from its saved position, after the GTIDs '", position_.gtids.text(), "'",
                       settings_.start_gtids ? "; this overrides start_gtids" : "");
    }

    void load_position() {
        session_->origin.warn_of_unsafe_log(host_);
        const std::string saved = saved_position_.load();
        has_created_position_ = saved.empty();
        is_fresh_ = saved.empty();
        if (!saved.empty())
            position_ = position::parse(saved);
        else if (settings_.start_gtids)
            position_ = position::parse(*settings_.start_gtids);
        else
            position_ = {session_->origin.executed()};
    }

    // Another server may have logged the same transactions in another order.
    void renew_context() {
        const std::string server_id = session_->origin.identity();
        const std::string options =
            sdk::join(settings_.message_count_signature(), ' ', session_->origin.default_database(), ' ', joined(settings_.tables, ","),
                      settings_.exclude_tables.empty() ? "" : " without ", joined(settings_.exclude_tables, ","));
        if (position_.context->server == server_id && position_.context->options == options) return;
        if (position_.context->server != server_id) position_.mark = {};
        const bool continues = position_.context->options == options;
        const std::string id = continues ? position_.context->id : sdk::join(server_id, '/', session_->origin.default_database(), '/');
        stream_context renewed = *position_.context;
        renewed.id = id;
        renewed.server = server_id;
        renewed.options = options;
        name_stream(std::move(renewed), continues);
    }

    // Completes the context's id, and makes it the current one.
    void name_stream(stream_context context, bool continues) {
        std::random_device entropy;
        context.id = sdk::join(lineage_of(context.id), continues ? "+" : "", entropy(), entropy());
        position_.context = std::make_shared<stream_context>(std::move(context));
        position_.partial_messages = 0;
    }

    void start_snapshots(snapshots::history past) {
        const std::string& database = session_->origin.default_database();
        captured_tables& tables = tables_.emplace(settings_, *session_, saved_progress_);
        const events::stream_identity stream{.server = tables.server_kind(),
                                             .database = database,
                                             .source = is_finite() ? database : position_.context->id,
                                             .has_source_metadata = settings_.source_metadata || sdk::environment_asks_for_source(),
                                             .copies = read_mirrored_copies(*session_->database)};
        const snapshots::settings options{
            .logs_cascades = false,
            .has_exact_views = false,
            .past = past,
            .copies_all = settings_.mode() != capture_mode::capture_new,
            .precedes_changes = is_finite() || settings_.initial_snapshot == snapshot_timing::before_changes,
            .start = position_.gtids.text(),
            .mirroring = static_cast<const snapshots::mirror_settings&>(settings_),
            .origin = origin_of(session_->origin, position_),
            .restart_cause = saved_progress_.load().empty() ? position_.context->restart_cause : std::nullopt};
        const events::encoder& encoder = encoder_.emplace(host_, settings_, stream, backlog_);
        snapshot_ = snapshots::start_engine(host_, options, tables, encoder, backlog_, snapshot_cancellation_);
    }

    void require_acceptable_loss() const {
        if (settings_.on_gap == lost_history_action::start_from_now) return;
        if (settings_.on_gap == lost_history_action::repair && settings_.repair && is_on_last_server()) return;
        throw sdk::bad_config(loss_, "; to accept the gap, set on_gap: start_from_now, or run `mqbridge checkpoint reset ", context_.route,
                              " ROUTE_FILE`. ", snapshots::restart_effect);
    }

    void accept_loss() {
        require_acceptable_loss();
        auto context = std::make_shared<stream_context>();
        if (is_on_last_server()) context->origin = position_.context->origin;
        if (settings_.repair) context->restart_cause = loss_cause_;
        position_ = {.gtids = session_->origin.executed(), .context = std::move(context)};
        is_fresh_ = true;
        broker::report_gap(host_, loss_);
        reopen();
        if (!loss_.empty()) throw sdk::bad_config(loss_);
    }

    milliseconds fill(const sdk::receive_call& call) {
        constexpr milliseconds snapshot_poll{10}, idle{100};
        awaits_events_ = false;
        if (is_finite()) return snapshot_->advance({UINT64_MAX}) ? milliseconds{} : snapshot_poll;
        if (stream_->stopped_by()) {
            if (settled_end_ == backlog_.end()) fail_at(*stream_->stopped_by());
            return idle;
        }
        if (call.drains() && !drain_end_) drain_end_ = session_->origin.log_end();
        if (stream_->is_between_transactions() && snapshot_->advance(stream_->point())) return {};
        if (stream_->read(call.max_messages())) return {};
        awaits_events_ = true;
        return snapshot_->is_read() ? idle : snapshot_poll;
    }

    [[noreturn]] void fail_at(const change_stream::obstacle& obstacle) {
        save_position();
        if (incarnation_) incarnation_->stop();
        throw sdk::bad_config(obstacle.description,
                              ". The position is kept; to skip the transaction and lose its changes, run `mqbridge checkpoint set ",
                              context_.route, " ROUTE_FILE --to ", obstacle.gtids_behind, '`');
    }

    bool has_host_store() const noexcept { return support::is_host_store(settings_.checkpoint_store); }

    // Transactions without messages advance the position too, so that it does not expire while the captured tables are idle.
    void save_position_if_due() {
        const milliseconds busy_interval{has_host_store() ? 0 : 100}, idle_interval{5000};
        if (saved_.is_due(has_unsaved_messages_ ? busy_interval : idle_interval)) save_position();
    }

    void save(const position& settled) {
        if (incarnation_) incarnation_->save();
        saved_position_.save(settled.text());
        is_new_stream_ = false;
    }

    void save_position() {
        if (stream_ && is_receiving_) save(stream_->ledger().settled());
        has_unsaved_messages_ = false;
    }

    sdk::host_ref host_;
    capture_settings settings_;
    support::checkpoint_context context_;
    broker::guarantee guarantee_;
    saved_text saved_position_, saved_progress_;
    support::interrupter query_cancellation_, log_cancellation_, snapshot_cancellation_, announcement_cancellation_;
    position position_;
    const std::size_t read_ahead_bytes_;  // shared by the backlog and the reader
    backlog backlog_{read_ahead_bytes_ / 2};
    std::unique_ptr<session> session_;
    std::unique_ptr<connection> announcement_;
    std::unique_ptr<transaction_reader> reader_;
    std::optional<events::encoder> encoder_;
    std::optional<captured_tables> tables_;
    std::unique_ptr<snapshots::engine> snapshot_;
    std::unique_ptr<log_incarnation> incarnation_;
    std::unique_ptr<change_stream> stream_;
    std::map<table_name, std::string> cascade_gaps_;  // they outlive a session
    std::string loss_;
    mirror::pass_cause loss_cause_ = mirror::pass_cause::lost_changes;
    std::optional<log_coordinates> drain_end_;
    std::uint64_t settled_end_ = 0;
    broker::pace saved_, checked_;
    bool is_fresh_ = false;       // `position_` begins a stream, and is not saved yet
    bool is_new_stream_ = false;  // likewise, or it comes from `mqbridge checkpoint set`
    bool has_created_position_ = false, was_open_ = false, is_receiving_ = false;
    bool must_rewind_ = false, awaits_events_ = false, has_unsaved_messages_ = false;
};

}  // namespace

std::unique_ptr<source> make_capture_source(const sdk::context& context, const capture_settings& settings) {
    return std::make_unique<capture_source>(context, settings);
}

}  // namespace mqb::sqlx::mysql
