#include "mirror_logs.hpp"

#include "mirror/guards.hpp"

#include "exactly_once/empty_target.hpp"
#include "sql/source_lineage.hpp"

#include <fstream>

namespace mqb::sqlx {

mirror_logs::mirror_logs(const sdk::context& context, sdk::position_witness& witness)
    : host_(context.host()), witness_(witness), route_(context.route()), path_(context.path()) {
    if (!context.directory().empty()) std::ifstream(sdk::join(context.directory(), "/mirror_time")) >> released_time_ms_;
}

void mirror_logs::open(connection& database) {
    database_ = &database;
    is_distant_ = is_distant(database);
    log_ = nullptr;
    staged_logs_.clear();
    staged_changes_ = 0;
    changes_.clear();
    logs_.clear();
    has_old_loss_ = predates_logs();
    if (has_old_loss_)
        host_.warning("the table ", mirror_table_name,
                      " lacks changes that this route has committed; if the target was restored or replaced, run ", mirror::repair_command);
}

// This is no proof of a loss, because an operator may delete these rows.
bool mirror_logs::predates_logs() {
    if (released_time_ms_ == 0) return false;
    statement newest = database_->sql("SELECT MAX(newest_time_ms) FROM ");
    newest << mirror_table_name << " WHERE route = " << value{type::text, route_};
    return broker::number_in<std::int64_t>(database_->rows(newest).at(0).at(0)).value_or(0) < released_time_ms_;
}

std::string mirror_logs::row_id(std::string_view log, std::string_view incarnation) const {
    return broker::hex_of(sdk::stamp_hash_of(sdk::join(route_, '\n', path_, '\n', log, '\n', incarnation)).data());
}

// The lock waits for a commit that an earlier connection has left in progress.
std::map<std::string, mirror_progress> mirror_logs::read(values ids) {
    std::map<std::string, mirror_progress> found;
    for_each_key_list(ids, [&](values keys) {
        statement query = database_->sql(sdk::join("SELECT id, capture_position FROM ", mirror_table_name, " WHERE id IN "));
        query.in_list(keys) << (database_->language.traits.has_row_locks ? " ORDER BY id FOR UPDATE" : "");
        for (const auto& row : database_->rows(query)) {
            std::optional<mirror_progress> stored = mirror_progress::decode(row.at(1));
            if (!stored)
                throw sdk::bad_config("the row ", row.at(0), " of ", mirror_table_name,
                                      " is damaged or was written by a later version; restore or delete it");
            found[row.at(0)] = std::move(stored.value());
        }
    });
    return found;
}

void mirror_logs::select_log() {
    if (log_ != nullptr && log_->name == place_.log && log_->incarnation == place_.incarnation) return;
    key_.assign(place_.log).append("\n").append(place_.incarnation);
    log_ = &logs_[key_];
    if (!log_->id.empty()) return;
    log_->id = row_id(place_.log, place_.incarnation);
    log_->name = place_.log;
    log_->incarnation = place_.incarnation;
}

bool mirror_logs::locate(const outgoing& item, batch_writer& writer) {
    if (!place_.read(item)) {
        log_ = nullptr;
        return true;
    }
    select_log();
    if (!place_.has_gtid() || item.change.source == place_.incarnation) return true;
    if (log_->source != item.change.source) {
        writer.drain();
        log_->inherited = read(std::array{value{type::text, log_->id}})[log_->id];
        log_->source = item.change.source;
    }
    if (!log_->inherited.passed.contains(place_.span.as_stamp())) return true;
    const bool reuses_gtid = place_.span.seconds > log_->inherited.newest_seconds;
    if (reuses_gtid) log_->inherited = {};
    return reuses_gtid;
}

// Only a binary log is read again from a change that was skipped, and that change could undo a later snapshot.
void mirror_logs::add(std::uint64_t ticket, bool is_written) {
    if (log_ != nullptr && (is_written || place_.has_gtid())) changes_.push_back({ticket, log_, place_.span, is_written});
}

bool mirror_logs::continues(const outgoing& item) {
    if ((log_ == nullptr && !item.is_marker) || !item.is_direct()) return false;
    statement known = database_->sql("SELECT 1 FROM ");
    known << mirror_table_name << " WHERE route IS NULL AND source = " << value{type::text, lineage_of(item.change.source)} << " LIMIT 1";
    return !database_->rows(known).empty();
}

// No restore fits between two transactions that follow each other at once, which saves a round trip to a distant server.
void mirror_logs::verify_staged_logs() {
    constexpr std::chrono::milliseconds max_pause{100};
    const auto recent = broker::clock::now() - max_pause;
    witness_.require_intact();
    if (is_distant_ && std::ranges::all_of(staged_logs_, [&](const log_state* log) { return log->confirmed_at > recent; })) return;
    std::vector<value> ids;
    ids.reserve(staged_logs_.size());
    for (const log_state* const log : staged_logs_) ids.push_back({type::text, log->id});
    std::map<std::string, mirror_progress> rows = read(ids);
    for (log_state* const log : staged_logs_) {
        log->stored = std::move(rows[log->id]);
        const sdk::commit_mark* const mark = witness_.find(log->name, log->incarnation);
        const auto loss_in_row = [&](const sdk::commit_mark& expected) { return loss_of(expected, log->stored); };
        if (mark == nullptr)
            witness_.verify_rewind(log->name, log->incarnation, loss_in_row);
        else if (const auto loss = loss_in_row(*mark))
            witness_.report(*mark, loss.value());
    }
}

statement mirror_logs::upsert_of(const log_state& log) const {
    const std::array<std::string, 1> key{"id"};
    const std::array<std::string, 1> changed{"capture_position"};
    statement upsert = database_->sql("INSERT INTO ");
    upsert << mirror_table_name << " (id, source, source_table, capture_position) VALUES (" << value{type::text, log.id};
    for (const std::string* const text : {&log.incarnation, &log.name, &log.encoded}) upsert << ", " << value{type::text, *text};
    upsert << ")" << database_->language.upsert_clause(key, changed);
    return upsert;
}

void mirror_logs::stage(std::uint64_t last_ticket, std::vector<statement>& statements) {
    const auto end = std::ranges::upper_bound(changes_, last_ticket, {}, &added_change::ticket);
    staged_changes_ = static_cast<std::size_t>(end - changes_.begin());
    staged_logs_.clear();
    for (auto change = changes_.begin(); change != end; ++change)
        if (!std::exchange(change->log->is_staged, true)) staged_logs_.push_back(change->log);
    for (log_state* const log : staged_logs_) log->is_staged = false;
    std::ranges::sort(staged_logs_, {}, &log_state::id);  // the order of locking
    verify_staged_logs();
    for (log_state* const log : staged_logs_) log->staged = log->stored;
    for (auto change = changes_.begin(); change != end; ++change) {
        log_state& log = *change->log;
        const bool is_first = log.staged.end == log.stored.end && log.staged.messages == log.stored.messages;
        if (is_first && log.stored.messages != 0 && change->span.end > log.stored.end.next() &&
            !witness_.has_own_mark(log.name, log.incarnation))
            witness_.report_unwritten(log.name, log.stored.end, change->span.end, false);
        log.staged.add(change->span, change->is_written);
    }
    for (log_state* const log : staged_logs_) {
        log->encoded = log->staged.encode();
        statements.push_back(upsert_of(*log));
    }
}

void mirror_logs::confirm() {
    for (; staged_changes_ > 0; --staged_changes_) changes_.pop_front();
    for (log_state* const log : staged_logs_) {
        log->stored = log->staged;
        log->confirmed_at = broker::clock::now();
        sdk::commit_mark mark = log->stored.mark();
        mark.log = log->name;
        mark.incarnation = log->incarnation;
        witness_.note(std::move(mark));
    }
    staged_logs_.clear();
}

std::optional<sdk::mark_loss> mirror_logs::loss_of(const sdk::commit_mark& mark, const mirror_progress& stored) {
    const std::optional<sdk::mark_loss> loss = stored.loss_of(mark);
    if (!loss) return loss;
    if (mark.log.starts_with(binlog_prefix) && !stored.leads_to(mark)) obstacle_ = "the server has logged their GTIDs out of order";
    if (obstacle_.empty() && loss->is_absent && predates_logs())
        obstacle_ = "the target also lacks changes that an earlier version of mqbridge has written";
    return loss;
}

// For marks without a row. False also if the route stops in any case.
bool mirror_logs::may_have_data_of(std::span<const sdk::commit_mark> marks, const config& options) {
    const auto is_repeatable = [](const sdk::commit_mark& mark) { return mark.incarnation.empty() || mark.log.starts_with(binlog_prefix); };
    if (!obstacle_.empty() || !std::ranges::all_of(marks, is_repeatable)) return false;
    statement positions = database_->sql("SELECT 1 FROM ");
    positions << mirror_table_name << " WHERE route = " << value{type::text, route_} << " AND target IS NOT NULL LIMIT 1";
    return database_->rows(positions).empty() && !is_target_empty(options, *database_);
}

std::vector<std::optional<sdk::mark_loss>> mirror_logs::check(std::span<const sdk::commit_mark> marks, const config& options) {
    std::vector<std::string> ids(marks.size());
    std::vector<value> keys(marks.size());
    for (std::size_t i = 0; i < marks.size(); ++i) {
        ids[i] = row_id(marks[i].log, marks[i].incarnation);
        keys[i] = {type::text, ids[i]};
    }
    std::map<std::string, mirror_progress> rows = read(keys);
    const bool has_rows = !rows.empty();
    std::vector<std::optional<sdk::mark_loss>> losses(marks.size());
    for (std::size_t i = 0; i < marks.size(); ++i) losses[i] = loss_of(marks[i], rows[ids[i]]);
    if (has_rows || !may_have_data_of(marks, options)) return losses;
    for (std::optional<sdk::mark_loss>& loss : losses)
        if (loss) loss->is_unproven = true;
    return losses;
}

std::string mirror_logs::explain(std::string response) const {
    std::optional<sdk::position_report> report = sdk::decode_report(response);
    if (!report || report->gaps.empty() || report->obstacle == sdk::unproven_loss_obstacle) return response;
    if (!obstacle_.empty()) report->obstacle = obstacle_;
    if (std::ranges::count(report->gaps, snapshot_log, &sdk::position_gap::log) > 0)
        report->obstacle = "the source's log does not have the rows of a snapshot";
    report->remedy += sdk::join("; then run ", mirror::repair_command);
    return sdk::encode_report(report.value());
}

}  // namespace mqb::sqlx
