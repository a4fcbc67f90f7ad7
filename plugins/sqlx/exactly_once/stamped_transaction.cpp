#include "stamped_transaction.hpp"

#include "empty_target.hpp"

namespace mqb::sqlx {

namespace {

// An error in the tables of stamps must not dead-letter a message.
void access_stamps(const auto& work) {
    try {
        work();
    } catch (const sql_error& error) {
        if (error.answer == sdk::status::retry || error.answer == sdk::status::disconnected) throw;
        if (error.is_duplicate) throw sdk::disconnected("another connection has committed the same message: ", error.what());
        throw sdk::bad_config("exactly_once cannot use the tables ", log_table_name, " and ", id_table_name, ": ", error.what());
    }
}

guard_settings guard_settings_of(sdk::host_ref host, const config& options, const std::string& scope) {
    return {host, options.stall_timeout_ms, options.max_destinations, options.insert_query.text, log_table_name, scope};
}

// The user of an insert_query may lack the privileges that describe() needs.
std::optional<table_description> configured_table(const config& options, connection& database) {
    if (options.table.has_tokens()) return {};
    const std::string_view name = options.table;
    if (options.insert_query.text.empty()) return database.describe(name);
    return table_description{std::string(name), {}, {}, {}, table_id::parse(name)};
}

}  // namespace

stamped_transaction::stamped_transaction(sdk::host_ref host, const config& options, connection& database, const std::string& scope,
                                         stamp_finder finder, bool retries_refused, sdk::position_witness& witness)
    : host_(host), options_(options), database_(database), witness_(witness), retries_refused_(retries_refused),
      transaction_(database.language.guard_transactions(database, guard_settings_of(host, options, scope))),
      logs_(host, database, scope, options.on_new_reader), ids_(database, scope), find_stamp_(std::move(finder)), floor_skips_(host) {
    if (const auto table = configured_table(options, database)) transaction_->require_transactional(table.value());
    transaction_->require_transactional(logs_.create());
    transaction_->require_transactional(ids_.create());
    transaction_->require_unblocked();
}

void stamped_transaction::clear() noexcept {
    candidates_.clear();
    duplicates_.clear();
    logs_.clear();
    ids_.clear();
    floor_skips_.roll_back();
}

void stamped_transaction::want(std::uint64_t ticket) {
    const sdk::stamp stamp = find_stamp_(ticket);
    ids_.want(stamp);
    access_stamps([&] { candidates_.push_back({ticket, stamp, &logs_.want(stamp)}); });
}

void stamped_transaction::lock_and_load() {
    access_stamps([this] {
        ids_.purge_if_due();
        transaction_->begin();
        logs_.lock();
        ids_.load();
    });
    for (const auto& [ticket, stamp, log] : candidates_) {
        if (log->progress || stamp.is_id() || stamp.is_replay()) continue;
        log->progress.emplace(witness_, sdk::source_of(stamp), stamp.incarnation, log->current.committed, log->id);
    }
}

// For marks without a row. An older row shows that the positions were restored, not deleted.
bool stamped_transaction::may_have_data_of(std::span<const sdk::commit_mark> marks) {
    const auto oldest = std::ranges::min_element(marks, {}, &sdk::commit_mark::time_ms);
    return oldest != marks.end() && !logs_.has_row_before(oldest->time_ms) && !is_target_empty(options_, database_);
}

// A table that cannot be read may be in the middle of a restore, which reconnecting would disturb by creating it.
std::vector<std::optional<sdk::mark_loss>> stamped_transaction::check(std::span<const sdk::commit_mark> marks) {
    try {
        std::vector<std::optional<sdk::mark_loss>> losses = logs_.check(marks);
        const auto is_absent = [](const std::optional<sdk::mark_loss>& loss) { return loss && loss->is_absent; };
        if (!std::ranges::all_of(losses, is_absent) || !may_have_data_of(marks)) return losses;
        for (std::optional<sdk::mark_loss>& loss : losses) loss->is_unproven = true;
        return losses;
    } catch (const sql_error& error) {
        if (error.answer == sdk::status::retry || error.answer == sdk::status::disconnected) throw;
        return std::vector<std::optional<sdk::mark_loss>>(marks.size());
    }
}

void stamped_transaction::begin(std::span<const bulk::row> rows) {
    clear();
    const table_description* last_table = nullptr;
    for (const bulk::row& row : rows) {
        const table_description* const table = row.shape->table.get();
        if (table != nullptr && table != last_table) transaction_->require_transactional(*table);
        last_table = table;
        if (candidates_.empty() || candidates_.back().ticket != row.ticket) want(row.ticket);
    }
    lock_and_load();
    for (const candidate& message : candidates_)
        if (!add(message)) duplicates_.push_back(message.ticket);
}

sdk::stamp_verdict stamped_transaction::judge(const candidate& message) {
    const sdk::stamp& stamp = message.stamp;
    const auto state_of = [this](const sdk::id_claim& claim) { return ids_.state_of(claim); };
    const sdk::stamp_verdict verdict = sdk::judge_stamp(stamp, &message.log->current.committed, state_of);
    if (verdict == sdk::stamp_verdict::reused_position) stop_at_reuse(message);
    if (verdict != sdk::stamp_verdict::fresh || stamp.is_id() || stamp.is_replay() || retries_refused_) return verdict;
    return message.log->current.refused.contains(stamp) ? sdk::stamp_verdict::refused : verdict;
}

// False: a duplicate.
bool stamped_transaction::add(const candidate& message) {
    const sdk::stamp_verdict verdict = judge(message);
    if (skip_if_written(message, verdict)) return false;
    if (const std::string refusal = sdk::refusal_text(verdict); !refusal.empty()) throw sql_error(sdk::status::rejected, refusal);
    if (verdict == sdk::stamp_verdict::fresh_unproven && !std::exchange(has_reported_unproven_, true))
        host_.warning(sdk::unproven_replay_warning);
    ids_.add(message.stamp);
    if (message.stamp.is_id()) return true;
    if (message.stamp.is_replay())
        message.log->current.committed.add_replay(message.stamp);
    else
        message.log->progress->add(message.log->current.committed, message.stamp);
    return true;
}

bool stamped_transaction::skip_if_written(const candidate& message, sdk::stamp_verdict verdict) {
    if (verdict != sdk::stamp_verdict::duplicate && verdict != sdk::stamp_verdict::below_floor) return false;
    if (verdict == sdk::stamp_verdict::below_floor) floor_skips_.note(message.stamp);
    if (!message.stamp.is_id() && !message.stamp.is_replay()) message.log->progress->add(message.log->current.committed, message.stamp);
    return true;
}

// No row has been submitted yet, so only the verdict is committed.
void stamped_transaction::stop_at_reuse(const candidate& message) {
    sdk::committed_set& committed = message.log->current.committed;
    logs_.revert();
    committed.mark_reused();
    access_stamps([this] { logs_.save(); });
    transaction_->commit();
    throw sdk::bad_config(sdk::reuse_error(committed, message.stamp));
}

// The stamps come last, so that a statement that commits by itself cannot commit those of unwritten rows.
void stamped_transaction::commit() {
    access_stamps([this] {
        logs_.save();
        ids_.save();
    });
    transaction_->commit();
    logs_.confirm();
    floor_skips_.commit();
}

// A refused id needs no record, because its replay has the same stamp.
bool stamped_transaction::admit_refusal(std::uint64_t ticket, bool is_final) {
    clear();
    want(ticket);
    lock_and_load();
    const candidate& message = candidates_.front();
    const bool is_committed = skip_if_written(message, judge(message));
    if (is_final && !is_committed && !message.stamp.is_id() && !message.stamp.is_replay()) {
        if (!retries_refused_) message.log->current.refused.add(message.stamp);
        message.log->progress->note_refusal(message.log->current.committed, message.stamp);
    }
    commit();
    return !is_committed;
}

}  // namespace mqb::sqlx
