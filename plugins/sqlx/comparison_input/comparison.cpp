#include "log_observer.hpp"
#include "source_server.hpp"
#include "table_sender.hpp"

namespace mqb::sqlx::comparing {

namespace {

// A round:
//   pinning:  takes the route's settled position.
//   sending:  sends the unfinished tables, and waits until the output has compared them.
//   excusing: sends the log from that position to the present, and finishes each table whose differences are certain.
//   pausing:  lets a running route settle that log. In the next round, the output keeps only the rows that differ again.
//
// Invariant: both sides are read between the two ends of the log. A row without a change in it is therefore not in flight, unless a
// disturbance was noted. Suspects do not outlive a connection, so nothing is resumed.
class comparison_source final : public source {
public:
    comparison_source(sdk::host_ref host, const sdk::json_value& request, std::unique_ptr<source_server> server)
        : host_(host), server_(std::move(server)) {
        if (const sdk::json_value* const tables = request.find("tables"))
            for (const sdk::json_value& name : tables->items) names_.push_back(name.text);
        if (const sdk::json_value* const digests = request.find("digests")) uses_digests_ = digests->boolean;
    }

    void open() override {
        if (!interruption_.empty()) return;
        server_->open(backlog_);
        outlet_.emplace(server_->encoder(), backlog_, server_->origin());
        std::vector<snapshots::listed_table> listed = server_->tables().list_tables();
        std::ranges::move(server_->uncaptured_tables(), std::back_inserter(listed));
        tables_ = select_tables(std::move(listed), names_);
        connect_reader();
    }

    void close() noexcept override {
        if (round_ > 0 && interruption_.empty()) interruption_ = "the connection was lost";
        sender_.reset();
        view_.reset();
        server_->close();
        observer_.reset();
    }

    void interrupt() noexcept override {
        server_->interrupt();
        cancellation_.interrupt();
    }

    void serve() override {
        if (interruption_.empty()) server_->serve();
    }

    milliseconds take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override {
        milliseconds pause{};
        try {
            if (interruption_.empty() && backlog_.size() == 0) pause = advance(call);
        } catch (const sdk::failure& error) { interruption_ = error.what(); }
        if (!interruption_.empty()) throw sdk::bad_config("the comparison was interrupted: ", interruption_);
        backlog_.move_to(to, receipts, call);
        return pause;
    }

    bool is_drained() override {
        return phase_ == phase::ended &&
               std::ranges::all_of(tables_, [](const auto& entry) { return entry.second.answer.result.has_value(); });
    }

    bool record(const receipt& of) override {
        settled_end_ = of.number + 1;
        return true;
    }

    void give_back(const receipt& /*of*/) override { interruption_ = "a message did not reach the output"; }
    void flush() override {}
    void try_permissions() override {}
    bool is_finite() const noexcept override { return true; }
    std::optional<std::string> lag() override { return {}; }

    std::optional<mirror::report> exchange_tables(const mirror::report& request) override {
        for (const mirror::table_report& answer : request.tables) {
            const auto found = tables_.find(table_id{answer.schema, answer.table}.text());
            if (found != tables_.end()) found->second.answer = answer;
        }
        mirror::report response;
        for (const auto& [name, table] : tables_)
            response.tables.push_back(
                {.schema = table.id.schema, .table = table.id.name, .rows_read = table.rows_read, .rows_expected = table.rows_expected});
        return response;
    }

private:
    enum class phase : std::uint8_t { pinning, sending, excusing, pausing, ended };

    static constexpr milliseconds short_pause{5}, long_pause{200};
    static constexpr milliseconds patience{20'000};  // with a lock, and with the route between two rounds
    static constexpr unsigned max_rounds = 4;

    milliseconds advance(const sdk::receive_call& call) {
        switch (phase_) {
            case phase::pinning: return begin_round();
            case phase::sending: return send_tables();
            case phase::excusing: return send_log(call);
            case phase::pausing: return await_route();
            case phase::ended: break;
        }
        return short_pause;
    }

    void connect_reader() {
        view_.reset();
        snapshots::capture& tables = server_->tables();
        view_ = tables.make_view(tables.connect_for_snapshot(cancellation_), {});
        view_->database().set_parameter("lock_timeout", "1s");
    }

    std::vector<compared_table*> unfinished_tables() {
        std::vector<compared_table*> tables;
        for (auto& [name, table] : tables_)
            if (!table.is_finished) tables.push_back(&table);
        return tables;
    }

    milliseconds begin_round() {
        ++round_;
        log_obstacle_ = server_->pin();
        if (!log_obstacle_.empty()) host_.warning(log_obstacle_);
        for (compared_table* const table : unfinished_tables()) table->unlogged = {};
        update_parts();
        note_unfinished_copies();
        current_ = tables_.begin();
        deadline_ = broker::clock::now() + patience;
        phase_ = phase::sending;
        return {};
    }

    void update_parts() {
        for (auto& [name, listed] : select_tables(server_->tables().list_tables(), {})) {
            const auto found = tables_.find(name);
            if (found != tables_.end()) found->second.parts = std::move(listed.parts);
        }
    }

    // Returns whether there are any.
    bool note_unfinished_copies() {
        const std::optional<std::string> text = server_->copy_progress();
        if (!text) return false;
        const snapshots::progress_record copies = snapshots::parse_progress(*text);
        bool has_any = false;
        for (compared_table* const table : unfinished_tables()) {
            if (!table->awaits_rows(copies)) continue;
            table->unlogged.migration = "the route has not finished copying or repairing the table";
            has_any = true;
        }
        return has_any;
    }

    milliseconds send_tables() {
        while (current_ != tables_.end() && current_->second.is_finished) ++current_;
        if (current_ == tables_.end()) {
            if (settled_end_ != backlog_.end()) return short_pause;
            phase_ = phase::excusing;
            return {};
        }
        compared_table& table = current_->second;
        try {
            const milliseconds pause = send_table(table);
            deadline_ = broker::clock::now() + patience;
            return pause;
        } catch (const sdk::failure& error) {
            if (error.answer == sdk::status::retry && broker::clock::now() < deadline_) return long_pause;
            outlet_->send(table, {.kind = mirror::marker_kind::set_aside, .reason = sdk::join("cannot read the source: ", error.what())});
        }
        abandon(table);
        return {};
    }

    milliseconds send_table(compared_table& table) {
        if (table.answer.result) {
            abandon(table);
            return {};
        }
        for (const snapshots::listed_table& part : table.parts)
            if (!part.obstacle.empty()) throw sdk::rejected(part.obstacle);
        if (!sender_) sender_.emplace(table, server_->tables(), *view_, *outlet_, uses_digests_ && round_ == 1);
        const table_sender::state state = sender_->advance();
        if (state == table_sender::state::waiting) return short_pause;
        if (state == table_sender::state::working) return {};
        if (state == table_sender::state::equal) finish(table, {});
        sender_.reset();
        ++current_;
        return {};
    }

    // Only the end of its session stops a scan.
    void abandon(compared_table& table) {
        finish(table, {});
        sender_.reset();
        connect_reader();
        deadline_ = broker::clock::now() + patience;
    }

    milliseconds send_log(const sdk::receive_call& call) {
        log_state state = log_state::ended;
        try {
            if (!observer_ && log_obstacle_.empty() && !unfinished_tables().empty())
                server_->begin_log(observer_.emplace(tables_, backlog_, server_->tables(), view_->database()));
            if (observer_) state = server_->read_log(call);
        } catch (const sdk::failure& error) { log_obstacle_ = sdk::join("cannot read the log from the route's position: ", error.what()); }
        if (state == log_state::ended) end_round();
        return state == log_state::waiting ? short_pause : milliseconds{};
    }

    // PostgreSQL's capture finds a migration by polling, and not at a place in the log.
    void end_round() {
        constexpr milliseconds catalog_poll{2500};
        server_->release();
        observer_.reset();
        update_parts();
        note_unfinished_copies();
        next_round_ = broker::clock::now();
        deadline_ = next_round_ + patience;
        for (compared_table* const table : unfinished_tables()) {
            if (!log_obstacle_.empty() || table->doubt().empty()) finish(*table, log_obstacle_);
            table->follows_migration = !table->unlogged.migration.empty();
            if (table->follows_migration) next_round_ = broker::clock::now() + catalog_poll;
        }
        if (unfinished_tables().empty() || round_ == max_rounds) return end("; verify again later, or use --repair");
        phase_ = phase::pausing;
    }

    milliseconds await_route() {
        const auto now = broker::clock::now();
        if (!server_->is_route_running())
            end("; run the route, and verify again");
        else if (now > deadline_)
            end("; verify again when the route has caught up");
        else if (now >= next_round_ && server_->has_route_caught_up() && !note_unfinished_copies())
            phase_ = phase::pinning;
        return phase_ == phase::pausing ? long_pause : milliseconds{};
    }

    void end(std::string_view advice) {
        for (compared_table* const table : unfinished_tables()) finish(*table, sdk::join(table->doubt(), advice));
        phase_ = phase::ended;
    }

    void finish(compared_table& table, const std::string& doubt) {
        if (!doubt.empty()) outlet_->send(table, {.kind = mirror::marker_kind::doubt, .reason = doubt});
        outlet_->send(table, {.kind = mirror::marker_kind::finish});
        table.is_finished = true;
    }

    sdk::host_ref host_;
    std::vector<std::string> names_;
    bool uses_digests_ = false;
    backlog backlog_;
    table_map tables_;
    std::optional<log_observer> observer_;
    std::unique_ptr<source_server> server_;
    support::interrupter cancellation_;
    std::unique_ptr<snapshots::read_view> view_;
    std::optional<outlet> outlet_;
    std::optional<table_sender> sender_;
    table_map::iterator current_;
    std::string log_obstacle_;
    std::string interruption_;
    broker::clock::time_point deadline_;
    broker::clock::time_point next_round_;
    std::uint64_t settled_end_ = 0;
    unsigned round_ = 0;
    phase phase_ = phase::pinning;
};

}  // namespace

std::unique_ptr<source> make_comparison(sdk::host_ref host, const sdk::json_value& request, std::unique_ptr<source_server> server) {
    return std::make_unique<comparison_source>(host, request, std::move(server));
}

}  // namespace mqb::sqlx::comparing
