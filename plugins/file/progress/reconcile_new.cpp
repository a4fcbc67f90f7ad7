// The last step of a reconciliation: each remaining file is begun, is ignored, or waits.
#include "reconciliation.hpp"

#include <algorithm>
#include <ranges>

namespace mqb::file {
namespace {

// A copy whose original is not truncated within this time is a file of its own.
constexpr std::int64_t max_copy_time = 60 * one_second;

bool has_infix_name(const tracked_file& entry) {
    const auto is_it = [&](const original_name& one) { return one.kind == renaming::infix && one.path == entry.origin; };
    return std::ranges::any_of(originals_of(entry.path), is_it);
}

std::int64_t rotation_number(const tracked_file& entry) {
    const std::vector<original_name> originals = originals_of(entry.path);
    return entry.path == entry.origin || originals.empty() ? 0 : originals.front().number.value_or(0);
}

// A listing can miss a rotation that is being renumbered, and still have the later ones. Their numbers and times both show that.
std::vector<tracked_file*> later_rotations(const tracked_file& found, const std::vector<tracked_file*>& entries) {
    const std::int64_t number = rotation_number(found);
    std::vector<tracked_file*> later;
    for (tracked_file* const other : entries) {
        if (other == &found || other->role != file_role::followed || other->changed < found.changed) continue;
        if (const std::int64_t its_number = rotation_number(*other); its_number > 0 && its_number < number) later.push_back(other);
    }
    std::ranges::sort(later, {}, &saved_file::rank);
    return later;
}

}  // namespace

void reconciliation::admit(candidate& unknown) {
    if (unknown.status == candidate::decided) return;
    const listed_file& file = *unknown.file;
    const original_name* const original = rotated_from(unknown);
    const bool is_wanted = file.kind == selection::matched || unknown.blank != nullptr;
    if (!is_wanted && (original == nullptr || file.kind == selection::excluded)) return;
    const std::string origin = unknown.blank != nullptr ? unknown.blank->origin : original != nullptr ? original->path : file.path;
    // Until a file has had the matching name, this one may be an upload under a temporary name.
    const auto is_followed = [](const tracked_file* entry) { return entry->role == file_role::followed; };
    if (!is_wanted && rules_.is_pattern && !state_.baseline && std::ranges::none_of(entries_of(origin), is_followed)) return;
    const bool is_eligible = is_wanted || may_have_had_name(unknown, *original);
    const bool has_content = unknown.head.head.size > 0;
    const bool is_held = file.path != origin && state_.held_origins.contains(origin) && (!state_.baseline || state_.baseline->saved_at);
    if (unknown.status == candidate::undecided && has_content && !is_held) {
        const likeness copy = compare_with_living(unknown);
        const bool is_waiting = copy == likeness::undecided || (copy == likeness::same && state_.copies.contains(file.id));
        if (!is_waiting && is_eligible && (copy == likeness::different || file.kind == selection::matched)) return begin(unknown, origin);
        if (!is_waiting && file.kind != selection::elsewhere)
            return ignore(unknown, origin, copy == likeness::different && original != nullptr && original->kind == renaming::suffix);
    } else if (!is_eligible && state_.baseline && !state_.held_origins.contains(origin) && file.kind == selection::related) {
        return ignore(unknown, origin, false);
    }
    // A blank entry keeps the file's claim to be read, also across a restart.
    if (is_eligible || shows_rotation_directory(unknown)) {
        tracked_file& entry = enter(unknown, origin);
        entry.is_denied = unknown.status == candidate::denied;
        if (state_.copies.contains(file.id) && entry.end != end_state::seen) {
            account_for_blanks(entry);
            tracked_file* const copied = table_.find(state_.copies.at(file.id).original);
            if (copied != nullptr && copied->end == end_state::doubtful) copied->end = end_state::unknown;
            entry.end = end_state::seen;
            table_.touch(entry);
        }
        if (state_.baseline && state_.baseline->skips_existing && !rules_.follows_rotation()) skip_existing(entry);
    }
    if (unknown.status == candidate::postponed && !state_.open_origins.contains(origin)) hold(origin);
    unknown.status = candidate::decided;
}

// A subdirectory counts as a place of rotations once a followed file has gone there, here as the copy of one that was removed.
bool reconciliation::shows_rotation_directory(const candidate& unknown) const {
    const auto copy = state_.copies.find(unknown.file->id);
    if (unknown.file->kind != selection::elsewhere || copy == state_.copies.end() || twin_of(unknown) != nullptr) return false;
    const tracked_file* const original = table_.find(copy->second.original);
    return original != nullptr && original->state == file_state::detached;
}

// The matching path under which this file can have been written. Matched files such as `part` and `part_2` that are there from the start
// keep the order of their names.
const original_name* reconciliation::rotated_from(const candidate& unknown) const {
    const bool is_matched = unknown.file->kind == selection::matched;
    const original_name* unknown_name = nullptr;
    for (const original_name& original : unknown.originals) {
        if (original.kind == renaming::compression || (is_matched && original.kind == renaming::infix)) continue;
        const bool has_extension = original.path.find('.', directory_of(original.path).size()) != std::string::npos;
        if (is_matched && state_.baseline && !has_extension) continue;
        if (by_origin_.contains(original.path) && probe_.matches(original.path)) return &original;
        if (!is_matched && unknown_name == nullptr && probe_.matches(original.path)) unknown_name = &original;
    }
    return unknown_name;
}

// Whether an unmatched file can have been written under the matching name since the input first saw that name.
bool reconciliation::may_have_had_name(const candidate& unknown, const original_name& original) const {
    const listed_file& file = *unknown.file;
    const std::vector<tracked_file*>& entries = entries_of(original.path);
    auto followed = entries | std::views::filter([](const tracked_file* entry) { return entry->role == file_role::followed; });
    if (state_.baseline) {
        if (!state_.baseline->saved_at) return false;
        std::optional<std::int64_t> last_read;
        for (const tracked_file* entry : followed)
            if (!entry->is_lost() && entry->is_saved && entry->settled.position > 0)
                last_read = std::max(last_read.value_or(entry->changed), entry->changed);
        const tracked_file* const current = living_at(original.path);
        if ((current != nullptr && current->is_saved && current->settled.position > 0) ||
            file.changed < last_read.value_or(*state_.baseline->saved_at))
            return false;
    }
    if (is_steady(original.path) || (rules_.is_pattern && followed.empty())) return false;
    if (file.kind == selection::elsewhere) {
        if (const candidate* const twin = twin_of(unknown); twin != nullptr && twin->blank == nullptr) return false;
        const auto is_there = [&](const tracked_file* entry) { return directory_of(entry->path) == directory_of(file.path); };
        const auto is_older = [&](const tracked_file* entry) { return entry->begun <= file.changed; };
        if (std::ranges::none_of(followed, is_there) || std::ranges::none_of(followed, is_older)) return false;
    }
    if (original.kind != renaming::infix) return true;
    // A name such as app-2.log can be another log, unless the rotation is known to give such names.
    const auto is_earlier = [this](const tracked_file* entry) { return !entry->is_blank() && entry->placed_in < state_.listings; };
    const auto has_left = [](const tracked_file* entry) { return !entry->is_at_origin(); };
    const bool is_first = std::ranges::none_of(followed, is_earlier) && std::ranges::none_of(followed, has_left);
    const std::string shape = shape_of(file.path);
    const auto has_shape = [&](const tracked_file* entry) { return has_infix_name(*entry) && shape_of(entry->path) == shape; };
    return (is_first && !may_name_instance(file.path, original)) || std::ranges::any_of(followed, has_shape);
}

// Whether one content has had this name since before the last listing. A blank file that is lost can reappear compressed.
bool reconciliation::is_steady(const std::string& origin) const {
    const tracked_file* const current = living_at(origin);
    if (current == nullptr || !current->is_confirmed) return false;
    return std::ranges::none_of(entries_of(origin), [](const tracked_file* entry) {
        return entry->role == file_role::followed && entry->is_lost() && entry->is_vague() && !entry->was_sought;
    });
}

// `same`: the file is a copy of one that still exists. As long as it may become a rotation, it is also in `copies`.
likeness reconciliation::compare_with_living(const candidate& unknown) {
    const listed_file& file = *unknown.file;
    const bool is_first_listing = state_.baseline && !state_.baseline->saved_at;
    std::vector<const tracked_file*> originals;
    for (const original_name& original : unknown.originals) {
        const bool is_twin = original.kind == renaming::compression;
        const std::string path = is_twin ? file.path.substr(0, file.path.rfind('.')) : original.path;
        if (unverified_paths_.contains(path)) return likeness::undecided;
        const tracked_file* const entry = living_at(path);
        const bool may_be_copied = is_twin || (!is_first_listing && (original.kind != renaming::infix || file.kind != selection::matched));
        if (entry != nullptr && may_be_copied && entry->id != file.id) originals.push_back(entry);
        // logrotate's `renamecopy` copies the log from a temporary name.
        for (const tracked_file* other : entries_of(original.path)) {
            const bool is_aside = other->state == file_state::present && other->kind == selection::elsewhere &&
                                  !is_rotation_of(originals_of(home_of(other->as_listed())), other->origin);
            if ((other->state == file_state::detached || is_aside) && other->id != file.id) originals.push_back(other);
        }
    }
    for (auto [next, last] = departed_.equal_range(family_of(unknown.home)); next != last && unknown.is_packed; ++next)
        if (next->second->state == file_state::detached && !std::ranges::contains(originals, next->second))
            originals.push_back(next->second);

    const auto known = state_.copies.find(file.id);
    if (known != state_.copies.end() && known->second.size == file.size && known->second.changed == file.changed) {
        const auto original = std::ranges::find(originals, known->second.original, &saved_file::number);
        if (original != originals.end() && (*original)->id == known->second.original_id) {
            const bool is_twin = is_compressed_name_of(file.path, (*original)->path);
            if ((*original)->is_at_origin() && !is_twin && now_.steady - known->second.since >= max_copy_time) state_.copies.erase(known);
            return likeness::same;
        }
    }
    state_.copies.erase(file.id);
    if (originals.empty()) return likeness::different;
    const auto copy = probe_.open(file);
    if (!copy) {
        hold(originals.front()->origin);
        return likeness::undecided;
    }
    if (unknown.is_packed && (*copy)->writers() == writer_state::present) return likeness::undecided;
    for (const tracked_file* const entry : originals) {
        if (entry->is_denied || (entry->is_packed && !unknown.is_packed)) continue;
        const auto original = probe_.open(entry->as_listed());
        const bool is_twin = is_compressed_name_of(file.path, entry->path);
        likeness result = original ? is_prefix(**copy, unknown.is_packed && !entry->is_packed, **original, is_twin) : likeness::undecided;
        if (result == likeness::different && entry->state == file_state::detached && !entry->is_blank())
            result =
                unknown.is_packed && !entry->is_packed ? has_packed_text(*entry, **copy).result : has_stored_bytes(*entry, **copy, false);
        if (result == likeness::same && !is_old_copy(file, *entry))
            state_.copies[file.id] = {file.size, file.changed, entry->number, entry->id, now_.steady};
        // The comparison says nothing if the original was truncated or rotated meanwhile.
        if (result == likeness::different && !is_intact(*entry)) result = likeness::undecided;
        if (result == likeness::undecided) hold(entry->origin);
        if (result != likeness::different) return result;
    }
    return likeness::different;
}

// A drain does not run long enough to see that the original stays intact.
bool reconciliation::is_old_copy(const listed_file& copy, const tracked_file& original) {
    if (!rules_.drains || copy.kind != selection::matched || !original.is_at_origin() || is_compressed_name_of(copy.path, original.path))
        return false;
    return now_.wall - std::max(copy.changed, static_cast<std::int64_t>(copy.id.born)) >= max_copy_time && is_intact(original);
}

bool reconciliation::is_intact(const tracked_file& entry) {
    const auto opened = probe_.open(entry.as_listed());
    if (!opened || !entry.read_print.is_in(**opened)) return false;
    return entry.state == file_state::detached || probe_.is_at_its_path(entry.as_listed());
}

tracked_file& reconciliation::enter(candidate& unknown, const std::string& origin) {
    if (unknown.blank != nullptr) return *unknown.blank;
    tracked_file& entry = table_.add(*unknown.file, origin);
    entry.unchanged_since = entry.listed_at = now_.steady;
    entry.placed_in = state_.listings;
    unknown.blank = &entry;
    if (!rules_.follows_rotation()) return entry;
    table_.touch(entry);
    living_[entry.path] = &entry;
    by_origin_[origin].push_back(&entry);
    rank_successors_last(entry);
    return entry;
}

void reconciliation::rank_successors_last(const tracked_file& entry) {
    std::vector<tracked_file*> later = later_rotations(entry, entries_of(entry.origin));
    if (tracked_file* const current = living_at(entry.origin); current != nullptr && current != &entry) later.push_back(current);
    for (tracked_file* const other : later) {
        table_.rank_last(*other);
        table_.touch(*other);
    }
}

void reconciliation::begin(candidate& unknown, const std::string& origin) {
    tracked_file& entry = enter(unknown, origin);
    tracked_file begun = entry;
    begun.print = begun.read_print = unknown.head;
    begun.is_packed = unknown.is_packed;
    begun.written = unknown.written;
    begun.is_verified = true;
    begun.is_denied = false;
    begun.end = end_state::unknown;
    begun.placed_in = state_.listings;
    if (state_.baseline && state_.baseline->skips_existing) skip_existing(begun);
    entry = std::move(begun);
    unknown.status = candidate::decided;
    if (!rules_.follows_rotation()) return;
    table_.touch(entry);
    for (tracked_file* const other : entries_of(origin)) {
        if (other == &entry || other->state == file_state::present || other->was_replaced || other->path != entry.path) continue;
        other->was_replaced = true;
        // Under a pattern, the removal of a file that was read is no gap, and a later file of that name does not make it one.
        if (rules_.is_pattern && other->was_sought && other->end == end_state::unknown) other->end = end_state::seen;
        table_.touch(*other);
    }
    begun_origins_.insert(origin);
    account_for_blanks(entry);
}

// A file that was lost before its content was known has become this one, as far as anything can tell.
void reconciliation::account_for_blanks(const tracked_file& found) {
    for (tracked_file* const other : entries_of(found.origin)) {
        const bool may_be_it = other->is_blank() || (other->is_vague() && !found.is_at_origin());
        if (!other->is_lost() || !may_be_it || other->end == end_state::reported) continue;
        other->end = end_state::reported;
        table_.touch(*other);
    }
}

void reconciliation::ignore(candidate& unknown, const std::string& origin, bool may_be_truncated_copy) {
    unknown.status = candidate::decided;
    if (state_.baseline && state_.held_origins.contains(origin)) return;
    const tracked_file* const current = living_at(origin);
    if (!state_.baseline && current != nullptr && !current->is_denied && !is_intact(*current)) return hold(origin);
    if (!state_.baseline && state_.held_origins.contains(origin)) return;
    const auto opened = probe_.open(*unknown.file);
    if (!state_.baseline && current != nullptr && current->is_confirmed && may_be_truncated_copy &&
        unknown.file->changed >= current->begun) {
        // If all that is known of a log is a header, which the next one repeats, only such a copy reveals its truncation.
        const bool is_packed_text = unknown.is_packed && !current->is_packed;
        likeness copy = likeness::undecided;
        if (opened) copy = is_packed_text ? has_packed_text(*current, **opened).result : has_stored_bytes(*current, **opened, false);
        if (copy == likeness::undecided) return hold(origin);
        if (copy == likeness::same) return begin(unknown, origin);
    }
    const fingerprint print = opened && unknown.head.head.size > 0 ? unknown.head.at(unknown.file->size, **opened) : unknown.head;
    tracked_file& entry = enter(unknown, origin);
    entry.role = file_role::ignored;
    entry.print = entry.read_print = print;
    entry.is_packed = unknown.is_packed;
    entry.is_verified = true;
    table_.touch(entry);
}

// The record that is being written is read.
void reconciliation::skip_existing(tracked_file& entry) {
    const auto opened = probe_.open(entry.as_listed());
    if (!opened) return;
    probed_file& file = **opened;
    const bool has_offsets = rules_.counts_bytes && !entry.is_packed;
    const std::uint64_t size = has_offsets ? file.size() : entry.size;
    const std::uint64_t end = has_offsets ? file.end_of_records(size) : size;
    const fingerprint print = entry.print.at(end, file);
    if (!entry.print.is_in(file) || file.size() < size) return;
    entry.print = entry.read_print = print;
    entry.settled.position = entry.read.position = has_offsets ? end : 0;
    entry.settled_size = entry.read_size = end;
    table_.touch(entry);
}

}  // namespace mqb::file
