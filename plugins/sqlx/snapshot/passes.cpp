#include "passes.hpp"

namespace mqb::sqlx::snapshots {

namespace {

using mirror::marker_kind;
using mirror::pass_cause;
using mirror::pass_purpose;

std::uint64_t wall_clock_ms() { return wall_clock_ns() / 1'000'000; }

bool has_cause(const mirror::marker& opening, pass_cause cause) { return std::ranges::find(opening.causes, cause) != opening.causes.end(); }

void inherit_causes(mirror::marker& opening, const pass_progress& earlier) {
    if (!earlier.exists()) return;
    const mirror::marker former = mirror::decode_marker(earlier.opening);
    for (const pass_cause cause : former.causes)
        if (!has_cause(opening, cause)) opening.causes.push_back(cause);
    opening.consent.allows_mass_delete = opening.consent.allows_mass_delete || former.consent.allows_mass_delete;
    opening.consent.skips_saving = opening.consent.skips_saving || former.consent.skips_saving;
}

// A pass may change nothing in the mirror, so it does not stand in for a first snapshot that was omitted.
void request_pass(schedule& tables, const std::string& table, const pass_progress& pass) {
    const bool lacks_snapshot = tables.at(table).lacks_snapshot;
    const std::string doubt = mirror::decode_marker(pass.opening).purpose == pass_purpose::compare ? tables.at(table).doubt : "";
    tables.request(table);
    tables.amend(table, [&](table_progress& state) {
        state.pass = pass;
        state.lacks_snapshot = lacks_snapshot;
        state.doubt = doubt;
    });
}

// The end of the table's pass then repairs its descendants.
void note_missed_cascades(schedule& tables, const std::string& table) {
    tables.amend(table, [](table_progress& state) { state.pass.misses_cascades = state.pass.exists(); });
}

std::set<std::string> ancestors_of_mirrored_tables(const schedule& tables, const references& keys) {
    std::set<std::string> ancestors;
    for (const auto& [table, listed] : tables.listing())
        if (tables.at(table).unread.empty() || tables.at(table).is_defined) ancestors.merge(keys.ancestors(table));
    return ancestors;
}

// What follows a slash tells how the table came to be captured.
std::string_view table_part_of(std::string_view identity) { return identity.substr(0, identity.find('/')); }

}  // namespace

passes::passes(sdk::host_ref host, const settings& options, schedule& tables, notices& outbox)
    : host_(host), options_(options), schedule_(tables), notices_(outbox) {}

std::string passes::next_id() {
    std::uint64_t& last = schedule_.edit_notes().last_pass;
    last = std::max(last + 1, wall_clock_ns());
    return std::to_string(last);
}

void passes::notify(const std::string& table, const mirror::marker& content) {
    const table_id id = table_id::parse(table);
    notices_.add({id.schema, id.name}, content);
}

void passes::abandon(const std::string& table, const pass_progress& pass, const std::string& reason) {
    if (!pass.exists()) return;
    cancelled_[table] = {.pass = pass.id, .reason = reason};
    if (pass.is_begun) notify(table, {.kind = marker_kind::doubt, .pass = pass.id, .reason = reason});
}

void passes::add(const std::string& table, mirror::marker opening) {
    const table_progress& unsettled = schedule_.settled(table);
    inherit_causes(opening, unsettled.pass);
    const bool is_only_a_check =
        std::ranges::all_of(opening.causes, [](pass_cause cause) { return cause == pass_cause::request || cause == pass_cause::schedule; });
    pass_progress pass{.id = next_id(), .opening = mirror::encode_marker(opening)};
    pass.is_optional = is_only_a_check && (unsettled.unread.empty() || unsettled.pass.is_optional);
    pass.replaces_table = has_cause(opening, pass_cause::replaced_table);
    pass.misses_cascades = unsettled.pass.misses_cascades;
    cancelled_.erase(table);
    request_pass(schedule_, table, pass);
    schedule_.amend(table, [&](table_progress& state) { state.is_defined = options_.mirroring.repair; });
}

void passes::repair(const std::string& table, pass_cause cause, const std::string& reason, mirror::repair_consent consent) {
    if (is_partition(table)) {
        const std::string problem = "its partitions are read again, but a repair needs a publication with publish_via_partition_root";
        cancelled_[table] = {.pass = next_id(), .reason = problem};
        notify(table, {.kind = marker_kind::doubt, .reason = sdk::join(reason, "; ", problem)});
        return schedule_.request(table);
    }
    host_.info("a repair of ", table, " is scheduled: ", reason);
    add(table, {.purpose = pass_purpose::repair, .causes = {cause}, .reason = reason, .consent = consent});
    if (cause == pass_cause::request) set_aside_.erase(table);
}

// The table's pass can be far away, and a mirror must know of the gap before the first change.
void passes::repair_after_gap(const std::string& table, pass_cause cause, const std::string& reason) {
    if (!is_partition(table)) notify(table, mirror::gap_notice(cause));
    repair(table, cause, reason);
}

void passes::read_again(const std::string& table, pass_cause cause, const std::string& reason) {
    if (options_.mirroring.repair) return repair(table, cause, reason);
    abandon(table, schedule_.at(table).pass, "a snapshot has interrupted its comparison; run `mqbridge verify`");
    schedule_.request(table);
}

bool passes::restart(const std::string& table) {
    pass_progress pass = schedule_.at(table).pass;
    if (!pass.is_begun || pass.is_copy) return false;
    pass.id = next_id();
    pass.is_begun = false;
    request_pass(schedule_, table, pass);
    return true;
}

bool passes::follow_output(const mirror::table_report& output) {
    if (!options_.mirroring.repair || output.wanted_pass.empty()) return false;
    const std::string table = table_id{output.schema, output.table}.text();
    if (!schedule_.listing().contains(table) || schedule_.at(table).wanted_pass == output.wanted_pass) return false;
    repair(table, pass_cause::schedule, output.reason.empty() ? "the output has asked for it" : output.reason);
    schedule_.amend(table, [&](table_progress& state) {
        state.wanted_pass = output.wanted_pass;
        state.pass.is_optional = false;
        if (output.state == mirror::table_state::set_aside) state.pass.misses_cascades = true;
    });
    return true;
}

void passes::set_aside(const std::string& table, const std::string& reason) {
    constexpr milliseconds max_pause = std::chrono::minutes(10);
    if (is_partition(table)) throw sdk::bad_config("cannot follow the partition ", table, ": ", reason);
    const pass_progress pass = schedule_.at(table).pass;
    pause& waiting = set_aside_[table];
    const bool is_news = std::exchange(waiting.reason, reason) != reason;
    waiting.length = std::min(2 * waiting.length, max_pause);
    waiting.end = broker::clock::now() + waiting.length;
    if (is_news) host_.warning("the table ", table, " is set aside, and the others continue: ", reason);
    if (is_news || pass.is_begun) notify(table, {.kind = marker_kind::set_aside, .pass = pass.id, .reason = reason});
    add(table, {.purpose = pass_purpose::repair, .causes = {pass_cause::lost_changes}, .reason = "it was set aside"});
    note_missed_cascades(schedule_, table);
}

bool passes::give_up(const std::string& table, const std::string& reason) {
    const pass_progress pass = schedule_.at(table).pass;
    if (pass.is_optional) {
        host_.warning("cannot compare the table ", table, ": ", reason);
        abandon(table, pass, reason);
        schedule_.amend(table, [](table_progress& state) {
            state.unread.clear();
            state.pass = {};
        });
        return true;
    }
    if (!options_.mirroring.repair) return false;
    set_aside(table, reason);
    return true;
}

bool passes::is_paused(const std::string& table) const {
    const auto waiting = set_aside_.find(table);
    return waiting != set_aside_.end() && waiting->second.end.has_value();
}

bool passes::is_obstructed(const std::string& table) const {
    if (schedule_.listing().at(table).obstacle.empty() || is_paused(table)) return false;
    const table_progress& state = schedule_.at(table);
    return !state.unread.empty() && (options_.mirroring.repair || state.pass.exists());
}

bool passes::end_pauses() {
    bool has_ended = false;
    for (auto& [table, waiting] : set_aside_) {
        if (!waiting.end || broker::clock::now() < *waiting.end || !schedule_.listing().at(table).obstacle.empty()) continue;
        waiting.end.reset();
        has_ended = true;
    }
    return has_ended;
}

void passes::follow_new_table(const std::string& table, bool lacks_record) {
    const bool has_returned = std::erase(schedule_.edit_notes().former_tables, table) > 0;
    if (has_returned)
        repair(table, pass_cause::replaced_table, "it has the name of an earlier table");
    else if (lacks_record && options_.past == history::finished)
        repair_after_gap(table, pass_cause::lost_changes, "the capture's checkpoint was lost");
    if (has_returned) note_missed_cascades(schedule_, table);
}

void passes::follow_former_table(const std::string& table, const table_progress& former) {
    constexpr std::size_t max_former_tables = 10'000;
    const bool is_captured = schedule_.listing().contains(table);
    if (is_captured && options_.mirroring.repair) {
        schedule_.amend(table, [&](table_progress& state) { state.pass = is_partition(table) ? pass_progress{} : former.pass; });
        if (table_part_of(former.identity) == table_part_of(schedule_.at(table).identity))
            return repair(table, pass_cause::lost_changes, "it has joined the capture again");
        return repair(table, pass_cause::replaced_table, "it was replaced by another table of the same name");
    }
    const bool was_set_aside = set_aside_.erase(table) > 0;
    if (!was_set_aside) abandon(table, former.pass, "it was dropped or left the capture while it was read");
    if (!is_captured) cancelled_.erase(table);
    if (!options_.mirroring.repair) return;
    std::vector<std::string>& names = schedule_.edit_notes().former_tables;
    if (names.size() >= max_former_tables) names.erase(names.begin());
    names.push_back(table);
}

// Such edits may have been applied already, or belong behind changes that the stream will repeat.
void passes::replace_uncertain_edits() {
    if (schedule_.notes().notices.empty()) return;
    for (saved_notice& notice : std::exchange(schedule_.edit_notes().notices, {})) {
        if (mirror::decode_marker(notice.marker).edits.empty())
            schedule_.edit_notes().notices.push_back(std::move(notice));
        else if (schedule_.listing().contains(notice.table))
            repair(notice.table, pass_cause::changed_rows, "a change of its columns was interrupted");
    }
}

// A table has left the capture before the mirror accepted it, as when a wrong URL is corrected.
void passes::withdraw_stale_notices() {
    std::set<std::string> tables;
    for (const saved_notice& notice : schedule_.notes().notices) {
        const marker_kind kind = mirror::decode_marker(notice.marker).kind;
        const bool is_introduction = kind == marker_kind::begin || kind == marker_kind::define;
        if (is_introduction && !schedule_.listing().contains(notice.table)) tables.insert(notice.table);
    }
    if (tables.empty()) return;
    std::erase_if(schedule_.edit_notes().notices, [&](const saved_notice& notice) {
        return tables.contains(notice.table) && mirror::decode_marker(notice.marker).kind != marker_kind::drop;
    });
}

bool passes::follow_listing() {
    const bool is_first = !std::exchange(has_listed_, true);
    const listing_changes changes = schedule_.take_changes();
    if (is_first) replace_uncertain_edits();
    for (const auto& [table, former] : changes.former) follow_former_table(table, former);
    if (is_first) withdraw_stale_notices();
    if (options_.mirroring.repair)
        for (const std::string& table : changes.added) follow_new_table(table, changes.lacks_record);
    bool has_obstacle = false;
    for (const auto& [table, listed] : schedule_.listing()) {
        has_obstacle = has_obstacle || is_obstructed(table);
        if (!is_first) continue;
        const pass_progress& pass = schedule_.at(table).pass;
        if (options_.mirroring.repair && options_.restart_cause) {
            repair_after_gap(table, *options_.restart_cause, "the source's log does not continue at the saved position");
        } else if (pass.exists() && !pass.is_begun) {
            const std::string id = next_id();  // its `begin` may have arrived
            schedule_.amend(table, [&](table_progress& state) {
                state.pass.id = id;
                state.snapshot_id = id;
            });
        }
    }
    return is_first || has_obstacle;
}

bool passes::has_undefined_tables() const {
    if (!options_.mirroring.repair) return false;
    return std::ranges::any_of(schedule_.listing(), [&](const auto& entry) { return !schedule_.at(entry.first).is_defined; });
}

// A snapshot that has started without markers ends without them.
void passes::define(const std::string& table) {
    schedule_.amend(table, [](table_progress& state) { state.is_defined = true; });
    if (is_partition(table)) return;
    const table_progress& known = schedule_.at(table);
    if (known.unread.empty() || known.is_partly_read() || known.is_requested) return notify(table, {.kind = marker_kind::define});
    const mirror::marker opening{.kind = marker_kind::begin, .pass = next_id()};
    const pass_progress pass{.id = opening.pass, .opening = mirror::encode_marker(opening), .is_copy = true, .is_begun = true};
    schedule_.amend(table, [&](table_progress& state) { state.pass = pass; });
    notify(table, opening);
}

void passes::plan(const references& keys) {
    std::vector<std::string> undefined;
    std::set<std::string> paused;
    for (const auto& [table, listed] : schedule_.listing()) {
        if (is_obstructed(table) && !give_up(table, listed.obstacle)) throw sdk::bad_config("cannot read ", table, ": ", listed.obstacle);
        if (options_.mirroring.repair && !schedule_.at(table).is_defined) undefined.push_back(table);
        if (is_paused(table)) paused.insert(table);
    }
    keys.sort_parents_first(undefined);
    std::set<std::string> ancestors;
    if (!options_.logs_cascades && !undefined.empty()) ancestors = ancestors_of_mirrored_tables(schedule_, keys);
    for (const std::string& table : undefined) {
        define(table);
        if (ancestors.contains(table)) note_missed_cascades(schedule_, table);
    }
    schedule_.plan(keys, paused);
}

// A clock that was set back by more than the interval does not postpone it.
bool passes::is_round_due() const {
    if (!options_.mirroring.verify_interval_ms) return false;
    const std::uint64_t now = wall_clock_ms();
    const std::uint64_t last = schedule_.notes().compared_ms;
    return last == 0 || std::max(now, last) - std::min(now, last) >= static_cast<std::uint64_t>(*options_.mirroring.verify_interval_ms);
}

void passes::start_round() {
    if (std::exchange(schedule_.edit_notes().compared_ms, wall_clock_ms()) == 0) return;
    const pass_purpose purpose = options_.mirroring.repair ? pass_purpose::repair : pass_purpose::compare;
    for (const auto& [table, listed] : schedule_.listing()) {
        if (is_partition(table)) {
            cancelled_[table] = {.reason = "a scheduled comparison needs a publication with publish_via_partition_root"};
        } else if (schedule_.settled(table).unread.empty()) {
            add(table, {.purpose = purpose, .causes = {pass_cause::schedule}, .reason = "verify_interval has passed"});
            schedule_.amend(table, [](table_progress& state) { state.pass.is_periodic = true; });
        }
    }
}

mirror::marker passes::marker_of_current(marker_kind kind) const {
    const table_progress& state = schedule_.current();
    mirror::marker content = mirror::decode_marker(state.pass.opening);
    content.kind = kind;
    content.pass = state.pass.id;
    content.rows = state.rows_expected;
    return content;
}

bool passes::finish(const std::string& table, const pass_progress& pass, const references& keys) {
    set_aside_.erase(table);
    if (pass.is_periodic) schedule_.edit_notes().compared_ms = wall_clock_ms();
    if (options_.logs_cascades || !pass.misses_cascades) return false;
    for (const auto& [child, listed] : schedule_.listing())
        if (child != table && keys.ancestors(child).contains(table))
            repair(child, pass_cause::missed_changes, "it may have missed cascades from " + table);
    return true;
}

mirror::table_report passes::report_of(const std::string& table) const {
    const listed_table& listed = schedule_.listing().at(table);
    const table_id& id = is_partition(table) ? listed.root : listed.id;
    const table_progress& state = schedule_.settled(table);
    mirror::table_report entry{.schema = id.schema, .table = id.name, .pass = state.pass.id};
    if (const auto result = cancelled_.find(table); result != cancelled_.end()) {
        entry.pass = result->second.pass;
        entry.reason = result->second.reason;
        entry.result = result->second;
    }
    if (!state.doubt.empty()) {
        entry.state = mirror::table_state::in_doubt;
        entry.reason = state.doubt;
    }
    if (state.unread.empty()) return entry;
    entry.rows_read = state.rows_read;
    entry.rows_expected = state.rows_expected;
    if (!state.pass.is_periodic) entry.state = mirror::table_state::copying;
    if (const auto waiting = set_aside_.find(table); waiting != set_aside_.end() && !state.pass.is_begun) {
        entry.state = mirror::table_state::set_aside;
        entry.reason = waiting->second.reason;
        if (is_paused(table)) entry.result = mirror::pass_result{.pass = entry.pass, .reason = entry.reason};
    }
    return entry;
}

// The partitions of a table share one entry.
std::vector<mirror::table_report> passes::report() const {
    std::vector<mirror::table_report> entries;
    std::map<std::pair<std::string, std::string>, std::size_t> places;
    for (const auto& [table, listed] : schedule_.listing()) {
        mirror::table_report entry = report_of(table);
        const auto [place, is_new] = places.try_emplace({entry.schema, entry.table}, entries.size());
        if (is_new)
            entries.push_back(std::move(entry));
        else if (entries[place->second].state < entry.state)
            entries[place->second] = std::move(entry);
    }
    return entries;
}

}  // namespace mqb::sqlx::snapshots
