#include "source_server.hpp"
#include "sources.hpp"

#include "mysql/access.hpp"
#include "mysql/captured_tables.hpp"
#include "mysql/change_stream.hpp"
#include "snapshot/read_view.hpp"

#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/source_metadata.hpp>

namespace mqb::sqlx::comparing {

namespace {

// It reads the binary log from the route's checkpoint, which is never ahead of the target.
class mysql_server final : public source_server {
public:
    mysql_server(const sdk::context& context, const mysql::capture_settings& settings)
        : host_(context.host()), settings_(observing_settings(settings)), context_(context),
          saved_position_(context_, settings_, "mysql_cdc:", mysql::position::parse),
          saved_progress_(context_, settings_, "mysql_cdc_snapshot:", snapshots::validate_progress) {}

    void open(backlog& messages) override {
        backlog_ = &messages;
        broker::reread_secrets(settings_);
        try_servers(settings_, [&](const std::string& url) {
            session_ = std::make_unique<mysql::session>(host_, settings_, url, query_cancellation_);
        });
        session_->tables.check();
        tables_.emplace(settings_, *session_, saved_progress_);
        start_ = route_position();
        const std::string& database = session_->origin.default_database();
        const events::stream_identity stream{.server = tables_->server_kind(),
                                             .database = database,
                                             .source = start_ && !start_->context->id.empty() ? start_->context->id : database,
                                             .has_source_metadata = settings_.source_metadata || sdk::environment_asks_for_source(),
                                             .copies = read_mirrored_copies(*session_->database)};
        format_.emplace(host_, settings_, stream, messages);
    }

    void close() noexcept override {
        release();
        tables_.reset();
        session_.reset();
    }

    void interrupt() noexcept override {
        query_cancellation_.interrupt();
        log_cancellation_.interrupt();
    }

    // The server would close a session that is idle for the whole comparison.
    void serve() override {
        if (session_ && used_.is_due(std::chrono::seconds(2))) session_->database->execute("DO 0");
    }

    snapshots::capture& tables() override { return tables_.value(); }
    const events::encoder& encoder() const override { return format_.value(); }

    // The checkpoint names the first server, which counts only if this one has taken over from it.
    std::string origin() override {
        const std::string present = mysql::origin_of(session_->origin);
        const bool continues = load_start().empty();
        return start_ && (continues || start_->context->last_origin == present) ? mysql::origin_of(session_->origin, *start_) : present;
    }

    std::string pin() override {
        const std::string obstacle = load_start();
        return obstacle.empty() && start_ ? await_visible_commits() : obstacle;
    }

    std::optional<std::string> copy_progress() override {
        if (settings_.mode() != capture_mode::capture_all) return {};
        return saved_progress_.load();
    }

    void begin_log(snapshots::engine& observer) override {
        if (!start_) return;
        end_ = session_->origin.log_end();
        reader_.emplace(session_->connect(log_cancellation_), session_->origin.is_mariadb(), *start_, *session_, context_.directory);
        stream_.emplace(host_, settings_, *session_, *reader_, format_.value(), observer, *backlog_, *start_, nullptr);
    }

    log_state read_log(const sdk::receive_call& call) override {
        if (!stream_) return log_state::ended;
        const bool has_more = stream_->read(call.max_messages());
        if (stream_->stopped_by()) throw sdk::rejected(stream_->stopped_by()->description);
        stream_->ledger().settle(backlog_->end());
        if (!stream_->has_passed(end_)) return has_more ? log_state::has_more : log_state::waiting;
        passed_ = stream_->ledger().settled().gtids;
        return log_state::ended;
    }

    void release() noexcept override {
        stream_.reset();
        reader_.reset();
    }

    bool is_route_running() override {
        const std::optional<mysql::position> saved = route_position();
        if (!saved) return false;
        return !session_->database->rows(mariadb_dialect().capture_query(saved->context->id).value()).empty();
    }

    bool has_route_caught_up() override {
        const std::optional<mysql::position> saved = route_position();
        return saved && saved->gtids.contains(passed_);
    }

private:
    // Returns why the log cannot be read from there.
    std::string load_start() {
        if (settings_.mode() == capture_mode::snapshot) return {};
        start_ = route_position();
        if (!start_) return "the route has no saved position here; use its state directory, or run the route";
        try {
            session_->require_history(*start_, log_cancellation_);
        } catch (const mysql::history_lost& error) {
            return sdk::join("the binary log does not continue at the route's position: ", error.what());
        }
        return {};
    }

    // With semi-synchronous replication, the route can settle a commit that no query sees yet. Returns why one remains.
    std::string await_visible_commits() {
        const mysql::log_coordinates end = session_->origin.log_end();
        const snapshots::stream_point point{.offset = end.offset, .file = end.file, .gtids = start_.value().gtids.text()};
        support::interrupter cancellation;
        const auto view = tables().make_view(tables().connect_for_snapshot(cancellation), {});
        if (await_standby([&] { return view->open(point).empty(); })) return {};
        return "a commit may be waiting for a synchronous standby; verify again later";
    }

    std::optional<mysql::position> route_position() {
        const std::string text = saved_position_.load();
        return text.empty() ? std::nullopt : std::optional(mysql::position::parse(text));
    }

    sdk::host_ref host_;
    mysql::capture_settings settings_;
    support::checkpoint_context context_;
    mysql::saved_text saved_position_;
    mysql::saved_text saved_progress_;
    support::interrupter query_cancellation_;
    support::interrupter log_cancellation_;
    backlog* backlog_ = nullptr;
    std::unique_ptr<mysql::session> session_;
    std::optional<mysql::captured_tables> tables_;
    std::optional<events::encoder> format_;
    std::optional<mysql::transaction_reader> reader_;
    std::optional<mysql::change_stream> stream_;
    std::optional<mysql::position> start_;
    mysql::log_coordinates end_;
    binlog::gtid_set passed_;
    broker::pace used_;
};

}  // namespace

std::unique_ptr<source> make_source(const sdk::context& context, const mysql::capture_settings& settings) {
    return make_comparison(context.host(), settings.comparison.value(), std::make_unique<mysql_server>(context, settings));
}

}  // namespace mqb::sqlx::comparing
