#include "mirror/follower.hpp"

#include <mqb/sdk/json.hpp>
#include <mqb/sdk/uuid.hpp>

#include <algorithm>
#include <charconv>
#include <utility>

namespace mqb::mirror {

namespace {

std::string title_of(const table_record& record) {
    return sdk::join("the table ", record.schema, record.schema.empty() ? "" : ".", record.table);
}

// A server's error can quote a value of any size and encoding. The result is never empty.
std::string storable_reason(std::string_view reason) {
    constexpr std::size_t max_bytes = 1500;
    std::string text(reason.empty() ? "its capture has given no reason" : reason.substr(0, max_bytes));
    const auto is_beyond_ascii = [](char byte) { return static_cast<unsigned char>(byte) > 127; };
    if (!sdk::is_utf8(text)) std::ranges::replace_if(text, is_beyond_ascii, '?');
    return text;
}

// A released phrase, by which a reason says that it already recommends a command. Reasons are only text: they arrive in the markers of a
// capture, possibly through a broker, and are stored in the table's record.
constexpr std::string_view verify_command_phrase = "`mqbridge verify";
static_assert(repair_command.starts_with(verify_command_phrase));

// An error that names its own remedy does so after a semicolon.
std::string with_remedy(std::string_view error) {
    constexpr std::size_t max_error_bytes = 1200;
    if (error.find("; ") != std::string_view::npos) return std::string(error);
    if (error.ends_with('.')) error.remove_suffix(1);
    return sdk::join(error.substr(0, max_error_bytes),
                     "; if this persists, drop the target's constraint or correct its type or privilege, then run ", repair_command);
}

std::uint64_t wall_clock_ms() {
    return static_cast<std::uint64_t>(std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1));
}

void clear_doubt(table_record& record) {
    record.doubt.clear();
    record.wants_pass = false;
    record.is_rewound = false;
    record.rewound_ms = 0;
}

std::string cut_over_text(const repair_policy& policy) {
    return sdk::join(
        "the target is cut over, and takes no more changes or repairs; stop the route and remove it. To resume after a rehearsal, ",
        policy.resume_advice,
        ", then run `mqbridge verify --repair`, which deletes or overwrites what the target's own users have written");
}

void resume_changes(table_record& record) {
    record.obstacle.clear();
    record.is_replaced = false;
}

void clear_removals(table_record& record) {
    record.may_be_archive = record.may_be_archive || record.has_seen_removal;
    record.has_seen_removal = false;
    record.has_seen_rewrite = false;
    record.has_seen_cascade = false;
    record.skipped_deletes = 0;
    record.may_lack_deletes = false;
}

void note_provenance(table_record& record, const table_survey& survey) {
    if (record.rows != provenance::unknown) return;
    record.is_fresh = !survey.has_rows;
    if (survey.has_rows)
        record.rows = survey.was_mirrored ? provenance::unproven : provenance::foreign;
    else
        record.rows = provenance::mirror;
}

// For a table with extra rows.
void suspect_other_writer(table_record& record) {
    const bool is_explained = !record.doubt.empty() || !record.obstacle.empty() || record.has_seen_removal || record.skipped_deletes != 0;
    if (record.rows == provenance::mirror && !is_explained) record.rows = provenance::mixed;
}

void note_causes(table_record& record, const marker& notice) {
    const bool has_gap = record.is_rewound || has_cause(notice, pass_cause::lost_changes) || notice.kind == marker_kind::doubt;
    const bool is_replaced = has_cause(notice, pass_cause::replaced_table);
    if (has_gap) record.may_be_archive = true;
    if (has_gap || is_replaced || has_cause(notice, pass_cause::missed_changes)) record.may_lack_deletes = true;
    if (follows_rewrite(notice) || is_replaced || has_cause(notice, pass_cause::lost_changes)) record.is_migrated = true;
    if (is_replaced || has_cause(notice, pass_cause::removed_partition)) record.has_seen_removal = true;
    if (has_cause(notice, pass_cause::changed_rows)) record.has_seen_rewrite = true;
}

// Its causes were noted at its `begin`.
bool ends_known_pass(const table_record& record, const marker& notice) {
    return notice.kind == marker_kind::end && (notice.pass == record.pass || notice.pass == record.last_pass);
}

bool is_gap_notice(const marker& notice) { return notice.kind == marker_kind::doubt && !notice.causes.empty(); }

// A capture without `repair` sends only the passes that were requested or scheduled.
bool is_unrequested(const marker& notice) {
    if (notice.kind == marker_kind::define) return true;
    return notice.kind == marker_kind::begin && notice.purpose != pass_purpose::compare && !has_cause(notice, pass_cause::request);
}

bool is_repeated_pass(const table_record& record, const marker& notice) {
    return notice.kind == marker_kind::begin && (notice.pass == record.pass || notice.pass == record.last_pass);
}

// Another source can have another name for the table.
table_record owner_of_target(const std::map<std::string, follower::table>& tables, const table_record& record) {
    if (!record.origin.empty() || record.target.empty()) return record;
    for (const auto& [name, other] : tables)
        if (other.record.target == record.target && !other.record.origin.empty()) return other.record;
    return record;
}

// A table that cannot be repaired still gets the values that a statement has changed, as it does from a capture without markers.
bool is_written_directly(const table_record& record, const marker& begin, const table_survey& survey) {
    if (begin.purpose == pass_purpose::copy) return true;
    return !record.refusal.empty() && survey.has_key && is_unrequested(begin) && follows_rewrite(begin);
}

// An operator who asks for a snapshot has not asked for deletes.
marker as_repair(marker copy) {
    copy.purpose = pass_purpose::repair;
    std::erase(copy.causes, pass_cause::request);
    return copy;
}

// A pass also completes the migration of an earlier one that was refused.
marker with_open_migration(marker end, const table_record& record) {
    if (record.is_migrated) end.causes.push_back(pass_cause::changed_rows);
    return end;
}

// A source that went back in time lacks the columns that were added since.
marker without_unsafe_drops(marker notice, const table_record& record) {
    if (record.is_rewound) std::erase_if(notice.edits, [](const column_edit& edit) { return edit.action == column_edit::kind::drop; });
    return notice;
}

// A row without a key is not logged, because only all its values identify it.
std::string deletion_text(const table_record& record, const marker& end, const difference_counts& counts, target_table& target) {
    constexpr std::size_t max_keys = 100, max_bytes = 3000;
    std::string text = sdk::join("a repair deletes ", counts.extra, " rows of ", title_of(record), " that its source lacks");
    if (!end.reason.empty()) text += sdk::join(" (", end.reason, ')');
    if (!counts.has_key) return text + "; they have no key";
    std::uint64_t listed = 0;
    for (const std::string& key : target.extra_keys(max_keys)) {
        if (text.size() > max_bytes) break;
        text.append(listed == 0 ? ": " : ", ").append(key);
        ++listed;
    }
    return listed < counts.extra ? sdk::join(text, " and ", counts.extra - listed, " more") : text;
}

}  // namespace

follower::follower(repair_policy policy, record_store& store, environment surroundings)
    : policy_(std::move(policy)), store_(store), environment_(std::move(surroundings)) {}

void follower::cut_over(std::vector<finding>& findings) {
    if (std::ranges::count(findings, finding::level::error, &finding::severity) != 0) return;
    store_.save(entry_kind::cut_over, key_of({}, {}), "{}");
    findings.push_back({finding::level::note, cut_over_text(policy_)});
}

void follower::read_cut_over() { is_cut_over_ = !store_.load(entry_kind::cut_over).empty(); }

void follower::require_no_cut_over() const {
    if (is_cut_over_) throw sdk::bad_config(cut_over_text(policy_));
}

void follower::open() {
    read_cut_over();
    const std::vector<std::string> entries = store_.load(entry_kind::record);
    for (auto& [name, subject] : tables_) {
        subject.record = {.schema = subject.record.schema, .table = subject.record.table};
        subject.stored.clear();
    }
    for (const std::string& json : entries) {
        try {
            const table_record record = decode_record(json);
            table& subject = at(record.schema, record.table);
            subject.record = record;
            subject.stored = json;
        } catch (const sdk::failure& failure) {
            throw sdk::bad_config(failure.what(), "; ", policy_.reset_advice, ". The mirror then forgets which tables are in doubt");
        }
    }
    for (auto& [name, subject] : tables_) {
        if (subject.stored.empty()) continue;
        const provenance rows = subject.record.rows;
        note_other_writer(subject.record);
        const bool lacks_time = subject.record.is_rewound && subject.record.rewound_ms == 0;  // as version 0.4.0 stores it
        if (lacks_time) subject.record.rewound_ms = wall_clock_ms();
        if (lacks_time || rows != subject.record.rows) subject.has_unsaved_counts = true;
    }
}

follower::table* follower::find(std::string_view schema, std::string_view name) {
    if (last_ != nullptr && last_->record.table == name && last_->record.schema == schema) return last_;
    name_.assign(schema).append(1, '\0').append(name);
    const auto found = tables_.find(name_);
    last_ = found == tables_.end() ? nullptr : &found->second;
    return last_;
}

follower::table& follower::at(std::string_view schema, std::string_view name) {
    constexpr std::size_t max_tables = 100'000, max_name_bytes = 1024;
    if (table* const known = find(schema, name)) return *known;
    if (tables_.size() >= max_tables) throw sdk::rejected("the changes come from more than ", max_tables, " tables");
    if (name_.size() > max_name_bytes || !sdk::is_utf8(name_))
        throw sdk::rejected("the name of the source table is too long, or not UTF-8");
    table& subject = tables_[name_];
    subject.record.schema = schema;
    subject.record.table = name;
    return subject;
}

void follower::for_each(const std::function<void(table&)>& visit) {
    for (auto& [name, subject] : tables_)
        if (!subject.record.table.empty() && !subject.record.is_dropped) visit(subject);
}

void follower::save(table& subject) {
    std::string json = encode_record(subject.record);
    subject.has_unsaved_counts = false;
    if (json == subject.stored) return;
    store_.save(entry_kind::record, key_of(subject.record.schema, subject.record.table), json);
    subject.stored = std::move(json);
}

follower::table& follower::enter(std::string_view schema, std::string_view name, std::string_view target_name, target_table& target) {
    table& subject = at(schema, name);
    table_record& record = subject.record;
    if (target_name.empty()) return subject;
    const bool was_entered = std::exchange(subject.is_entered, true);
    if (record.target == target_name) return subject;
    if (!record.target.empty()) {
        subject.has_several_targets = was_entered;
        if (was_entered) return subject;
        record = {.schema = record.schema, .table = record.table, .revision = record.revision + 1};
    }
    record.target = target_name;
    if (!policy_.repairs && !policy_.saves_rows) return subject;
    const table_survey survey = target.survey();
    if (survey.has_rows && !survey.was_mirrored) record.found_rows_ms = wall_clock_ms();
    if (policy_.repairs) {
        note_provenance(record, survey);
        note_other_writer(record);
    }
    if (policy_.repairs || record.found_rows_ms != 0) save(subject);
    return subject;
}

void follower::note_other_writer(table_record& record) const {
    const bool may_delete = record.rows == provenance::mirror;
    if (may_delete && !other_writer_of(policy_, record.target).empty()) record.rows = provenance::mixed;
}

// The table is empty, or has no extra rows.
void follower::note_own_rows(table_record& record) const {
    record.rows = provenance::mirror;
    note_other_writer(record);
}

std::uint64_t follower::saving_time(const table& subject, const row_message& message) const noexcept {
    const table_record& record = subject.record;
    if (!policy_.saves_rows) return 0;
    if (record.rewound_ms != 0) return record.rewound_ms;
    const bool is_copied_directly = !record.pass.empty() && record.purpose == pass_purpose::copy && !record.has_work_table;
    // Without markers, only the message shows that a copy is running.
    const bool is_part_of_copy = is_copied_directly || message.what == row_message::kind::snapshot_row || message.precedes_rows;
    if (record.found_rows_ms != 0 && is_part_of_copy) return record.found_rows_ms;
    const bool overwrites_other_rows = is_copied_directly && !record.is_fresh && policy_.repairs && record.refusal.empty();
    return overwrites_other_rows ? record.pass_ms : 0;
}

// The source may be about to reload older rows, as from a dump.
void follower::save_truncated_rows(table& subject, const row_message& truncate, target_table& target) {
    const bool is_saved_anyway = saving_time(subject, truncate) != 0;
    if (!policy_.saves_rows || is_saved_anyway || !target.survey().has_rows) return;
    const std::uint64_t time_ms = std::max(wall_clock_ms(), subject.record.truncated_ms + 1);
    target.save_all_rows(time_ms, subject.record.truncated_ms);
    subject.record.truncated_ms = time_ms;
    save(subject);
}

destinations follower::destinations_of(const table& subject, const row_message& message) noexcept {
    const table_record& record = subject.record;
    if (!message.pass.empty() && message.pass != record.pass) return {};
    const bool is_copied = message.what == row_message::kind::snapshot_row && record.purpose == pass_purpose::copy;
    if (record.has_work_table && (is_copied || !message.pass.empty())) return {.work_table = true};
    return {.table = record.obstacle.empty() && !record.is_replaced, .work_table = record.has_work_table};
}

destinations follower::route(table& subject, const row_message& message) {
    const destinations places = destinations_of(subject, message);
    if (places.table) return places;
    if (message.what == row_message::kind::removal) {
        ++subject.record.skipped_deletes;
        subject.has_unsaved_counts = true;
    }
    if (message.what == row_message::kind::truncate) {
        subject.record.has_seen_removal = true;
        save(subject);
    }
    return places;
}

void follower::count_row(table& subject, sdk::message_view row) {
    table_record& record = subject.record;
    if (!record.has_work_table) return;
    const auto pass = row.metadata().get(pass_key);
    const auto entry = row.metadata().get(pass_row_key);
    if (!pass || !entry || pass->value() != record.pass) return;
    const std::string_view digits = entry->value();
    std::uint64_t number = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), number);
    if (number != record.pass_rows + 1) return;
    record.pass_rows = number;
    counted_.insert(&subject);
}

void follower::save_row_counts() {
    for (table* const subject : counted_) save(*subject);
    counted_.clear();
}

void follower::keep_truncated_rows(table& subject) {
    if (!subject.record.is_announced) return;
    subject.record.may_be_archive = true;
    save(subject);
}

bool follower::expects_passes() const noexcept {
    return policy_.repairs && std::ranges::any_of(tables_, [](const auto& entry) { return entry.second.record.is_announced; });
}

bool follower::can_set_aside(const table& subject) const noexcept {
    return subject.record.refusal.empty() && !subject.has_several_targets && expects_passes();
}

bool follower::refuse(table& subject, const row_message& message, std::string_view reason) {
    const destinations places = destinations_of(subject, message);
    if (places.table && can_set_aside(subject))
        set_aside(subject, with_remedy(reason), true);
    else if (places.work_table)
        fail_pass(subject, with_remedy(reason), true);
    else
        return false;
    save(subject);
    return true;
}

void follower::add_doubt(table& subject, std::string_view reason, bool wants_pass, bool has_scheduled_pass) {
    table_record& record = subject.record;
    record.is_fresh = false;
    record.wants_pass = record.wants_pass || wants_pass;
    ++record.revision;
    const std::string text = storable_reason(reason);
    if (std::exchange(record.doubt, text) == text || record.obstacle == text) return;
    std::string advice = sdk::join("; run ", repair_command);
    const bool reaches_capture = record.lane.empty();
    if (wants_pass && reaches_capture && can_set_aside(subject)) advice = "; the mirror asks its capture for a repair";
    if (has_scheduled_pass) advice = "; the mirror compares it with its source";
    if (text == record.refusal || text.find(verify_command_phrase) != std::string::npos) advice = {};
    environment_.warn(sdk::join(title_of(record), " is in doubt: ", text, advice));
}

void follower::set_aside(table& subject, std::string_view reason, bool wants_pass) {
    table_record& record = subject.record;
    record.is_fresh = false;
    record.wants_pass = wants_pass;
    record.may_lack_deletes = true;
    ++record.revision;
    const std::string text = storable_reason(reason);
    if (std::exchange(record.obstacle, text) == text) return;
    environment_.warn(sdk::join(title_of(record), " is set aside, and gets no changes until it is repaired: ", text));
}

void follower::doubt(table& subject, std::string_view reason) {
    const bool was_noted = std::exchange(subject.record.may_lack_deletes, true);
    repeat_doubt(subject, reason, was_noted);
}

void follower::miss_removal(table& subject, std::string_view reason) {
    subject.record.has_seen_removal = true;
    const bool was_noted = std::exchange(subject.record.has_seen_cascade, true);
    repeat_doubt(subject, reason, was_noted);
}

void follower::repeat_doubt(table& subject, std::string_view reason, bool was_noted) {
    table_record& record = subject.record;
    if (was_noted && record.wants_pass && !record.doubt.empty() && record.has_late_doubt == record.has_work_table) {
        ++record.revision;
        subject.has_unsaved_counts = true;
        return;
    }
    record.has_late_doubt = record.has_work_table;
    add_doubt(subject, reason, true);
    save(subject);
}

void follower::doubt_all(std::string_view reason) {
    table& others = at({}, {});
    others.record.doubt = storable_reason(reason);
    save(others);
    for_each([&](table& subject) {
        if (!subject.record.pass.empty()) fail_pass(subject, reason, true);
        add_doubt(subject, reason, true);
        subject.record.may_lack_deletes = true;
        subject.record.may_be_archive = true;
        save(subject);
    });
}

void follower::miss_change(table& subject) {
    if (!subject.record.is_fresh && !std::exchange(subject.record.may_lack_deletes, true)) save(subject);
}

void follower::note_reload(table& subject) {
    if (subject.record.doubt.empty() || !subject.record.obstacle.empty()) return;
    clear_doubt(subject.record);
    save(subject);
}

void follower::follow(table& subject, const marker& notice, target_table& target) {
    const bool is_pass_marker = notice.kind == marker_kind::begin || notice.kind == marker_kind::end;
    if (is_pass_marker && notice.pass.empty()) throw sdk::rejected("the marker of a pass has no id");
    if (is_repeated_pass(subject.record, notice)) return;
    read_cut_over();
    require_no_cut_over();
    const bool is_first_notice = is_unrequested(notice) && !std::exchange(subject.record.is_announced, true);
    if (is_first_notice) subject.record.may_be_archive = true;  // unless a copy finds it empty
    bool is_source_at_fault = false;
    try {
        const table_survey survey = target.survey();
        if (subject.record.pass.empty()) subject.record.lane = survey.lane;
        is_source_at_fault = true;
        check_source(subject, notice, survey);
        is_source_at_fault = false;
        take_marker(subject, notice, target, survey);
    } catch (const sdk::failure& failure) {
        if (is_source_at_fault || is_cut_over_ || !absorb(subject, notice, failure)) throw;
    }
    subject.interruptions = 0;
    save(subject);
    const bool may_leave_work_table =
        notice.kind == marker_kind::end || notice.kind == marker_kind::drop || notice.kind == marker_kind::set_aside;
    if (may_leave_work_table && !subject.record.has_work_table) target.drop_work_table();
}

// The survey has just shown that the server works. An error that follows it each time therefore belongs to the table, whatever its class.
void follower::take_marker(table& subject, const marker& notice, target_table& target, const table_survey& survey) {
    constexpr unsigned max_interruptions = 3;
    table_record& record = subject.record;
    const bool may_give_up = can_set_aside(subject) || has_cause(notice, pass_cause::request);
    if (subject.interruptions >= max_interruptions && may_give_up) throw sdk::rejected(subject.interruption);
    try {
        if (note_rewind(record, notice, survey) && policy_.saves_rows) {
            save(subject);
            target.save_cascaded_rows(record.rewound_ms);
        }
        note_causes(record, notice);
        dispatch(subject, notice, target, survey);
    } catch (const sdk::failure& failure) {
        if (failure.answer == sdk::status::disconnected) {
            ++subject.interruptions;
            subject.interruption = failure.what();
        }
        throw;
    }
    const bool follows_source = !record.is_rewound && record.refusal.empty() && (!survey.has_rows || notice.kind == marker_kind::end);
    if (follows_source) record.identity = notice.identity;
    if (!survey.has_rows) record.row_filter = notice.row_filter;
}

// Returns whether the marker says that the source may have gone back. After a pass, that is a new event, whose rows are saved apart.
bool follower::note_rewind(table_record& record, const marker& notice, const table_survey& survey) const {
    if (ends_known_pass(record, notice) || !suggests_rewind(policy_, record, notice, survey)) return false;
    const bool was_compared = record.result && record.result->time_ms >= record.rewound_ms;
    if (!record.is_rewound || was_compared) record.rewound_ms = wall_clock_ms();
    record.is_rewound = true;
    return true;
}

// False: the failure of the marker concerns the whole route.
bool follower::absorb(table& subject, const marker& notice, const sdk::failure& failure) {
    if (failure.answer != sdk::status::rejected && failure.answer != sdk::status::bad_config) return false;
    table_record& record = subject.record;
    const bool is_of_pass = notice.kind == marker_kind::begin || notice.kind == marker_kind::end;
    if (!is_of_pass || notice.purpose == pass_purpose::copy) {
        if (!can_set_aside(subject)) return false;
        set_aside(subject, with_remedy(failure.what()), true);
    }
    note_rewind(record, notice, {.has_rows = true});
    note_causes(record, notice);
    if (is_of_pass) record.pass = notice.pass;
    if (!record.pass.empty()) fail_pass(subject, with_remedy(failure.what()), true);
    return true;
}

// With `repair`, another origin stops the route before its copy can overwrite the table.
void follower::check_source(table& subject, const marker& notice, const table_survey& survey) {
    table_record& record = subject.record;
    const table_record owner = owner_of_target(tables_, record);
    std::string refusal = source_refusal(policy_, owner, survey, notice.origin);
    if (is_foreign(owner, notice.origin) && survey.has_rows && survey.disorder.empty()) {
        if (policy_.repairs) throw sdk::bad_config(title_of(record), " is not written, because ", refusal);
        if (is_unrequested(notice)) record.is_shared = true;
    }
    if (subject.has_several_targets) refusal = "its rows go to several tables, so it cannot be repaired";
    record.refusal = refusal.empty() ? "" : storable_reason(refusal);
    if (!refusal.empty()) return;
    note_provenance(record, survey);
    note_other_writer(record);
    if (!notice.origin.empty()) record.origin = notice.origin;
}

void follower::dispatch(table& subject, const marker& notice, target_table& target, const table_survey& survey) {
    table_record& record = subject.record;
    switch (notice.kind) {
        case marker_kind::define:
        case marker_kind::drop: migrate(subject, notice, target, survey); break;
        case marker_kind::begin: begin(subject, notice, target, survey); break;
        case marker_kind::end: end(subject, notice, target, survey); break;
        case marker_kind::set_aside:
            record.is_dropped = false;
            if (policy_.repairs || record.is_announced) set_aside(subject, notice.reason, false);
            if (!notice.pass.empty()) record.pass = notice.pass;
            if (!record.pass.empty()) fail_pass(subject, notice.reason, false);
            add_doubt(subject, notice.reason, false);
            break;
        case marker_kind::doubt:
            if (!notice.pass.empty() && notice.pass == record.pass) fail_pass(subject, notice.reason, record.wants_pass);
            if (survey.has_rows || !is_gap_notice(notice)) add_doubt(subject, notice.reason, false, is_gap_notice(notice));
            break;
        case marker_kind::digest:
        case marker_kind::finish: break;
    }
}

// A migration that is redelivered would undo the changes after it, which are skipped. One that only looks so is left to a pass.
void follower::migrate(table& subject, const marker& notice, target_table& target, const table_survey& survey) {
    constexpr std::size_t max_remembered = 64;
    table_record& record = subject.record;
    const bool is_drop = notice.kind == marker_kind::drop;
    const std::string hash = key_of({}, encode_marker({.kind = notice.kind, .edits = notice.edits}));
    std::vector<std::string> migrations = record.migrations;
    const bool is_known = std::ranges::count(migrations, hash) != 0;
    if (record.has_work_table && !notice.edits.empty()) fail_pass(subject, "its columns have changed during a pass", true);
    if (!is_known || !survey.is_ahead) {
        if (is_drop)
            drop(subject, notice, target);
        else if (define(subject, notice, target).has_other_key && !record.is_replaced && can_set_aside(subject))
            set_aside(subject, "its key has changed", true);
    }
    if (is_known && !record.is_dropped) add_doubt(subject, "a migration has arrived for a second time", true);
    if (is_known && is_drop && !record.is_dropped) record.may_lack_deletes = true;
    if (!is_known && (is_drop || !notice.edits.empty())) migrations.push_back(hash);
    if (migrations.size() > max_remembered) migrations.erase(migrations.begin());
    record.migrations = std::move(migrations);
}

definition_outcome follower::define(table& subject, const marker& notice, target_table& target) {
    table_record& record = subject.record;
    if (std::exchange(record.is_dropped, false) && notice.kind == marker_kind::define)
        add_doubt(subject, "the source has created it again", true);
    if (!record.refusal.empty()) {
        if (!notice.edits.empty()) add_doubt(subject, record.refusal, false);
        return {};
    }
    definition_outcome outcome = target.define(without_unsafe_drops(notice, record));
    if (!outcome.pass_reason.empty() && notice.kind == marker_kind::define) add_doubt(subject, outcome.pass_reason, true);
    if (!outcome.pass_reason.empty()) record.has_seen_rewrite = true;
    if (outcome.has_other_key) {
        record.has_seen_removal = true;
        record.may_lack_deletes = true;
    }
    return outcome;
}

void follower::drop(table& subject, const marker& notice, target_table& target) {
    table_record& record = subject.record;
    if (record.is_dropped) return;
    if (!notice.pass.empty()) record.pass = notice.pass;
    if (!record.pass.empty()) close_pass(subject, {.reason = "the source has dropped the table"});
    const std::string refusal(record.refusal.empty() ? deletion_refusal(policy_, record) : record.refusal);
    if (policy_.drops_tables && refusal.empty()) {
        target.drop_work_table();
        target.drop();
        record = {.schema = record.schema, .table = record.table, .is_announced = record.is_announced, .revision = record.revision + 1};
    } else {
        record.has_seen_removal = true;
        record.may_lack_deletes = true;
        record.is_fresh = false;
        environment_.warn(sdk::join("the source has dropped ", title_of(record), ", whose copy stays, because ",
                                    policy_.drops_tables ? refusal : "drop_tables is not set"));
    }
    record.is_dropped = true;
}

void follower::begin(table& subject, const marker& notice, target_table& target, const table_survey& survey) {
    table_record& record = subject.record;
    const bool abandons_repair = !record.pass.empty() && record.purpose != pass_purpose::compare && notice.purpose == pass_purpose::compare;
    if (abandons_repair) fail_pass(subject, "its last pass was abandoned", true);
    const bool had_work_table = std::exchange(record.has_work_table, false);
    if (had_work_table) {
        // A crash must not leave the earlier pass open over the new work table.
        record.pass.clear();
        save(subject);
        target.drop_work_table();
    }
    record.pass = notice.pass;
    record.purpose = notice.purpose;
    record.lane = survey.lane;
    record.pass_ms = wall_clock_ms();
    record.pass_rows = 0;
    record.is_filtered = survey.is_filtered;
    record.has_late_doubt = false;
    if (is_written_directly(record, notice, survey)) return begin_copy(subject, notice, target, survey);
    if (!record.refusal.empty()) return fail_pass(subject, record.refusal, false);
    if (!notice.spans.empty()) return fail_pass(subject, "a pass covers only a part of it", false);
    if (notice.purpose == pass_purpose::repair) {
        if (has_cause(notice, pass_cause::replaced_table)) record.is_replaced = true;
        const definition_outcome outcome = define(subject, notice, target);
        if (outcome.is_missing) return begin_copy(subject, notice, target, survey);
        if (outcome.has_other_key) record.is_replaced = true;
    }
    target.create_work_table(notice);
    record.has_work_table = true;
}

void follower::begin_copy(table& subject, const marker& notice, target_table& target, const table_survey& survey) {
    table_record& record = subject.record;
    record.purpose = pass_purpose::copy;
    const bool has_other_key = define(subject, notice, target).has_other_key;
    if (!survey.has_rows) {
        clear_doubt(record);
        resume_changes(record);
        clear_removals(record);
        note_own_rows(record);
        record.is_fresh = true;
        record.is_shared = false;
        record.found_rows_ms = 0;
    }
    record.may_be_archive = survey.has_rows;
    if (record.is_fresh && !has_other_key) return;
    record.may_lack_deletes = true;
    if (!record.refusal.empty()) return add_doubt(subject, record.refusal, false);
    if (has_other_key) record.is_replaced = true;
    // Only a first copy overwrites rows as they arrive; see saving_time(). A later one is a repair, which the guards must see.
    const bool is_repair = policy_.repairs && (!awaits_first_copy(record, survey) || !survey.has_key);
    const bool needs_work_table = record.is_replaced || !record.obstacle.empty() || is_repair;
    if (needs_work_table) {
        target.create_work_table(as_repair(notice));
        record.has_work_table = true;
    } else if (record.rows == provenance::foreign) {
        add_doubt(subject, "it held rows before the mirror, which its source may lack", false);
    } else {
        add_doubt(subject, "a new copy does not remove the rows that its source has deleted since the last one", true);
    }
}

void follower::end(table& subject, const marker& notice, target_table& target, const table_survey& survey) {
    table_record& record = subject.record;
    if (notice.pass == record.last_pass) return;
    if (notice.pass != record.pass) {
        // A copy that an earlier version has begun has no `begin`, and loses nothing by that.
        if (notice.purpose == pass_purpose::copy && record.pass.empty() && record.revision == 0) return;
        record.pass = notice.pass;
        return fail_pass(subject, "the beginning of a pass has not arrived", true);
    }
    record.is_fresh = false;
    if (record.purpose == pass_purpose::copy) record.found_rows_ms = 0;
    if (record.has_work_table) {
        if (!record.refusal.empty()) return fail_pass(subject, record.refusal, false);
        if (record.lane != survey.lane) return fail_pass(subject, "a pass has come through several partitions", true);
        return conclude(subject, record.purpose == pass_purpose::copy ? as_repair(notice) : notice, target);
    }
    const std::string& problem = record.obstacle.empty() ? record.doubt : record.obstacle;
    close_pass(subject, {.outcome = problem.empty() ? verdict::repaired : verdict::unknown, .reason = problem});
    if (notice.purpose == pass_purpose::copy && !has_cause(notice, pass_cause::request)) record.result.reset();
}

void follower::conclude(table& subject, const marker& notice, target_table& target) {
    table_record& record = subject.record;
    const difference_counts counts = target.compare(notice);
    read_cut_over();  // a comparison can take long
    require_no_cut_over();
    const bool keeps_rows = keeps_extra_rows(policy_, record);
    const bool is_complete = !has_lost_rows(record, notice);
    const bool is_requested = has_cause(notice, pass_cause::request);
    const bool is_routine = record.purpose != pass_purpose::copy && notice.causes == std::vector{pass_cause::schedule};
    const bool has_extra_rows = is_complete && !keeps_rows && counts.extra != 0;
    if (is_routine && has_extra_rows) suspect_other_writer(record);
    if (has_extra_rows && record.rows == provenance::mirror && !is_requested && !explains_extra_rows(record, counts))
        record.rows = provenance::mixed;
    const repair_decision decision = decide_repair(policy_, record, notice, counts);
    pass_result result{.reason = decision.reason, .rows = counts.source_rows, .missing = counts.missing, .different = counts.different};
    (keeps_rows ? result.kept : result.extra) = counts.extra;
    const bool was_equal = result.missing + result.extra + result.different == 0;
    if (decision.plan) {
        if (decision.plan->deletes && !is_requested) environment_.warn(deletion_text(record, notice, counts, target));
        target.repair(with_open_migration(notice, record), *decision.plan, {record.pass_ms, saving_time(subject)});
        if (result.reason.empty()) record.is_migrated = false;
        resume_changes(record);
    } else if (result.reason.empty() && !was_equal) {
        result.reason = "a comparison has found " + counts_text(result);
    }
    if (result.reason.empty()) {
        result.outcome = was_equal ? verdict::equal : verdict::repaired;
        if (record.obstacle.empty() && !record.has_late_doubt) {
            clear_doubt(record);
            clear_removals(record);
        }
        if (result.kept == 0) note_own_rows(record);
        record.row_filter = notice.row_filter;
        if (!was_equal) environment_.inform(sdk::join(title_of(record), " was repaired: it had ", counts_text(result)));
    } else {
        result.outcome = is_complete ? verdict::different : verdict::unknown;
        if (notice.purpose == pass_purpose::repair) {
            record.wants_pass = decision.wants_pass;
            if (record.is_replaced || !record.obstacle.empty()) set_aside(subject, result.reason, false);
        }
        add_doubt(subject, result.reason, decision.wants_pass);
    }
    close_pass(subject, std::move(result));
}

void follower::close_pass(table& subject, pass_result result) {
    table_record& record = subject.record;
    record.last_pass = std::exchange(record.pass, {});
    record.has_work_table = false;
    record.has_late_doubt = false;
    result.pass = record.last_pass;
    result.time_ms = wall_clock_ms();
    record.result = std::move(result);
    ++record.revision;
    subject.wanted_pass.clear();
    subject.last_pass_end = environment_.now();
}

// The remaining rows of a copy name no pass, so only an obstacle keeps them from the table.
void follower::fail_pass(table& subject, std::string_view reason, bool is_retried) {
    table_record& record = subject.record;
    const bool diverts_copy = record.has_work_table && record.purpose == pass_purpose::copy;
    if (record.is_replaced || diverts_copy || !record.obstacle.empty()) set_aside(subject, reason, is_retried);
    add_doubt(subject, reason, is_retried);
    record.wants_pass = is_retried;
    close_pass(subject, {.reason = storable_reason(reason)});
}

// `verify` excuses kept rows and those with changes in flight. After a rewind they may be the only copies, so a pass decides.
void follower::accept_equality(table& subject, const table_verdict& entry) {
    table_record& record = subject.record;
    if (record.is_rewound && can_set_aside(subject)) {
        record.wants_pass = true;
        return;
    }
    clear_doubt(record);
    clear_removals(record);
    if (!entry.has_kept_rows) note_own_rows(record);
}

// A result counts only if nothing has happened to the table since its comparison began.
void follower::read_verdicts() {
    read_cut_over();
    for (const std::string& json : store_.load(entry_kind::verdict)) {
        const table_verdict entry = decode_verdict(json);
        table& subject = at(entry.schema, entry.table);
        table_record& record = subject.record;
        if (entry.revision == record.revision && record.pass.empty() && record.obstacle.empty()) {
            if (entry.difference.empty()) {
                accept_equality(subject, entry);
            } else {
                if (entry.has_extra_rows) suspect_other_writer(record);
                add_doubt(subject, entry.difference, false);
                record.revision = entry.revision;  // the next comparison may have begun already
            }
            save(subject);
        }
        store_.erase(entry_kind::verdict, key_of(entry.schema, entry.table));
    }
}

// A table whose passes fail, or do not help for long, must not keep its source busy.
void follower::request_pass(table& subject) {
    constexpr unsigned free_requests = 5, max_doublings = 12;
    constexpr std::chrono::hours quiet_period{2};
    const table_record& record = subject.record;
    if (!record.wants_pass || !record.pass.empty() || !can_set_aside(subject)) return subject.wanted_pass.clear();
    if (!subject.wanted_pass.empty()) return;
    const clock::duration pause = environment_.now() - subject.last_pass_end;
    if (pause > quiet_period) subject.recent_requests = 0;
    const bool has_failed = record.result && record.result->outcome == verdict::unknown;
    const unsigned doublings = subject.recent_requests - std::min(subject.recent_requests, has_failed ? 0 : free_requests);
    if (doublings != 0 && pause < std::chrono::seconds(1U << std::min(doublings, max_doublings))) return;
    ++subject.recent_requests;
    sdk::message_id id;
    sdk::make_uuid(id.data());
    subject.wanted_pass = sdk::uuid_text(id.data());
}

// The host knows the table only from the message's metadata, which may be missing.
void follower::doubt_skipped(const table_report& named) {
    constexpr std::string_view reason = "an operator has skipped a message";
    table* const subject = named.table.empty() ? nullptr : find(named.schema, named.table);
    if (subject == nullptr) return doubt_all(reason);
    doubt(*subject, reason);
    save(*subject);
}

report follower::status(const report& input) {
    if (input.skipped) doubt_skipped(*input.skipped);
    table* const others = find({}, {});
    if (others != nullptr && !others->record.doubt.empty() && !input.tables.empty()) {
        for (const table_report& listed : input.tables) {
            table& subject = at(listed.schema, listed.table);
            if (subject.record.revision == 0) doubt(subject, others->record.doubt);
        }
        others->record.doubt.clear();
        save(*others);
    }
    // A table that the capture no longer selects can get no pass.
    std::set<const table*> captured;
    for (const table_report& listed : input.tables) captured.insert(find(listed.schema, listed.table));
    report response;
    for_each([&](table& subject) {
        if (!captured.empty() && !captured.contains(&subject) && !subject.is_entered) return;
        if (subject.has_unsaved_counts) save(subject);
        request_pass(subject);
        const table_record& record = subject.record;
        table_report& entry = response.tables.emplace_back();
        entry.schema = record.schema;
        entry.table = record.table;
        entry.state = record.state();
        entry.reason = record.obstacle.empty() ? record.doubt : record.obstacle;
        entry.target = record.target;
        entry.wanted_pass = subject.wanted_pass;
        entry.result = record.result;
    });
    return response;
}

}  // namespace mqb::mirror
