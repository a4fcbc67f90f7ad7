#include "completeness.hpp"

#include <algorithm>

namespace mqb::file {
namespace {

std::int64_t observed_quiet(const tracked_file& entry, moment now) { return now.steady - entry.unchanged_since; }

// A writer can set the file's time back, so a change that was observed counts too.
std::int64_t quiet_for(const tracked_file& entry, const tracking_rules& rules, moment now) {
    if (!rules.trusts_file_times || entry.was_seen_changing) return observed_quiet(entry, now);
    return std::max(observed_quiet(entry, now), now.wall - entry.changed);
}

// A time far in the future was set on purpose, which a writer does last.
bool has_rested(const tracked_file& entry, const tracking_rules& rules, moment now) {
    return quiet_for(entry, rules, now) >= reopening_time || entry.changed - now.wall >= reopening_time;
}

bool is_complete(const tracked_file& entry, const tracking_rules& rules, moment now, const writer_query& writers) {
    const std::int64_t quiet = quiet_for(entry, rules, now);
    if (rules.stated_quiet_time) return quiet >= *rules.stated_quiet_time && writers() != writer_state::present;
    if (!rules.drains && !has_rested(entry, rules, now)) return false;
    const writer_state state = writers();
    if (state == writer_state::unknown || state == writer_state::unclosed) return quiet >= default_quiet_time;
    return state != writer_state::present;
}

// How long a file without a writer stays unchanged before its last record is taken.
bool has_waited_without_writer(const tracked_file& entry, bool is_superseded, const tracking_rules& rules, moment now) {
    if (rules.last_record_time) return observed_quiet(entry, now) >= *rules.last_record_time;
    if (rules.drains) return true;
    if (is_superseded || (entry.is_packed && rules.is_pattern)) return true;
    return quiet_for(entry, rules, now) >= std::max(rules.quiet_time(), rules.record_timeout.value_or(0));
}

// The quiet time stands in for evidence, so only a `stable_for` that is set delays a file that the kernel shows without a writer.
bool has_waited_for_reopening(const tracked_file& entry, const tracking_rules& rules, moment now) {
    constexpr std::int64_t pause_between_appends = 5 * one_second;  // of a script that opens its log for each part of a line
    if (rules.last_record_time || rules.stated_quiet_time) return false;
    return observed_quiet(entry, now) >= std::max(pause_between_appends, rules.record_timeout.value_or(0));
}

}  // namespace

// A packed file can only be read from its beginning, so an input with several files does not return to it for each append.
bool is_ready(const tracked_file& entry, const tracking_rules& rules, moment now, const writer_query& writers) {
    if (rules.way == reading_way::complete) return is_complete(entry, rules, now, writers);
    if (rules.drains) return true;
    if (rules.way == reading_way::growing) return has_rested(entry, rules, now);
    if (!entry.is_packed || !rules.is_pattern) return true;
    return has_rested(entry, rules, now) && writers() != writer_state::present;
}

ending ending_of(const tracked_file& entry, bool is_superseded, const tracking_rules& rules, moment now, const writer_query& writers) {
    if (rules.way == reading_way::complete) return ending::finished;
    if (rules.keeps_partial_record && !entry.is_packed && !is_superseded) return ending::open;
    // Its writer completes or replaces the last member at its next start.
    if (entry.is_packed && !rules.is_pattern && !rules.drains && !is_superseded) return ending::open;
    const std::int64_t quiet = quiet_for(entry, rules, now);
    const bool has_waited = has_waited_without_writer(entry, is_superseded, rules, now);
    const bool trusts_kernel = has_waited_for_reopening(entry, rules, now);
    if (has_waited || trusts_kernel || quiet >= rules.quiet_time()) {
        // A log can have several writers, so one that closes a rotated file proves nothing.
        const writer_state state = writers();
        const bool is_unwritten = state == writer_state::absent || (state == writer_state::closed && (entry.is_packed || !is_superseded));
        if ((has_waited && is_unwritten) || (trusts_kernel && state == writer_state::absent)) return ending::finished;
        // A program that logs through a buffer can pause inside a line for any time.
        const bool is_open = state == writer_state::present || state == writer_state::unclosed;
        if (!is_open && quiet >= std::max(rules.quiet_time(), rules.record_timeout.value_or(0))) return ending::finished;
    }
    if (rules.record_timeout && (rules.drains ? quiet : observed_quiet(entry, now)) >= *rules.record_timeout) return ending::idle;
    return rules.last_record_time && !has_waited ? ending::closing : ending::open;
}

bool is_abandoned(const tracked_file& entry, const tracking_rules& rules, moment now, const writer_query& writers) {
    constexpr std::int64_t time_after_removal = 600 * one_second;
    const writer_state state = writers();
    if (state == writer_state::absent || state == writer_state::present) return state == writer_state::absent;
    if (entry.role == file_role::removed) return observed_quiet(entry, now) >= time_after_removal;
    return now.steady - entry.rotated_at.value_or(0) >= rules.quiet_time() && quiet_for(entry, rules, now) >= rules.quiet_time();
}

bool is_changing_over(const tracked_file& entry, moment now, const writer_query& writers) {
    constexpr std::int64_t max_wait = 5 * one_second;
    if (!entry.rotated_at || now.steady - *entry.rotated_at >= max_wait) return false;
    return now.steady - std::max(*entry.rotated_at, entry.unchanged_since) < reopening_time && writers() != writer_state::absent;
}

}  // namespace mqb::file
