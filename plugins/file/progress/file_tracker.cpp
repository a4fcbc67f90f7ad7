#include "file_tracker.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace mqb::file {
namespace {

bool is_readable(const tracked_file& entry) {
    if (entry.role == file_role::ignored || entry.is_lost() || entry.kind == selection::excluded) return false;
    return !entry.is_damaged || entry.kind == selection::matched || entry.kind == selection::related;
}

std::optional<unsigned> number_in(std::string_view path, std::string_view origin) {
    const std::string_view name = origin.substr(directory_of(origin).size());
    for (const original_name& original : originals_of(path))
        if (std::string_view(original.path).substr(directory_of(original.path).size()) == name) return original.number;
    return std::nullopt;
}

// Numbers grow with each rotation, so app.log.3 is followed by app.log.2 and app.log.1. Some programs count upwards instead.
bool lacks_later_rotation(const tracked_file& entry, unsigned number, const file_listing& listing) {
    std::set<unsigned> later;
    for (const listed_file& file : listing.files) {
        if (file.kind == selection::detached || directory_of(file.path) != directory_of(entry.path)) continue;
        const unsigned its_number = number_in(file.path, entry.origin).value_or(0);
        if (its_number == 0 || its_number >= number) continue;
        if (file.changed < entry.begun) return false;
        later.insert(its_number);
    }
    return later.size() + 1 < number;
}

std::optional<gap_kind> gap_of(const tracked_file& entry, const tracking_rules& rules, file_probe& probe) {
    if (entry.role != file_role::followed || entry.end == end_state::reported || entry.kind == selection::excluded) return std::nullopt;
    if (entry.is_blank() && entry.end == end_state::seen) return std::nullopt;
    const auto is_rotated_from = [&](const original_name& one) { return probe.matches(one.path) && !may_name_instance(entry.path, one); };
    const bool is_rotated_name = rules.is_pattern && std::ranges::any_of(originals_of(entry.path), is_rotated_from);
    const bool has_own_name = entry.path == entry.origin && !is_rotated_name;
    if (entry.state == file_state::overwritten && has_own_name && entry.end != end_state::seen) return gap_kind::truncated;
    const std::uint64_t read_size = entry.read_size.value_or(entry.is_packed || !rules.counts_bytes ? 0 : entry.read.position);
    // A kill in the middle of a cut leaves the entry of the previous file.
    if (rules.way == reading_way::queue && entry.was_replaced) return std::nullopt;
    if (!entry.is_damaged && (entry.size > read_size || entry.has_rest)) return gap_kind::vanished;
    const bool is_log = rules.way == reading_way::follow && !entry.is_packed && has_own_name;
    if (is_log && entry.was_replaced && entry.end != end_state::seen && !entry.is_blank() && !entry.is_damaged) return gap_kind::replaced;
    return std::nullopt;
}

}  // namespace

void file_tracker::restore(const std::vector<saved_file>& files, const std::optional<missing_baseline>& baseline) {
    for (const saved_file& file : files) state_.table.restore(file);
    state_.baseline = baseline;
    // The files may be in a subdirectory to which they were rotated.
    state_.wants_search = std::ranges::any_of(files, [](const saved_file& file) {
        return directory_of(file.path) != directory_of(file.origin) || (file.is_lost() && !file.was_sought);
    });
}

void file_tracker::update(const file_listing& listing, moment now) {
    queue_.clear();
    listed_at_ = now;
    is_waiting_ = false;
    waiting_.reset();
    state_.wants_listing = true;
    const auto& entries = state_.table.entries();
    const std::uint64_t last_number = entries.empty() ? 0 : entries.rbegin()->first;
    reconciliation(state_, rules_, probe_, listing, now).run();
    if (!has_baseline()) return;
    if (rules_.follows_rotation()) check_numbers(listing);
    forget_old_entries(static_cast<std::size_t>(std::distance(entries.upper_bound(last_number), entries.end())));
    schedule();
}

// A number is also missing for a moment while logrotate renames the files.
void file_tracker::check_numbers(const file_listing& listing) {
    for (auto& [key, entry] : state_.table.entries()) {
        const bool is_newly_rotated = entry.rotated_at == listed_at_.steady && entry.role == file_role::followed;
        if ((!is_newly_rotated && !entry.hole_since) || entry.end == end_state::reported) continue;
        const unsigned number = entry.state == file_state::present ? number_in(entry.path, entry.origin).value_or(0) : 0;
        if (number < 2 || !lacks_later_rotation(entry, number, listing)) {
            entry.hole_since.reset();
        } else if (!entry.hole_since) {
            entry.hole_since = listed_at_.steady;
        } else if (listed_at_.steady - *entry.hole_since >= one_second) {
            entry.hole_since.reset();
            gaps_.push_back({gap_kind::skipped, entry.path});
        }
        is_waiting_ = is_waiting_ || entry.hole_since.has_value();
    }
}

// Entries of files that are gone stay for a while, because a file can return, also as a copy.
// Only new files displace them, so a volume that is not mounted for some time costs no position.
void file_tracker::forget_old_entries(std::size_t new_entries) {
    constexpr std::size_t spare_entries = 1000;
    std::vector<std::uint64_t> old;
    for (const auto& [number, entry] : state_.table.entries()) {
        const bool has_left = entry.state == file_state::present && entry.kind == selection::elsewhere && !entry.has_unread() &&
                              family_of(entry.path.substr(directory_of(entry.path).size())) !=
                                  family_of(entry.origin.substr(directory_of(entry.origin).size()));
        const bool is_archived = entry.role == file_role::removed && !entry.has_unread();
        const bool is_gone = entry.was_sought && !gap_of(entry, rules_, probe_);
        if (entry.unsettled == 0 && (has_left || is_archived || is_gone)) old.push_back(number);
    }
    constexpr std::int64_t max_pause_of_writer = 86'400 * one_second;
    std::erase_if(old, [this](std::uint64_t number) {
        const tracked_file& entry = *state_.table.find(number);
        const bool is_expired = entry.role == file_role::removed && listed_at_.wall - entry.changed >= max_pause_of_writer;
        if (is_expired) state_.table.erase(number);
        return is_expired;
    });
    for (std::size_t index = 0; index + spare_entries < old.size(); ++index)
        if (index < 2 * new_entries || state_.table.find(old[index])->role == file_role::removed) state_.table.erase(old[index]);
}

// A scan can miss a file that is created meanwhile and still return a later one. So the files that this listing has brought wait for
// the next one, unless they precede an older file.
void file_tracker::schedule() {
    written_origins_.clear();
    rotated_.clear();
    std::vector<const tracked_file*> due;
    for (auto& [number, entry] : state_.table.entries()) {
        if (entry.is_at_origin() && entry.size > 0) written_origins_.insert(entry.origin);
        if (!is_readable(entry)) continue;
        if (entry.rotated_at && !entry.is_packed) rotated_.emplace(entry.origin, number);
        if (entry.state == file_state::detached) save_if_finished(entry);
        const bool is_undecided = entry.is_blank() && !entry.is_denied && (entry.size > 0 || rules_.follows_rotation());
        if (entry.has_unread() && !is_undecided && !entry.is_drained && !state_.held_origins.contains(entry.origin)) due.push_back(&entry);
    }
    std::ranges::sort(due, {}, [](const tracked_file* entry) { return std::tie(entry->origin, entry->rank); });
    while (!due.empty() && due.back()->placed_in == state_.listings) {
        due.pop_back();
        state_.wants_listing = true;
    }
    for (const tracked_file* entry : due) queue_.push_back(entry->number);
}

std::vector<file_gap> file_tracker::take_gaps() {
    for (std::string& origin : std::exchange(state_.cut_copies, {})) gaps_.push_back({gap_kind::truncated, std::move(origin)});
    for (auto& [number, entry] : state_.table.entries()) {
        const std::optional<gap_kind> kind = entry.was_sought ? gap_of(entry, rules_, probe_) : std::nullopt;
        if (!kind) continue;
        gaps_.push_back({*kind, entry.path});
        entry.end = end_state::reported;
        if (entry.is_saved || rules_.follows_rotation()) state_.table.touch(entry);
    }
    return std::exchange(gaps_, {});
}

const tracked_file* file_tracker::next() {
    while (!queue_.empty()) {
        const tracked_file* const entry = state_.table.find(queue_.front());
        const bool is_next = entry != nullptr && is_due(*entry);
        queue_.pop_front();
        if (is_next) return entry;
        if (entry != nullptr && is_resting_rotation(*entry)) postpone_origin(*entry);
    }
    return nullptr;
}

// Judged as of the listing, so that files which became ready one after the other keep their order.
bool file_tracker::is_due(const tracked_file& entry) {
    if (!is_readable(entry) || !entry.has_unread()) return false;
    if (entry.is_denied) return true;
    waiting_file passed{entry.number, {}};
    const writer_query writers = [&] { return passed.writers.emplace(writers_of(entry)()); };
    if (!is_ready(entry, rules_, listed_at_, writers)) {
        is_waiting_ = true;
        waiting_ = passed;
        return false;
    }
    if (entry.read_size == entry.size) {
        const ending end = ending_of(entry, is_superseded(entry), rules_, listed_at_, writers);
        if (end == ending::open) waiting_ = passed;
        const bool may_wait = !rules_.has_next_run && !rules_.keeps_partial_record;
        is_waiting_ = is_waiting_ || end == ending::closing || (end != ending::finished && may_wait);
        return end == ending::finished || (end == ending::idle && !entry.has_seen_timeout);
    }
    if (rules_.drains || !entry.is_at_origin() || entry.read_size) return true;
    const auto [first, last] = rotated_.equal_range(entry.origin);
    return std::none_of(first, last, [this](const auto& rotated) {
        const tracked_file* const earlier = state_.table.find(rotated.second);
        return earlier != nullptr && !earlier->is_at_origin() && is_changing_over(*earlier, listed_at_, writers_of(*earlier));
    });
}

// A rotation that has just been compressed is read in a moment, and precedes the later files.
bool file_tracker::is_resting_rotation(const tracked_file& entry) const {
    if (!rules_.follows_rotation() || rules_.drains || !entry.is_packed || entry.path == entry.origin) return false;
    return is_readable(entry) && entry.has_unread() && listed_at_.steady - entry.unchanged_since < reopening_time;
}

bool file_tracker::is_superseded(const tracked_file& entry) const {
    if (entry.is_at_origin()) return false;
    return entry.state == file_state::detached || entry.kind == selection::elsewhere || written_origins_.contains(entry.origin);
}

// A file that has grown since it was last seen has a writer.
writer_query file_tracker::writers_of(const tracked_file& entry) const {
    return [this, &entry] {
        const auto opened = probe_.open(entry.as_listed());
        if (!opened) return opened.error() == probe_failure::moved ? writer_state::present : writer_state::unknown;
        const writer_state state = (*opened)->writers();
        return (*opened)->size() == entry.size ? state : writer_state::present;
    };
}

bool file_tracker::is_idle() const {
    if (is_waiting()) return false;
    return std::ranges::none_of(state_.table.entries(), [](const auto& item) {
        const tracked_file& entry = item.second;
        return is_readable(entry) && ((!entry.is_blank() && entry.has_unread()) || entry.state == file_state::detached);
    });
}

bool file_tracker::needs_descriptor(std::uint64_t number) {
    const tracked_file* const entry = state_.table.find(number);
    if (entry == nullptr || entry->is_lost()) return false;
    if (entry->state == file_state::present || entry->unsettled > 0) return true;
    if (is_readable(*entry) && entry->has_unread()) return true;
    return state_.held_origins.contains(entry->origin) || !is_abandoned(*entry, rules_, listed_at_, writers_of(*entry));
}

void file_tracker::note_given(std::uint64_t number, std::uint32_t messages, const read_progress& progress, std::string_view first_bytes) {
    tracked_file* const entry = state_.table.find(number);
    if (entry == nullptr) return;
    first_bytes = first_bytes.substr(0, std::min<std::uint64_t>(progress.position, fingerprint::head_bytes));
    if (!entry->is_packed && first_bytes.size() > entry->read_print.head.size) entry->set_head(first_bytes);
    entry->unsettled += messages;
    entry->read = progress;
    entry->read_size.reset();
    entry->has_rest = entry->is_damaged = false;
}

void file_tracker::note_size(tracked_file& entry, const reached_end& end, moment now) {
    if (entry.size == end.size && entry.changed == end.changed) return;
    entry.size = end.size;
    entry.changed = end.changed;
    entry.unchanged_since = now.steady;
    entry.was_seen_changing = true;
}

ending file_tracker::judge_end(std::uint64_t number, const reached_end& end, moment now) {
    tracked_file* const entry = state_.table.find(number);
    if (entry == nullptr) return ending::open;
    note_size(*entry, end, now);
    const ending result = ending_of(*entry, is_superseded(*entry), rules_, now, writers_of(*entry));
    entry->has_seen_timeout = result == ending::idle;
    return result;
}

void file_tracker::note_end(std::uint64_t number, const reached_end& end, bool has_rest, moment now) {
    tracked_file* const entry = state_.table.find(number);
    if (entry == nullptr) return;
    note_size(*entry, end, now);
    entry->read.position = end.position;
    if (rules_.counts_bytes) entry->read.records = end.lines;
    entry->read_print = end.print;
    entry->read_size = end.size;
    entry->has_rest = has_rest;
    entry->is_damaged = false;
    // An ever-growing file must not keep a drain from ending.
    const bool leaves_rest = rules_.has_next_run && !rules_.last_record_time;
    entry->is_drained = rules_.drains && rules_.follows_rotation() && (has_rest ? leaves_rest : entry->is_at_origin());
    save_if_finished(*entry);
}

void file_tracker::save_if_finished(tracked_file& entry) {
    if (entry.unsettled > 0 || entry.has_unread() || entry.is_damaged) return;
    if (entry.state == file_state::detached && entry.end == end_state::unknown) {
        entry.end = end_state::seen;
        state_.table.touch(entry);
    }
    if (entry.settled_size == entry.read_size) return;
    entry.settled_size = entry.read_size;
    // The position of a plain file already tells that nothing follows it.
    if (entry.is_packed || !rules_.counts_bytes) entry.print = entry.read_print;
    if (entry.is_packed || !rules_.counts_bytes || entry.settled.position != entry.size) state_.table.touch(entry);
}

void file_tracker::note_damage(std::uint64_t number, std::uint64_t size) {
    tracked_file* const entry = state_.table.find(number);
    if (entry == nullptr) return;
    entry->read_size = entry->size = size;
    entry->has_rest = false;
    if (!std::exchange(entry->is_damaged, true) && rules_.follows_rotation()) state_.table.touch(*entry);
}

void file_tracker::note_written(std::uint64_t number, std::int64_t changed) {
    if (tracked_file* const entry = state_.table.find(number); entry != nullptr && !entry->is_lost()) entry->written = changed;
}

// If the fingerprint covers all that was read, the listing decides. Only an unfinished record may have been replaced.
void file_tracker::note_cut(std::uint64_t number, std::int64_t changed) {
    tracked_file* const entry = state_.table.find(number);
    if (entry == nullptr || entry->is_lost()) return;
    const bool is_covered = !entry->is_packed && rules_.counts_bytes && entry->read_print.length >= entry->read.position;
    give_up(*entry);
    if (!is_covered) note_overwritten(number, changed);
}

void file_tracker::note_overwritten(std::uint64_t number, std::int64_t changed) {
    tracked_file* const entry = state_.table.find(number);
    if (entry == nullptr || entry->is_lost()) return;
    give_up(*entry);
    entry->written = changed;
    entry->state = file_state::overwritten;
    entry->placed_in = state_.listings;
    state_.wants_search = true;
    state_.table.touch(*entry);
}

void file_tracker::note_front_removed(std::uint64_t number, const listed_file& file, std::uint64_t removed, readable_bytes& bytes) {
    tracked_file* const entry = state_.table.find(number);
    if (entry == nullptr) return;
    const auto lower = [removed](std::uint64_t& offset) { offset -= std::min(offset, removed); };
    lower(entry->settled.position);
    lower(entry->read.position);
    lower(entry->size);
    if (entry->read_size) lower(*entry->read_size);
    if (entry->settled_size) lower(*entry->settled_size);
    entry->id = file.id;
    entry->path = file.path;
    entry->changed = file.changed;
    entry->state = file_state::present;
    entry->print = entry->read_print = {};
    state_.table.touch(*entry);
    const fingerprint head = fingerprint::of_head(bytes.read(0, fingerprint::head_bytes));
    entry->print = head.at(entry->settled.position, bytes);
    entry->read_print = head.at(entry->read.position, bytes);
}

void file_tracker::note_content(std::uint64_t number, const fingerprint& print) {
    if (tracked_file* const entry = state_.table.find(number)) entry->print = entry->read_print = print;
}

void file_tracker::note_outdated(std::uint64_t number) {
    if (tracked_file* const entry = state_.table.find(number)) give_up(*entry);
}

// The later files of its origin wait with it.
void file_tracker::give_up(tracked_file& entry) {
    entry.is_verified = entry.is_drained = false;
    state_.wants_listing = true;
    if (rules_.follows_rotation()) postpone_origin(entry);
}

void file_tracker::postpone_origin(const tracked_file& entry) {
    std::erase_if(queue_, [&](std::uint64_t number) {
        const tracked_file* const other = state_.table.find(number);
        return other == nullptr || other->origin == entry.origin;
    });
}

void file_tracker::settle(std::uint64_t number, std::uint32_t messages, const read_progress& progress,
                          const std::optional<fingerprint>& print) {
    tracked_file* const entry = state_.table.find(number);
    if (entry == nullptr) return;
    entry->unsettled -= std::min<std::uint64_t>(entry->unsettled, messages);
    entry->settled = progress;
    entry->settled_size.reset();
    if (rules_.counts_bytes) entry->settled.position = std::min(progress.position, entry->read.position);  // a copy can be shorter
    if (print) entry->print = *print;
    if (!print && rules_.counts_bytes && !entry->is_packed && entry->read_print.length == entry->settled.position)
        entry->print = entry->read_print;
    if (print && print->length >= entry->read_print.length) entry->read_print = *print;
    state_.table.touch(*entry);
    save_if_finished(*entry);
}

void file_tracker::rewind() {
    for (auto& [number, entry] : state_.table.entries()) {
        if (entry.unsettled == 0) continue;
        entry.unsettled = 0;
        entry.read = entry.settled;
        entry.read_print = entry.print;
        entry.read_size.reset();
        entry.has_rest = entry.is_drained = false;
    }
    queue_.clear();
    state_.wants_listing = true;
}

void file_tracker::place(std::uint64_t number, const read_progress& progress, const fingerprint& print,
                         std::optional<std::uint64_t> finished_size) {
    tracked_file* const entry = state_.table.find(number);
    if (entry == nullptr) return;
    entry->role = file_role::followed;
    entry->settled = entry->read = progress;
    entry->print = entry->read_print = print;
    entry->settled_size = entry->read_size = finished_size;
    entry->has_rest = entry->is_drained = entry->is_damaged = false;
    state_.table.touch(*entry);
    queue_.clear();
    state_.wants_listing = true;
}

}  // namespace mqb::file
