#include "source_server.hpp"
#include "sources.hpp"

#include "capture/access.hpp"
#include "capture/replication_stream.hpp"
#include "capture/session.hpp"
#include "capture/slot.hpp"

#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/source_metadata.hpp>

#include <thread>

namespace mqb::sqlx::comparing {

namespace {

// With a temporary slot, a capture keeps its records in memory.
capture_config without_records(capture_config settings) {
    settings.resume = false;
    settings.logical_messages = false;
    return settings;
}

// It streams from a temporary copy of the route's slot, which the server drops with the session.
class postgres_server final : public source_server {
public:
    postgres_server(const sdk::context& context, const capture_config& settings)
        : host_(context.host()), settings_(without_records(observing_settings(settings))),
          route_records_(support::checkpoint_context(context), settings), records_(support::checkpoint_context(context), settings_),
          route_repairs_(settings.repair) {}

    void open(backlog& messages) override {
        backlog_ = &messages;
        broker::reread_secrets(settings_);
        try_servers(settings_, [&](const std::string& url) {
            url_ = url;
            database_ = open_capture_session(settings_, url, postgres::role::reader, query_cancellation_);
        });
        settings_.status_interval_ms = static_cast<int>(status_interval(*database_, settings_).count());
        if (!has_publication(*database_, settings_.publication))
            throw sdk::bad_config("the publication ", broker::quoted(settings_.publication), " does not exist; run the route first");
        selection_.emplace(host_, settings_, *database_);
        load_tables();
        const std::string name = answer_to("SELECT current_database()");
        const events::stream_identity stream{.database = name,
                                             .source = has_log() ? sdk::join(origin(), '/', settings_.slot_name) : "postgres/" + name,
                                             .slot = settings_.slot_name,
                                             .has_source_metadata = settings_.source_metadata || sdk::environment_asks_for_source(),
                                             .copies = read_mirrored_copies(*database_)};
        format_.emplace(host_, settings_, stream, messages);
    }

    void close() noexcept override {
        end_session();
        tables_.reset();
        selection_.reset();
        database_.reset();
    }

    void interrupt() noexcept override {
        query_cancellation_.interrupt();
        log_cancellation_.interrupt();
    }

    void serve() override {
        if (stream_) stream_->report();
    }

    snapshots::capture& tables() override { return tables_.value(); }
    const events::encoder& encoder() const override { return format_.value(); }
    std::string origin() override { return origin_of(*database_); }

    std::vector<snapshots::listed_table> uncaptured_tables() override {
        if (!settings_.names_tables()) return {};
        std::vector<snapshots::listed_table> missing;
        const std::vector<published_table> published = selection_.value().tables();
        for (const std::string& name : settings_.listed_tables()) {
            const std::optional<table_description> named = database_->describe(name);
            if (!named || is_excluded(settings_, named->location)) continue;
            const auto is_part = [&](const published_table& table) { return table.id == named->location || table.root == named->location; };
            if (std::ranges::none_of(published, is_part))
                missing.push_back({.id = named->location, .obstacle = "the publication lacks the table; add it with ALTER PUBLICATION"});
        }
        return missing;
    }

    std::string pin() override {
        if (!has_log()) return {};
        const std::string subject = sdk::join("the replication slot ", broker::quoted(settings_.slot_name));
        const std::optional<route_slot> slot = find_slot();
        if (!slot) return subject + " is missing or invalidated, so the route's position is unknown; run the route";
        try {
            copy_slot(slot->name);
        } catch (const sdk::failure& error) {
            const std::string_view advice =
                has_sqlstate(error, "53400") ? "; a comparison needs one free slot in max_replication_slots" : "";
            return sdk::join("cannot copy ", subject, " to read the changes in flight: ", error.what(), advice);
        }
        load_tables();
        return await_visible_commits();
    }

    std::optional<std::string> copy_progress() override {
        if (settings_.mode() != capture_mode::capture_all) return {};
        std::string text = route_records_.snapshot.load();
        const std::optional<route_slot> slot = find_slot();
        const bool is_first_copy = slot && slot->name != settings_.slot_name;
        if (text.empty() && !is_first_copy) return {};
        return text;
    }

    // With asynchronous commits, a visible change may not be flushed. A transaction with an id makes an idle server flush it.
    void begin_log(snapshots::engine& observer) override {
        if (!has_log()) return;
        end_ = parse_lsn(answer_to("SELECT pg_current_wal_insert_lsn()")).value();
        if (parse_lsn(answer_to("SELECT pg_current_wal_flush_lsn()")) < end_) database_->execute("SELECT pg_current_xact_id()");
        observer_ = &observer;
        tables_.value().check_if_due(observer, omissions_);
        order_.emplace(*replication_, 1);  // the output does not compare positions, so the timeline does not matter
        changes_.emplace(settings_, *database_, *tables_, format_.value(), observer, *order_);
        stream_.emplace(settings_, copy_name_, *replication_, selection_.value(), *backlog_, backlog_->end(), start_, settled_history{},
                        partial_transaction{}, nullptr);
    }

    log_state read_log(const sdk::receive_call& call) override {
        if (!stream_) return log_state::ended;
        const bool has_more = stream_->read(changes_.value(), *observer_, call);
        stream_->settled(backlog_->end());
        if (stream_->received() >= end_) {
            tables_.value().reach(UINT64_MAX, *observer_);
            return log_state::ended;
        }
        if (!has_more && asked_.is_due(milliseconds(10))) stream_->request_position();
        return has_more ? log_state::has_more : log_state::waiting;
    }

    // The next copy may need the place of this one.
    void release() override {
        constexpr int max_attempts = 500;
        end_session();
        const statement copy = database_->sql("SELECT 1 FROM pg_replication_slots WHERE slot_name = ") << value{type::text, copy_name_};
        for (int attempt = 0; attempt < max_attempts && !database_->rows(copy).empty(); ++attempt)
            std::this_thread::sleep_for(milliseconds(10));
    }

    bool is_route_running() override { return find_slot().value_or(route_slot{}).is_active; }
    bool has_route_caught_up() override { return find_slot().value_or(route_slot{}).position >= end_; }

private:
    struct route_slot {
        std::string name;
        lsn position = 0;
        bool is_active = false;
    };

    bool has_log() const noexcept { return settings_.mode() != capture_mode::snapshot; }
    std::string answer_to(std::string_view query) { return database_->rows(database_->sql(query)).at(0).at(0); }

    // The route can settle a commit that no query sees until a synchronous standby has confirmed it. Returns why one may remain.
    std::string await_visible_commits() {
        const statement query = database_->sql(
            "SELECT pid, backend_xid, xact_start FROM pg_stat_activity WHERE current_setting('synchronous_standby_names') <> '' "
            "AND datname = current_database() AND (wait_event = 'SyncRep' OR (state IS NULL AND backend_xid IS NOT NULL))");
        const text_rows waiting = database_->rows(query);
        const auto have_ended = [&] {
            const text_rows present = database_->rows(query);
            return std::ranges::find_first_of(present, waiting) == present.end();
        };
        if (await_standby(have_ended)) return {};
        return "a commit may be waiting for a synchronous standby; verify again later, and grant pg_read_all_stats to rule out open "
               "transactions";
    }

    // The route saves a table's new shape after the pass that it calls for, so the shapes must be loaded before the progress.
    void load_tables() {
        records_.schema.save(route_records_.schema.load());
        records_.layouts.save(route_repairs_ ? route_records_.layouts.load() : "");
        tables_.emplace(host_, settings_, url_, *database_, selection_.value(), records_);
    }

    std::optional<route_slot> find_slot() {
        const std::string pending_name = settings_.slot_name + "_snapshot";
        statement query = database_->sql("SELECT slot_name, confirmed_flush_lsn, active FROM pg_replication_slots WHERE slot_name IN (");
        query << value{type::text, settings_.slot_name} << ", " << value{type::text, pending_name}
              << ") AND database = current_database() AND wal_status <> 'lost' ORDER BY 1";
        const text_rows rows = database_->rows(query);
        if (rows.empty()) return {};
        return route_slot{rows[0][0], parse_lsn(rows[0][1]).value_or(0), rows[0][2] == "true"};
    }

    void copy_slot(const std::string& name) {
        replication_ = open_capture_session(settings_, url_, postgres::role::replication, log_cancellation_);
        const std::string copy = sdk::join("SELECT * FROM pg_copy_logical_replication_slot(", postgres_constant(name),
                                           ", 'mqb_verify_' || pg_backend_pid(), true)");
        replication_->simple_query(copy, [&](columns, values row) {
            copy_name_ = row[0].data;
            start_ = parse_lsn(row[1].data).value_or(0);
        });
    }

    void end_session() noexcept {
        stream_.reset();
        changes_.reset();
        replication_.reset();
    }

    sdk::host_ref host_;
    capture_config settings_;
    capture_records route_records_;
    capture_records records_;
    const bool route_repairs_;
    support::interrupter query_cancellation_;
    support::interrupter log_cancellation_;
    std::unique_ptr<postgres> database_;
    std::unique_ptr<postgres> replication_;
    backlog* backlog_ = nullptr;
    snapshots::engine* observer_ = nullptr;
    omission_report omissions_{host_, settings_};
    std::optional<table_selection> selection_;
    std::optional<captured_tables> tables_;
    std::optional<events::encoder> format_;
    std::optional<stream_order> order_;
    std::optional<change_encoder> changes_;
    std::optional<replication_stream> stream_;
    std::string url_;
    std::string copy_name_;
    lsn start_ = 0;
    lsn end_ = 0;
    broker::pace asked_;
};

}  // namespace

std::unique_ptr<source> make_source(const sdk::context& context, const capture_config& settings) {
    return make_comparison(context.host(), settings.comparison.value(), std::make_unique<postgres_server>(context, settings));
}

}  // namespace mqb::sqlx::comparing
