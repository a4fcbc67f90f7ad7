#include "schedule.hpp"

namespace mqb::sqlx::snapshots {

std::uint64_t wall_clock_ns() {
    return static_cast<std::uint64_t>(std::chrono::system_clock::now().time_since_epoch() / std::chrono::nanoseconds(1));
}

schedule::schedule(sdk::host_ref host, const settings& options, capture& source) : host_(host), options_(options), source_(source) {
    const std::string record = source.load_progress();
    has_record_ = !record.empty() && options.past != history::fresh;
    progress_record saved = has_record_ ? parse_progress(record) : progress_record{};
    sequence_ = max_sequence_ = saved.max_sequence;
    if (!options.copies_all)
        for (auto& [name, table] : saved.tables)
            if (!table.is_requested && !table.unread.empty()) table = {.identity = table.identity, .lacks_snapshot = true};
    journal_ = journal(saved.tables);
    notes_ = std::move(saved.notes);
    is_listed_ = !options.copies_all && !has_unread_rows() && notes_.notices.empty();
}

const table_progress* schedule::find(const std::string& table) const {
    const auto found = journal_.pushed().find(table);
    return found == journal_.pushed().end() ? nullptr : &found->second;
}

bool schedule::has_unread_rows() const {
    return std::ranges::any_of(journal_.pushed(), [](const auto& entry) { return !entry.second.unread.empty(); });
}

void schedule::replace(const std::string& table, const table_progress& state) {
    amend(table, [&](table_progress& entry) { entry = state; });
}

void schedule::amend(const std::string& table, const std::function<void(table_progress&)>& edit) {
    journal_.amend(table, edit);
    is_changed_ = true;
}

mirror_notes& schedule::edit_notes() noexcept {
    is_changed_ = true;
    return notes_;
}

void schedule::report_missing_record() const {
    if (has_record_ || !options_.copies_all) return;
    if (options_.past == history::unfinished)
        host_.warning("there is no record of the snapshot's progress, so all tables are read from the start");
    if (options_.past == history::finished && !options_.mirroring.repair)
        host_.warning(
            "there is no record of which tables were copied, so all count as copied; if one was added after the first snapshot, "
            "read its rows with `mqbridge snapshot ROUTE --table TABLE`");
}

// For a table that the record lacks, that has another identity, or whose omitted snapshot is now wanted.
void schedule::adopt(const listed_table& table) {
    const std::string name = table.id.text();
    const table_progress* const known = find(name);
    if (known == nullptr) changes_.added.push_back(name);
    if (known != nullptr && (known->identity != table.identity || known->pass.exists())) changes_.former[name] = *known;
    table_progress state{table.identity, has_record_ ? std::to_string(wall_clock_ns()) : options_.start};
    state.is_requested = known != nullptr && known->is_requested && !known->unread.empty();
    state.is_pending = known != nullptr && known->is_pending;
    const bool is_complete = has_record_ ? known == nullptr && table.is_streamed_since_creation : options_.past == history::finished;
    if (state.is_requested || (options_.copies_all && !is_complete)) {
        state.unread.emplace_back();
        if (known == nullptr && (has_record_ || options_.past == history::fresh)) undelivered_.push_back(name);
    }
    state.lacks_snapshot = !is_complete && state.unread.empty();
    replace(name, state);
}

bool schedule::list_tables() {
    const std::vector<listed_table> tables = source_.list_tables();
    bool needs_plan = !std::exchange(is_listed_, true);
    report_missing_record();
    std::set<std::string> gone;
    for (const auto& [name, state] : journal_.pushed()) gone.insert(name);
    listed_.clear();
    listing_.clear();
    changes_.lacks_record = !has_record_;
    for (const listed_table& table : tables) {
        const std::string name = table.id.text();
        const table_progress* const known = find(name);
        const bool is_complete = known == nullptr && table.is_streamed_since_creation;
        const bool is_deferred = table.awaits_privilege && has_record_ && options_.copies_all && !is_complete;
        gone.erase(name);
        if (known != nullptr || !is_deferred) {
            listed_.push_back(name);
            listing_[name] = table;
        }
        const bool is_same = known != nullptr && known->identity == table.identity;
        const bool needs_snapshot = is_same && known->lacks_snapshot && options_.copies_all;
        if (is_deferred || (is_same && !needs_snapshot)) continue;
        adopt(table);
        needs_plan = true;
    }
    for (const std::string& name : gone) {
        changes_.former[name] = at(name);
        journal_.erase(name);
    }
    if (!has_record_ || !gone.empty()) is_changed_ = true;
    has_record_ = true;
    return needs_plan || !gone.empty();
}

std::vector<std::string> schedule::tables_named(const std::string& name) const {
    std::vector<std::string> matches;
    for (const std::string& table : listed_) {
        const table_id id = table_id::parse(table);
        if (name.empty() || name == table || name == id.name || name == sdk::join(id.schema, '.', id.name)) matches.push_back(table);
    }
    return matches;
}

void schedule::request(const std::string& table) {
    table_progress state = journal_.pushed().at(table);
    state.snapshot_id = std::to_string(wall_clock_ns());
    state.unread.assign(1, key_range{});
    state.is_requested = true;
    state.lacks_snapshot = false;
    state.pass = {};
    state.doubt.clear();
    state.rows_read = 0;
    replace(table, state);
}

// A mirror may have skipped the changes of a pending table.
void schedule::skip(const std::string& table) {
    const table_progress* const known = find(table);
    if (known != nullptr && !known->is_requested && !known->is_pending && known->key.empty()) replace(table, {known->identity});
}

void schedule::plan(const references& keys, const std::set<std::string>& paused) {
    for (const std::string& table : std::exchange(undelivered_, {})) {
        const bool lacks_parents = std::ranges::any_of(keys.ancestors(table), [&](const std::string& parent) {
            return find(parent) != nullptr && !journal_.settled().at(parent).unread.empty();
        });
        journal_.amend(table, [&](table_progress& state) { state.is_pending = lacks_parents; });
    }
    queue_ = listed_;
    std::erase_if(queue_, [&](const std::string& table) { return at(table).unread.empty() || paused.contains(table); });
    keys.sort_parents_first(queue_);
    std::stable_partition(queue_.begin(), queue_.end(), [&](const std::string& table) { return !at(table).pass.is_periodic; });
    save();
}

bool schedule::begin_current() {
    if (!current().is_pending) return true;
    if (!journal_.is_settled()) return false;
    journal_.amend(queue_.front(), [](table_progress& state) { state.is_pending = false; });
    is_changed_ = true;
    save();
    return true;
}

bool schedule::use_key(const std::vector<std::string>& names, const std::string& types) {
    if (current().key == names && current().key_types == types) return false;
    table_progress state = current();
    state.key = names;
    state.key_types = types;
    state.unread.assign(1, key_range{});
    state.rows_read = 0;
    replace(queue_.front(), state);
    return true;
}

void schedule::mark(std::string after, std::uint64_t end, std::uint64_t rows) {
    journal_.add_rows(queue_.front(), rows);
    journal_.mark(queue_.front(), std::move(after), end);
    if (current().unread.empty()) queue_.erase(queue_.begin());
}

void schedule::add_moved_rows(const std::string& table, const key_range& range) {
    constexpr std::size_t max_ranges = 1000;
    const table_progress& known = journal_.pushed().at(table);
    if (!known.is_partly_read() || std::ranges::find(known.unread, range) != known.unread.end()) return;
    const bool starts_again = known.unread.size() > max_ranges;
    if (starts_again) host_.warning("more than ", max_ranges, " keys of ", table, " changed at once, so its snapshot starts again");
    journal_.amend(table, [&](table_progress& state) {
        if (starts_again)
            state.unread.assign(1, key_range{});
        else
            state.unread.insert(state.unread.begin(), range);
    });
    is_changed_ = true;
    save();
}

std::uint64_t schedule::next_sequence() {
    constexpr std::uint64_t reserved_at_once = 1 << 20;
    if (sequence_ == max_sequence_) {
        sequence_ = std::max(sequence_, wall_clock_ns());
        max_sequence_ = sequence_ + reserved_at_once;
        is_changed_ = true;
        save();
    }
    return ++sequence_;
}

void schedule::settle(std::uint64_t end) {
    if (journal_.settle(end)) is_changed_ = true;
    const bool is_complete = queue_.empty() && journal_.is_settled();
    // Each save writes the progress of all tables.
    const milliseconds interval = std::max(milliseconds(100), milliseconds(2 * std::ssize(listed_)));
    if (is_changed_ && (is_complete || saved_.is_due(interval))) save();
}

void schedule::save() {
    if (is_changed_) source_.save_progress(progress_text({journal_.settled(), max_sequence_, notes_}));
    is_changed_ = false;
}

}  // namespace mqb::sqlx::snapshots
