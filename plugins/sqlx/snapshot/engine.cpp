#include "engine.hpp"

#include "overlay.hpp"
#include "passes.hpp"
#include "range_reader.hpp"

#include "mirror/pass_rows.hpp"
#include "sql/row_position.hpp"

#include <mqb/base/hex.hpp>

#include <thread>

namespace mqb::sqlx::snapshots {

namespace {

constexpr milliseconds reading_turn{1000}, listing_interval{2000}, stall_warning_interval{10'000};
constexpr std::size_t max_page_bytes = 4 << 20;
// After the order of a change, it sorts before each of its messages.
constexpr char before_change = '-';

// The snapshot and the stream take turns:
//   closed:      the stream runs. A view opens between two transactions.
//   catching_up: the stream runs until it has passed all that the view shows. Changes that the view does not show go to the overlay.
//   reading:     the stream waits while rows are pushed, for one turn or to the end of a table without a key or with cyclic cascades.
//
// Invariants:
// 1. A view shows every change that was passed on before it opened. With the overlay, a pushed row is therefore exactly the row at
//    that place of the stream. A view for which this is in doubt is closed before it yields a row.
// 2. Every row of a table has been delivered as a whole, or lies in an unread range. A change that moves a row without carrying all of
//    it adds a range, which is saved before the change is delivered.
// 3. A table stops being pending after its parents are settled and before its view opens, unless that view shows all changes so far.
// 4. The rows of a pass come from views that show all changes before its `begin`, since the overlay omits the rows of such changes.
class range_engine final : public engine {
public:
    range_engine(sdk::host_ref host, settings options, capture& source, const events::encoder& encoder, const backlog& messages,
                 support::interrupter& cancellation)
        : host_(host), options_(std::move(options)), source_(source), encoder_(encoder), backlog_(messages), cancellation_(cancellation),
          schedule_(host, options_, source), settled_end_(messages.end()), is_first_row_(options_.past == history::fresh),
          holds_stream_(options_.copies_all && options_.precedes_changes && options_.past == history::fresh) {
        unread_.text(mirror::unread_key, "true");
        pending_.append(unread_.view()).text(pending_key, "true");
        restart_.text(restart_key, "true");
        if (!options_.copies_all || options_.exported_snapshot.empty()) return;
        view_ = source.make_view(source.connect_for_snapshot(cancellation), options_.exported_snapshot);
        phase_ = phase::catching_up;
    }

    sdk::metadata_view observe(const events::table_definition& table, const events::change& change) override {
        if (!schedule_.is_listed() || is_new(table)) list_tables();
        if (notices_.has_unsent()) send_notices(change.position.text, sdk::join(change.position.order, before_change));
        if (schedule_.queue().empty()) return {};
        const std::string name = table_id{table.schema, table.name}.text();
        const bool cascades = note_moved_rows(name, table, change);
        if (cascades) warn_of_cascade_in_cycle(name);
        if (!view().sees(change.position) && phase_ != phase::closed) note_unseen(name, table, change, cascades);
        const table_progress* const state = schedule_.find(name);
        if (state == nullptr) return {};
        if (cascades && state->pass.replaces_table && !state->pass.misses_cascades) {
            schedule_.amend(name, [](table_progress& entry) { entry.pass.misses_cascades = true; });
            schedule_.save();
        }
        const bool may_not_fit = state->pass.replaces_table && !state->pass.is_begun;
        if (state->is_pending || may_not_fit) return pending_.view();
        const bool is_copied = !state->unread.empty() && (!state->pass.exists() || state->pass.is_copy);
        return is_copied ? unread_.view() : sdk::metadata_view{};
    }

    bool is_due(std::string_view file, std::uint64_t offset) const override {
        if (notices_.has_unsent()) return true;
        if (phase_ != phase::closed) return view_->is_reached(file, offset);
        return !is_read() && broker::clock::now() >= next_attempt_;
    }

    bool advance(const stream_point& point) override {
        if (!schedule_.is_listed()) list_tables();
        start_due_passes();
        if (notices_.has_unsent()) {
            send_notices(point.text, point.order);
            return true;
        }
        end_long_turn();
        if (!is_due(point.file, point.offset)) return false;
        if (phase_ == phase::closed && !open_view(point)) return false;
        if (!view_->is_reached(point.file, point.offset)) return false;
        if (phase_ == phase::catching_up && !begin_turn()) return false;
        const std::string name = schedule_.queue().front();
        try {
            if (!reader_ && !begin_table(point)) return phase_ == phase::reading;
            read_page(point);
        } catch (const sdk::failure& error) {
            if (!is_refusal(error) || !schedule_.listing().contains(name) || !passes_.give_up(name, error.what())) throw;
            replan();
        }
        schedule_.settle(settled_end_);
        return true;
    }

    void settled(std::uint64_t end) override {
        settled_end_ = end;
        notices_.settle(end);
        schedule_.settle(end);
    }

    void serve() override {
        if (!schedule_.is_listed()) return;
        end_long_turn();
        schedule_.settle(settled_end_);
        if (options_.copies_all && phase_ != phase::reading && listed_.is_due(listing_interval)) {
            streamed_.clear();
            list_tables();
        }
    }

    void save() override { schedule_.save(); }

    std::vector<std::string> request(std::span<const std::string> names) override {
        list_tables();
        std::vector<std::string> tables;
        if (names.empty()) tables = schedule_.tables_named({});
        for (const std::string& name : names) {
            const std::vector<std::string> matches = schedule_.tables_named(name);
            if (name.empty() || matches.empty()) throw sdk::rejected("the input does not capture a table ", broker::quoted(name));
            if (matches.size() > 1) throw sdk::rejected(broker::quoted(name), " can mean ", joined(matches, " or "), "; add the schema");
            tables.push_back(matches.front());
        }
        for (const std::string& table : tables)
            passes_.read_again(table, mirror::pass_cause::request, "`mqbridge snapshot` has asked for it");
        replan();
        return tables;
    }

    void read_all_again() override {
        list_tables();
        for (const std::string& table : schedule_.tables_named({}))
            passes_.read_again(table, mirror::pass_cause::schedule, "snapshot_at_start is set");
        replan();
    }

    void read_again(const table_id& table) override {
        list_tables();
        if (schedule_.find(table.text()) == nullptr) return;
        passes_.read_again(table.text(), mirror::pass_cause::missed_changes, "a statement has changed its rows without logging them");
        replan();
    }

    void created(const table_id& table) override {
        if (!options_.copies_all) return;
        list_tables();
        if (options_.mirroring.repair) return;  // the listing has begun its copy
        schedule_.skip(table.text());
        replan();
    }

    void repair(const table_id& table, mirror::pass_cause cause, const std::string& reason) override {
        list_tables();
        for (const std::string& name : parts_of(table)) passes_.repair(name, cause, reason);
        replan();
    }

    // The catalog is read in another session, which must not wait behind the locks of a view.
    void announce(events::table_definition table, mirror::marker content) override {
        list_tables();
        const std::string name = table_id{table.schema, table.name}.text();
        if (!content.edits.empty() && schedule_.find(name) != nullptr) passes_.restart(name);
        notices_.add(std::move(table), content);
        replan();
    }

    void set_aside(const table_id& table, const std::string& reason) override {
        list_tables();
        for (const std::string& name : parts_of(table)) passes_.set_aside(name, reason);
        replan();
    }

    mirror::report exchange(const mirror::report& request) override {
        if (request.action == mirror::report_action::repair) {
            request_repairs(request);
        } else if (can_end_turn()) {
            bool has_new_pass = false;
            for (const mirror::table_report& output : request.tables)
                if (passes_.follow_output(output)) has_new_pass = true;
            if (has_new_pass) replan();
        }
        return {.tables = passes_.report()};
    }

    void end_schedule() noexcept override { is_draining_ = true; }

    bool holds_locks() const noexcept override { return phase_ == phase::reading; }
    bool is_read() const noexcept override { return schedule_.is_listed() && schedule_.queue().empty() && !notices_.has_unsent(); }
    bool is_finished() const noexcept override { return is_read() && schedule_.is_saved(); }

private:
    enum class phase : std::uint8_t { closed, catching_up, reading };

    // The table itself, or its partitions if they are captured instead.
    std::vector<std::string> parts_of(const table_id& table) const {
        std::vector<std::string> names;
        for (const auto& [name, listed] : schedule_.listing())
            if (listed.id == table || (!table.name.empty() && listed.root == table)) names.push_back(name);
        return names;
    }

    void request_repairs(const mirror::report& request) {
        list_tables();
        std::vector<std::string> names;
        if (request.tables.empty()) names = schedule_.tables_named({});
        for (const mirror::table_report& wanted : request.tables) {
            const table_id table{wanted.schema, wanted.table};
            const std::vector<std::string> parts = parts_of(table);
            if (parts.empty()) throw sdk::rejected("the input does not capture a table ", table.text());
            names.insert(names.end(), parts.begin(), parts.end());
        }
        for (const std::string& name : names)
            passes_.repair(name, mirror::pass_cause::request, "`mqbridge verify` has asked for it", request.consent);
        replan();
    }

    void start_due_passes() {
        if (phase_ != phase::closed) return;
        if (passes_.end_pauses()) plan();
        if (!is_read() || has_ended_schedule_) return;
        has_ended_schedule_ = is_draining_;
        if (!passes_.is_round_due()) return;
        list_tables();
        passes_.start_round();
        plan();
    }

    void push_marker(const events::table_definition& table, mirror::marker content, std::string_view text, std::string_view order) {
        content.origin = options_.origin;
        content.identity = source_.identify({table.schema, table.name});
        encoder_.add_marker(table, content, {.text = text, .order = next_order(order)});
    }

    void send_notices(std::string_view text, std::string_view order) {
        notices_.send(
            [&](const events::table_definition& table, mirror::marker content) { push_marker(table, std::move(content), text, order); });
    }

    // It is true once for each listing interval, since the table may be gone.
    bool is_new(const events::table_definition& table) {
        if (!options_.copies_all || !streamed_[table.schema].insert(table.name).second) return false;
        return schedule_.find(table_id{table.schema, table.name}.text()) == nullptr;
    }

    read_view& view() {
        if (view_) return *view_;
        view_ = source_.make_view(source_.connect_for_snapshot(cancellation_), {});
        return *view_;
    }

    // Only an exported view is open before the first listing.
    void list_tables() {
        const bool was_listed = schedule_.is_listed();
        const bool has_changed = schedule_.list_tables();
        if (!passes_.follow_listing() && !has_changed) return;
        const bool keeps_view = !was_listed && phase_ != phase::closed && source_.shows_listed_tables(view_->database());
        if (!keeps_view) close_view();
        plan();
    }

    void replan() {
        close_view();
        plan();
    }

    void plan() {
        if (schedule_.has_unread_rows() || passes_.has_undefined_tables()) references_ = references(view().database());
        passes_.plan(references_);
        if (schedule_.queue().empty()) return disconnect();
        if (!schedule_.current().pass.is_periodic) next_attempt_ = {};
        view().expect(schedule_.queue());
        stalled_.restart();
    }

    void disconnect() {
        close_view();
        view_.reset();
        holds_stream_ = false;
    }

    // Returns whether the change may have updated rows of other tables that the log does not show.
    bool note_moved_rows(const std::string& name, const events::table_definition& table, const events::change& change) {
        const bool has_partial_new_row =
            !change.unchanged.empty() && (change.what == events::operation::insert || events::changes_key(table, change));
        if (has_partial_new_row && schedule_.find(name) != nullptr) {
            key_range range;
            for (const std::size_t index : table.key)
                range.equal[table.columns[index].name] = encode_position(change.after.subspan(index, 1));
            schedule_.add_moved_rows(name, range);
        }
        if (options_.logs_cascades) return false;
        const auto effects = references_.cascades(table, change);
        for (const auto& [child, cells] : effects) {
            const table_progress* const state = schedule_.find(child);
            if (state == nullptr) continue;
            for (const auto& [column_name, cell] : cells)
                if (const auto part = std::ranges::find(state->key, column_name, lower_case); part != state->key.end())
                    schedule_.add_moved_rows(child, {.equal = {{*part, encode_position({&cell, 1})}}});
        }
        return !effects.empty() || change.what == events::operation::remove;
    }

    // In a cycle, a copy can have a row without its parent, and then cannot repeat a cascade from that parent.
    void warn_of_cascade_in_cycle(const std::string& changed) {
        const std::string& current = schedule_.queue().front();
        const pass_progress& pass = schedule_.current().pass;
        if (warned_cycle_ == current || (pass.exists() && !pass.is_copy)) return;
        const std::set<std::string> ancestors = references_.ancestors(current);
        if (!ancestors.contains(current) || !ancestors.contains(changed)) return;
        if (ancestors.size() == 1 && schedule_.current().is_pending) return;
        warned_cycle_ = current;
        host_.warning("a row of ", changed, " was deleted or got a new key during the snapshot of ", current,
                      ", whose foreign keys form a cycle; if they cascade, a mirror may keep outdated rows. To repair it, empty its copies "
                      "of these tables, which loses any rows that only they have, and run `mqbridge snapshot`");
    }

    // MySQL cannot tell whether the view shows such a change after all, which matters if rows have no key.
    void note_unseen(const std::string& name, const events::table_definition& table, const events::change& change, bool cascades) {
        shows_all_changes_ = false;
        bool is_usable = !cascades || !ancestors_.contains(name);
        if (is_usable && name == schedule_.queue().front())
            is_usable = (options_.has_exact_views || !table.key.empty()) && overlay_.add(table, change);
        if (is_usable) return;
        ++conflicts_;
        postpone("concurrent changes of " + name + " conflict with it", milliseconds{});
    }

    bool open_view(const stream_point& point) {
        constexpr milliseconds retry{20};
        if (!schedule_.begin_current()) {
            next_attempt_ = broker::clock::now() + retry;
            return false;
        }
        ancestors_ = references_.ancestors(schedule_.queue().front());
        support::interrupter cancellation;
        const std::unique_ptr<connection> barrier = exclude_writers(cancellation);
        std::string obstacle = view().open(point);
        // The stream's last transaction usually becomes visible in a moment. If the stream went on, there would be another.
        for (milliseconds pause{1}; !obstacle.empty() && obstacle != obstacle_ && pause < milliseconds(500); pause *= 4) {
            std::this_thread::sleep_for(pause);
            obstacle = view_->open(point);
        }
        obstacle_ = obstacle;
        if (!obstacle.empty()) {
            postpone(obstacle, 10 * retry);
            return false;
        }
        phase_ = phase::catching_up;
        if (!view_->is_reached(point.file, point.offset)) view_->hasten([&] { return source_.connect_for_snapshot(cancellation); });
        return true;
    }

    // The last resort on MySQL, if no view has been free of conflicts. The writers wait for as long as the result exists.
    std::unique_ptr<connection> exclude_writers(support::interrupter& cancellation) {
        constexpr unsigned max_conflicts = 20;
        if (options_.has_exact_views || conflicts_ < max_conflicts) return nullptr;
        conflicts_ = 0;
        std::set<std::string> tables = ancestors_;
        tables.insert(schedule_.queue().front());
        std::unique_ptr<connection> session = source_.connect_for_snapshot(cancellation);
        lock_failure_ = source_.exclude_writers(*session, tables);
        return session;
    }

    void close_view() {
        // Only the end of its session stops a scan.
        if (reader_ && !reader_->has_key())
            view_.reset();
        else if (phase_ != phase::closed)
            view_->close();
        reader_.reset();
        overlay_ = {};
        shows_all_changes_ = true;
        phase_ = phase::closed;
    }

    void postpone(const std::string& reason, milliseconds pause) {
        close_view();
        next_attempt_ = broker::clock::now() + pause;
        if (stalled_.is_due(stall_warning_interval))
            host_.warning("the snapshot of ", schedule_.queue().front(), " is waiting because ", reason, lock_failure_);
    }

    bool can_end_turn() const {
        if (phase_ != phase::reading) return true;
        return !holds_stream_ && (!reader_ || (reader_->has_key() && !cascades_in_cycle_));
    }

    void end_long_turn() {
        const bool continues_cycle = cascades_in_cycle_ && !schedule_.queue().empty() && !schedule_.current().pass.is_periodic;
        if (phase_ == phase::reading && can_end_turn() && !continues_cycle && broker::clock::now() >= turn_end_) close_view();
    }

    void postpone_for_table(const std::string& name) {
        postpone(name + " is locked or being altered", reading_turn);
        list_tables();
    }

    // A view that is meant to last locks all tables at once, so that a TRUNCATE cannot end it.
    bool begin_turn() {
        phase_ = phase::reading;
        turn_end_ = broker::clock::now() + reading_turn;
        if (!holds_stream_) return true;
        const auto busy =
            std::ranges::find_if(schedule_.queue(), [&](const std::string& name) { return !view_->lock(table_id::parse(name)); });
        if (busy != schedule_.queue().end()) postpone_for_table(*busy);
        return phase_ == phase::reading;
    }

    bool begin_table(const stream_point& point) {
        if (point.has_stream() && !schedule_.begin_current()) {
            std::this_thread::sleep_for(milliseconds(2));  // the capture calls again at once
            return false;
        }
        const std::string name = schedule_.queue().front();
        const table_id id = table_id::parse(name);
        std::optional<table_query> table;
        try {
            if (view_->lock(id)) table = source_.describe_table(view_->database(), id);
        } catch (const sql_error& error) {
            if (error.answer != sdk::status::retry) throw;  // the description can need the lock of another table
        }
        if (!table || !overlay_.fits(table->definition)) {
            postpone_for_table(name);
            return false;
        }
        range_reader& reader = reader_.emplace(*view_, *table, page_);
        cascades_in_cycle_ =
            !options_.logs_cascades && !table->definition.foreign_keys.empty() && references_.ancestors(name).contains(name);
        const bool has_new_key = schedule_.use_key(reader.key_names(), reader.key_types());
        // A work table cannot repeat a cascade from a row that it still lacks.
        const bool may_miss_cascades = cascades_in_cycle_ && schedule_.current().is_partly_read();
        if (has_new_key || !reader.has_key() || may_miss_cascades) passes_.restart(name);
        const bool is_resumed = schedule_.current().is_partly_read();
        if (!is_resumed) expect_rows(id);
        unmarked_rows_ = 0;
        if (!enter_pass(table->definition, point)) return false;
        if (std::exchange(announced_, name) != name) host_.info(is_resumed ? "resuming" : "starting", " the snapshot of ", name);
        table_encoder_ = encoder_.prepare(std::move(table->definition));
        adjust_ = std::move(table->adjust);
        row_filter_ = table->filter_hash();
        table_rows_ = is_resumed ? 1 : 0;
        conflicts_ = 0;
        lock_failure_.clear();
        if (has_pass_rows_) source_.check_partitions(id, *this);
        return reader_.has_value();
    }

    void expect_rows(const table_id& table) {
        const std::uint64_t estimate = source_.estimate_rows(view_->database(), table);
        schedule_.amend(table.text(), [&](table_progress& state) { state.rows_expected = estimate; });
    }

    // Begins the table's pass, if that is due. False if its rows need a later view.
    bool enter_pass(const events::table_definition& table, const stream_point& point) {
        const pass_progress& pass = schedule_.current().pass;
        has_pass_rows_ = pass.exists() && !pass.is_copy;
        if (!has_pass_rows_) return true;
        if (!table.root_name.empty()) throw sdk::rejected("it is a partition; set publish_via_partition_root for its publication");
        if (pass.is_begun) return true;
        schedule_.save();  // an id that it replaces must not be resumed
        push_marker(table, passes_.marker_of_current(mirror::marker_kind::begin), point.text, point.order);
        schedule_.mark_begun(backlog_.end());
        if (shows_all_changes_ || table.key.empty()) return true;
        close_view();
        return false;
    }

    void mark_progress(std::string after) { schedule_.mark(std::move(after), backlog_.end(), std::exchange(unmarked_rows_, 0)); }

    // In rows per second; 0 for no limit.
    std::uint64_t current_rate() const {
        if (!schedule_.current().pass.is_periodic) return 0;
        return static_cast<std::uint64_t>(options_.mirroring.verify_rows_per_second.value_or(0));
    }

    // The stream runs during the pause, which must be worth a new view.
    void pause_after(std::uint64_t rows, std::uint64_t rate, broker::clock::time_point start) {
        constexpr milliseconds min_pause{200};
        next_attempt_ = std::max(next_attempt_, start) + std::chrono::microseconds(rows * 1'000'000 / rate);
        if (next_attempt_ > broker::clock::now() + min_pause) turn_end_ = {};
    }

    // Ranges of moved rows come first. They are read together, so that new ones cannot keep the rest of the table waiting.
    void read_page(const stream_point& point) {
        stalled_.restart();
        while (backlog_.has_room(max_page_bytes)) {
            const bool is_last_range = schedule_.current().unread.size() == 1;
            if (!read_range(point, is_last_range)) return;
            if (is_last_range) return end_table(point);
            mark_progress({});
        }
    }

    bool read_range(const stream_point& point, bool is_last_range) {
        constexpr std::size_t rows_per_mark = 64;
        const key_range range = schedule_.current().unread.front();
        std::vector<owned_value> last_key;
        const auto mark = [&] {
            std::vector<value> cells(last_key.size());
            std::ranges::transform(last_key, cells.begin(), &owned_value::view);
            if (!cells.empty()) mark_progress(encode_position(cells));
        };
        const std::uint64_t rate = current_rate();
        const broker::clock::time_point start = broker::clock::now();
        std::size_t rows = 0;
        const bool has_ended = reader_.value().read(range, [&](values row, values key, bool is_last) {
            if (const std::optional<values> current = overlay_.apply(adjust_ ? adjust_(row) : row))
                push(*current, point, is_last && is_last_range);
            last_key.clear();
            for (const value cell : key) last_key.emplace_back(cell);
            if (++rows % rows_per_mark == 0) mark();
            return backlog_.has_room(max_page_bytes) && rows != rate;
        });
        if (rate != 0) pause_after(rows, rate, start);
        if (!has_ended) mark();
        return has_ended;
    }

    // The overlay is for one table, so the view serves the next one only if it needs none.
    void end_table(const stream_point& point) {
        for (const std::vector<value>& row : overlay_.added_rows()) push(row, point, false);
        const std::string name = std::exchange(announced_, {});
        const pass_progress pass = schedule_.current().pass;
        if (pass.exists()) {
            mirror::marker end = passes_.marker_of_current(mirror::marker_kind::end);
            end.rows = schedule_.current().rows_read + unmarked_rows_;
            end.row_filter = row_filter_;
            push_marker(table_encoder_->table(), std::move(end), point.text, point.order);
        }
        host_.info("the snapshot has read ", name);
        mark_progress({});
        reader_.reset();
        page_ = {};
        if (!shows_all_changes_) close_view();
        if (passes_.finish(name, pass, references_)) replan();
        if (schedule_.queue().empty()) disconnect();
    }

    events::snapshot_place place_of_row(bool ends_table) const {
        using place = events::snapshot_place;
        if (ends_table) return schedule_.queue().size() == 1 ? place::last : place::last_in_table;
        if (is_first_row_) return place::first;
        return table_rows_ == 0 ? place::first_in_table : place::inside;
    }

    // Valid until the next call.
    std::string_view next_order(std::string_view place) {
        order_ = place;
        const std::uint64_t sequence = schedule_.next_sequence();
        if (!order_.empty()) base::append_hex_number(order_, sequence, 16);
        return order_;
    }

    // Valid until the next call.
    sdk::metadata_view next_pass_metadata() {
        const table_progress& state = schedule_.current();
        pass_metadata_.clear();
        pass_metadata_.text(mirror::pass_key, state.pass.id);
        pass_metadata_.text(mirror::pass_row_key, std::to_string(state.rows_read + unmarked_rows_ + 1));
        return pass_metadata_.view();
    }

    void push(values row, const stream_point& point, bool ends_table) {
        events::change change{.what = events::operation::read, .place = place_of_row(ends_table), .after = row};
        change.position = {.text = point.text, .order = next_order(point.order), .row = table_rows_, .file = point.file};
        if (point.has_stream()) change.position.offset = point.offset;
        change.position.snapshot_id = schedule_.current().snapshot_id;
        if (has_pass_rows_)
            change.metadata = next_pass_metadata();
        else if (table_rows_ == 0 && table_encoder_->table().key.empty())
            change.metadata = restart_.view();
        table_encoder_->add(change);
        ++table_rows_;
        ++unmarked_rows_;
        is_first_row_ = false;
    }

    sdk::host_ref host_;
    const settings options_;
    capture& source_;
    const events::encoder& encoder_;
    const backlog& backlog_;
    support::interrupter& cancellation_;
    schedule schedule_;
    notices notices_{schedule_, source_, backlog_};
    passes passes_{host_, options_, schedule_, notices_};
    references references_;
    std::map<std::string, std::set<std::string>> streamed_;  // the tables of recent changes, by schema
    sdk::metadata_block unread_, pending_, restart_, pass_metadata_;

    std::unique_ptr<read_view> view_;  // only while there are unread tables
    overlay overlay_;
    std::set<std::string> ancestors_;  // of the table for which the view was opened
    page_limit page_;
    std::optional<range_reader> reader_;
    std::shared_ptr<events::table_encoder> table_encoder_;
    std::function<values(values)> adjust_;
    std::string row_filter_;

    std::string order_, announced_, obstacle_, lock_failure_, warned_cycle_;
    broker::clock::time_point next_attempt_, turn_end_;
    broker::pace listed_, stalled_;
    std::uint64_t settled_end_, table_rows_ = 0, unmarked_rows_ = 0;
    unsigned conflicts_ = 0;
    phase phase_ = phase::closed;
    bool is_first_row_, holds_stream_, shows_all_changes_ = true;
    bool cascades_in_cycle_ = false;  // the table that is being read
    bool has_pass_rows_ = false;      // likewise
    bool is_draining_ = false, has_ended_schedule_ = false;
};

}  // namespace

std::unique_ptr<engine> start_engine(sdk::host_ref host, settings options, capture& source, const events::encoder& encoder,
                                     const backlog& messages, support::interrupter& cancellation) {
    return std::make_unique<range_engine>(host, std::move(options), source, encoder, messages, cancellation);
}

void validate_progress(const std::string& text) { static_cast<void>(parse_progress(text)); }

}  // namespace mqb::sqlx::snapshots
