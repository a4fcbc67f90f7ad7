#include "reconciliation.hpp"

#include <algorithm>
#include <functional>
#include <ranges>
#include <tuple>
#include <utility>

namespace mqb::file {
namespace {

// A shorter content, such as that of a trigger file, recurs in new data.
constexpr std::uint64_t min_evidence_bytes = 16;
// A copy whose original is not truncated within this time is a file of its own.
constexpr std::int64_t max_copy_time = 60 * one_second;

bool is_rotation_of(const std::vector<original_name>& originals, const std::string& path) {
    return std::ranges::any_of(originals, [&](const original_name& one) { return one.kind != renaming::compression && one.path == path; });
}

bool is_compressed_name_of(std::string_view path, std::string_view plain) {
    return has_compressed_name(path) && path.substr(0, path.rfind('.')) == plain;
}

bool has_infix_name(const tracked_file& entry) {
    const auto is_it = [&](const original_name& one) { return one.kind == renaming::infix && one.path == entry.origin; };
    return std::ranges::any_of(originals_of(entry.path), is_it);
}

// The file's name without the extension of a compression, with 0 for each number and 1 for each that is long enough to be a date.
std::string shape_of(std::string_view path) {
    constexpr std::size_t min_date_digits = 6;
    if (has_compressed_name(path)) path = path.substr(0, path.rfind('.'));
    std::string shape;
    for (path.remove_prefix(directory_of(path).size()); !path.empty();) {
        const std::size_t digits = std::min(path.find_first_not_of("0123456789"), path.size());
        shape += digits == 0 ? path.front() : digits < min_date_digits ? '0' : '1';
        path.remove_prefix(std::max<std::size_t>(digits, 1));
    }
    return shape;
}

std::string without_last_directory(std::string_view path) {
    const std::string_view directory = directory_of(path);
    if (directory.empty()) return std::string(path);
    return std::string(directory_of(directory.substr(0, directory.size() - 1))).append(path.substr(directory.size()));
}

std::string home_of(const listed_file& file) { return file.kind == selection::elsewhere ? without_last_directory(file.path) : file.path; }

// A copy that kept its time of change was created later than that, and its creation says nothing.
bool is_created_before(const listed_file& file, const listed_file& other) {
    const auto has_birth = [](const listed_file& one) { return one.id.born != 0 && std::cmp_less_equal(one.id.born, one.changed); };
    if (has_birth(file) && has_birth(other)) return file.id.born < other.id.born;
    return file.changed <= other.changed;
}

}  // namespace

void reconciliation::run() {
    ++state_.listings;
    state_.held_origins.clear();
    state_.open_origins.clear();
    for (const listed_file& file : listing_.files) listed_.emplace(file.id, &file);
    follow_entries();
    index_entries();
    collect_candidates();
    sort_candidates();
    if (rules_.way == reading_way::follow && !departed_.empty()) {
        for (candidate& unknown : candidates_) adopt_if_complete_copy(unknown);
        for (candidate& unknown : candidates_) adopt_if_shorter_copy(unknown);
        index_entries();
    }
    // Originals come before the files that may be their copies.
    const auto may_be_rotation = [this](const candidate& unknown) {
        return std::ranges::any_of(unknown.originals, [this](const original_name& one) { return probe_.matches(one.path); });
    };
    for (candidate& unknown : candidates_)
        if (unknown.file->kind == selection::matched && !may_be_rotation(unknown)) admit(unknown);
    for (candidate& unknown : candidates_) {
        if (candidate* const twin = twin_of(unknown)) admit(*twin);
        admit(unknown);
    }
    conclude();
}

// ---- Known files ----

void reconciliation::follow_entries() {
    for (auto next = table_.entries().begin(); next != table_.entries().end();) {
        tracked_file& entry = (next++)->second;
        if (entry.state == file_state::overwritten) continue;
        const listed_file* const file = find_listed(entry);
        if (file != nullptr && !claimed_.contains(file->id))
            follow(entry, *file);
        else if (entry.state != file_state::missing)
            lose(entry, file_state::missing);
    }
}

// The number of a device can change with a reboot, and an earlier release has not always saved the time of creation.
const listed_file* reconciliation::find_listed(const tracked_file& entry) const {
    if (const auto exact = listed_.find(entry.id); exact != listed_.end()) return exact->second;
    if (entry.was_listed || entry.was_sought) return nullptr;
    for (auto other = listed_.lower_bound({entry.id.inode}); other != listed_.end() && other->first.inode == entry.id.inode; ++other) {
        const file_id& id = other->first;
        if (id.name == entry.id.name && (entry.id.born == 0 ? id.device == entry.id.device : id.born == entry.id.born))
            return other->second;
    }
    return nullptr;
}

void reconciliation::follow(tracked_file& entry, const listed_file& file) {
    const bool is_selected_anew = entry.role != file_role::followed && file.kind == selection::matched;
    if (is_selected_anew && (file.id.born != 0 || entry.role == file_role::removed)) return table_.erase(entry.number);
    // Neither a birth nor its content shows that this is the same file.
    const bool is_doubtful = entry.is_vague() && entry.id.born == 0 && file.path != entry.path;
    if (is_doubtful && (entry.end == end_state::reported || (file.kind != selection::matched && !matching_original(file)))) {
        entry.id = {};
        return lose(entry, file_state::missing);
    }
    const bool has_changed = file.size != entry.size || file.changed != entry.changed;
    const bool is_removed = entry.role == file_role::removed;
    if (is_removed && file.size < entry.size) return table_.erase(entry.number);
    const auto is_continued = [&] { return file.size > entry.size || (is_removed && verify(entry, file) != likeness::different); };
    if (has_changed && !rules_.counts_bytes && !(rules_.continues_grown_files && is_continued())) {
        if (entry.unsettled > 0) return table_.erase(entry.number);
        if (entry.is_saved) table_.touch(entry);
        entry.print = entry.read_print = {};
        entry.settled = entry.read = {};
        entry.settled_size = entry.read_size = std::nullopt;
        entry.is_damaged = entry.has_cut_record = false;
    }
    const bool needs_check = !entry.is_blank() && (has_changed || !entry.is_verified || (file.id.born == 0 && file.path != entry.path));
    const likeness content = needs_check ? verify(entry, file) : likeness::same;
    if (content == likeness::different) {
        const bool may_be_reused_inode = file.path != entry.path && (entry.id.born == 0 || entry.state == file_state::missing);
        if (may_be_reused_inode) entry.id = {};
        return lose(entry, may_be_reused_inode ? file_state::missing : file_state::overwritten);
    }
    if (content == likeness::same && is_selected_anew) return table_.erase(entry.number);
    claimed_[file.id] = &entry;
    entry.is_verified = content == likeness::same && !entry.is_denied;
    if (content == likeness::undecided) {
        unverified_paths_.insert(file.path);
        return hold(entry.origin);
    }
    const bool was_listed = entry.was_listed;
    move(entry, file);
    if (!has_changed) return;
    if (file.size < entry.size && entry.is_saved) table_.touch(entry);
    if (file.size == entry.size && entry.read_size == entry.size && entry.is_damaged) entry.read_size.reset();
    if (file.size == entry.size && !rules_.trailer.empty()) entry.read_size.reset();
    entry.size = file.size;
    entry.changed = file.changed;
    entry.unchanged_since = now_.steady;
    entry.was_seen_changing = was_listed;
}

// The entry is now in this file.
void reconciliation::move(tracked_file& entry, const listed_file& file) {
    const file_state state = file.kind == selection::detached ? file_state::detached : file_state::present;
    if (!entry.was_listed) {
        entry.unchanged_since = now_.steady;
        entry.listed_at = now_.steady;
    }
    if (entry.path != file.path || entry.id != file.id || entry.state != state) {
        const bool was_at_origin = entry.path == entry.origin && entry.state != file_state::detached;
        if (was_at_origin && (file.path != entry.origin || state == file_state::detached)) entry.rotated_at = now_.steady;
        if (state == file_state::detached && entry.state != state) entry.placed_in = state_.listings;
        // While nobody looked, further files can have had the name, and be gone too.
        if (state == file_state::detached && was_at_origin && now_.steady - entry.listed_at >= default_quiet_time)
            entry.end = end_state::doubtful;
        const bool is_rotated = family_of(file.path) == family_of(entry.origin) || is_rotation_of(originals_of(file.path), entry.origin);
        const bool has_own_name = !is_rotated || !rules_.follows_rotation() || family_of(file.path) == file.path;
        if (file.kind == selection::matched && has_own_name) entry.origin = file.path;
        if (!is_rotated && entry.is_blank() && rules_.follows_rotation()) entry.origin = matching_original(file).value_or(entry.origin);
        entry.path = file.path;
        entry.id = file.id;
        entry.state = state;
        entry.is_confirmed = entry.was_sought = entry.is_drained = false;
        if (entry.hole_since) entry.hole_since = now_.steady;
        if (state == file_state::present) entry.was_replaced = false;
        if (state == file_state::present && !entry.is_blank()) entry.end = end_state::unknown;
        if (entry.is_saved || rules_.follows_rotation()) table_.touch(entry);
    }
    entry.kind = file.kind;
    entry.was_listed = true;
    entry.listed_at = now_.steady;
}

// A blank entry cannot tell that its inode was reused.
std::optional<std::string> reconciliation::matching_original(const listed_file& file) const {
    for (const original_name& original : originals_of(home_of(file)))
        if (probe_.matches(original.path)) return original.path;
    return std::nullopt;
}

// A file that has changed without growing was rewritten, perhaps with a difference only in its middle.
likeness reconciliation::verify(tracked_file& entry, const listed_file& file) {
    constexpr std::uint64_t max_rewritten_bytes = 64U << 20U;
    const auto opened = probe_.open(file);
    entry.is_denied = !opened && opened.error() == probe_failure::denied;
    if (!opened) return entry.is_denied ? likeness::same : likeness::undecided;
    const bool counts_stored_bytes = rules_.counts_bytes && !entry.is_packed;
    if (counts_stored_bytes && (*opened)->size() < entry.read.position) return likeness::different;
    const bool is_rewritten = file.size <= entry.size && file.changed != entry.changed;
    const bool may_learn = counts_stored_bytes && entry.read_print.head.size < std::min<std::uint64_t>(file.size, fingerprint::head_bytes);
    const std::string head = may_learn ? lasting_head((*opened)->read(0, fingerprint::head_bytes)) : "";
    const likeness result = has_stored_bytes(entry, **opened, is_rewritten && file.size <= max_rewritten_bytes);
    if (result == likeness::same && head.size() > entry.read_print.head.size && entry.read_print.head.begins(head))
        lengthen_head(entry, head, (*opened)->changed());
    return result;
}

std::string reconciliation::lasting_head(std::string first_bytes) const {
    if (!rules_.trailer.empty() && !first_bytes.empty())
        first_bytes.resize(std::max<std::size_t>(first_bytes.find_last_not_of(rules_.trailer) + 1, 1));
    return first_bytes;
}

// Before the first record is read, the old head may be so short that other content has it too.
void reconciliation::lengthen_head(tracked_file& entry, std::string_view head, std::int64_t written) {
    entry.set_head(head);
    entry.written = written;
    if (entry.read.position > 0 || !rules_.follows_rotation()) return;
    entry.is_confirmed = false;
    entry.placed_in = state_.listings;
    table_.touch(entry);
}

void reconciliation::lose(tracked_file& entry, file_state state) {
    if (!rules_.follows_rotation() && (state == file_state::overwritten || entry.role == file_role::removed))
        return table_.erase(entry.number);
    if (entry.state != file_state::detached) entry.placed_in = state_.listings;
    entry.state = state;
    entry.is_confirmed = entry.is_verified = entry.was_sought = false;
    if (entry.is_saved || rules_.follows_rotation()) table_.touch(entry);
}

void reconciliation::index_entries() {
    living_.clear();
    by_origin_.clear();
    departed_.clear();
    if (!rules_.follows_rotation()) return;
    for (auto& [number, entry] : table_.entries()) {
        if (std::ranges::contains(obsolete_, number)) continue;
        by_origin_[entry.origin].push_back(&entry);
        if (entry.state == file_state::present)
            living_[entry.path] = &entry;
        else
            departed_.emplace(family_of(entry.origin), &entry);
    }
}

// ---- Copies of lost files ----

void reconciliation::collect_candidates() {
    for (const auto& [id, file] : listed_) {
        const auto claim = claimed_.find(id);
        tracked_file* const entry = claim == claimed_.end() ? nullptr : claim->second;
        if (entry != nullptr && (!entry->is_blank() || entry->role == file_role::ignored || file->size == 0)) continue;
        if (entry == nullptr &&
            (file->kind == selection::detached || (file->kind != selection::matched && rules_.way != reading_way::follow)))
            continue;
        candidate& unknown = candidates_.emplace_back(candidate{file, entry, home_of(*file), {}, {}});
        if (rules_.follows_rotation() && (rules_.is_pattern || file->kind != selection::matched))
            unknown.originals = originals_of(unknown.home);
        if (file->size > 0) inspect(unknown);
    }
    std::erase_if(state_.copies, [this](const auto& copy) { return !listed_.contains(copy.first); });
}

void reconciliation::inspect(candidate& unknown) {
    constexpr std::size_t longest_magic = 8;
    const auto opened = probe_.open(*unknown.file);
    if (!opened) {
        unknown.status = opened.error() == probe_failure::denied ? candidate::denied : candidate::postponed;
        return;
    }
    const std::string head = (*opened)->read(0, fingerprint::head_bytes);
    if (head.empty()) unknown.status = candidate::postponed;
    if (head.empty()) return;
    unknown.is_packed = (*opened)->is_packed(head);
    unknown.written = (*opened)->changed();
    if (!unknown.is_packed && head.size() < longest_magic && has_compressed_name(unknown.home) && !rules_.drains) return;
    unknown.head = fingerprint::of_head(unknown.is_packed ? head : lasting_head(head));
}

// Oldest first: by the last change, and then by the names, of which those with a number count downwards.
// Times of change cannot place logrotate's backup, because the rotated file can still be written after it.
void reconciliation::sort_candidates() {
    const auto is_backup = [](const candidate& one) { return !one.originals.empty() && one.originals.front().kind == renaming::backup; };
    std::ranges::sort(candidates_, {}, [](const candidate& one) {
        const std::int64_t number = one.originals.empty() ? 0 : one.originals.front().number.value_or(0);
        return std::tuple(one.originals.empty(), one.file->changed, -number, std::string_view(one.file->path));
    });
    const auto backups = std::ranges::stable_partition(candidates_, std::not_fn(is_backup));
    for (auto backup = backups.begin(); backup != backups.end(); ++backup) {
        const auto is_later = [&](const candidate& one) { return one.originals.empty() || !is_created_before(*one.file, *backup->file); };
        std::rotate(std::find_if(candidates_.begin(), backup, is_later), backup, backup + 1);
    }
    for (candidate& unknown : candidates_) candidate_at_[unknown.file->path] = &unknown;
}

// Equal content alone does not make a copy: the file must have the original's name, or one that rotation gives to it.
// Those that were read furthest come first.
std::vector<tracked_file*> reconciliation::possible_originals(const candidate& unknown) const {
    const std::string& path = unknown.file->path;
    if (twin_of(unknown) != nullptr || (has_compressed_name(path) && living_at(path.substr(0, path.rfind('.'))) != nullptr)) return {};
    std::set<std::string> families{family_of(unknown.home)};
    for (const original_name& original : unknown.originals) families.insert(family_of(original.path));
    std::vector<tracked_file*> found;
    for (const std::string& family : families) {
        for (auto [next, last] = departed_.equal_range(family); next != last; ++next) {
            tracked_file& entry = *next->second;
            if (entry.state == file_state::present || entry.is_blank()) continue;
            const bool is_telling = entry.size >= min_evidence_bytes || entry.read.position == 0;
            const bool is_at_same_path = entry.path == unknown.file->path;
            const bool is_replacement = is_at_same_path && entry.state != file_state::overwritten && !entry.was_replaced &&
                                        entry.is_packed == unknown.is_packed && (!entry.was_listed || is_telling);
            const bool has_evidence = entry.state == file_state::overwritten || is_telling;
            const bool may_be_older = entry.read.position == 0 && entry.role == file_role::followed && unknown.file->changed < entry.begun;
            const bool may_be_copied =
                !entry.is_packed ||
                (unknown.is_packed && (entry.state == file_state::overwritten || unknown.file->kind != selection::matched));
            const bool is_rotation = entry.is_lost() && !may_be_older && !entry.is_vague() && may_be_copied &&
                                     unknown.file->path != entry.origin &&
                                     (unknown.is_packed || unknown.file->kind != selection::matched ||
                                      (has_evidence && is_rotation_of(unknown.originals, entry.origin)));
            const bool may_be_ignored = entry.role == file_role::followed || unknown.file->kind != selection::matched;
            if ((is_replacement || is_rotation) && may_be_ignored) found.push_back(&entry);
        }
    }
    std::ranges::sort(found, std::greater{}, [](const tracked_file* entry) { return std::pair(entry->read.position, entry->rank); });
    return found;
}

void reconciliation::adopt_if_complete_copy(candidate& unknown) {
    if (unknown.status != candidate::undecided || unknown.head.head.size == 0) return;
    const std::vector<tracked_file*> originals = possible_originals(unknown);
    if (originals.empty()) return;
    const auto postpone = [&] {
        unknown.status = candidate::postponed;
        for (const tracked_file* entry : originals) hold(entry->origin);
    };
    const auto opened = probe_.open(*unknown.file);
    if (!opened || !std::ranges::all_of(originals, [this](const tracked_file* entry) { return is_ripe(*entry); })) return postpone();
    probed_file& file = **opened;
    if (unknown.is_packed && file.writers() == writer_state::present) {
        unknown.status = candidate::postponed;
        for (const tracked_file* entry : originals) state_.open_origins.insert(entry->origin);
        return;
    }
    for (tracked_file* const entry : originals) {
        // A rotation that is still undecided has the better claim than a new file that only begins alike.
        if (unknown.file->path == entry->origin && state_.held_origins.contains(entry->origin)) return postpone();
        text_match match;
        if (unknown.is_packed && !entry->is_packed)
            match = has_packed_text(*entry, file);
        else if (entry->is_packed || file.size() >= (entry->state == file_state::detached ? entry->size : entry->read.position))
            match = {has_stored_bytes(*entry, file, true), true};
        if (match.result == likeness::different) continue;
        const likeness is_second = match.result == likeness::same ? is_copy_of_replacement(unknown, file, *entry) : likeness::undecided;
        if (is_second == likeness::undecided) return postpone();
        if (is_second == likeness::different)
            return adopt(*entry, unknown, file, match.has_more ? std::nullopt : std::optional(entry->read.position));
    }
    if (!unknown.head.is_in(file)) postpone();
}

// The content continues in the file that has replaced the original, and not in a copy of that one.
likeness reconciliation::is_copy_of_replacement(const candidate& unknown, probed_file& file, const tracked_file& entry) {
    const auto other = candidate_at_.find(entry.path);
    if (entry.state == file_state::overwritten || other == candidate_at_.end() || other->second == &unknown) return likeness::different;
    const candidate& replacement = *other->second;
    if (replacement.status == candidate::decided || replacement.status == candidate::denied || entry.was_replaced)
        return likeness::different;
    const auto opened = probe_.open(*replacement.file);
    if (!opened) return likeness::undecided;
    const likeness result = is_prefix(file, unknown.is_packed, **opened, false);
    return replacement.head.is_in(**opened) ? result : likeness::undecided;
}

// Lines that are written between the copying and the truncation are read, but are not in the copy.
// Only a file that was begun before the original's last change can be such a copy.
void reconciliation::adopt_if_shorter_copy(candidate& unknown) {
    if (unknown.status != candidate::undecided || unknown.head.head.size == 0) return;
    const listed_file& file = *unknown.file;
    for (tracked_file* const entry : possible_originals(unknown)) {
        const std::int64_t written = std::max(entry->changed, entry->written);
        const bool is_early = file.changed <= written || (file.id.born != 0 && std::cmp_less_equal(file.id.born, written));
        const bool is_related = is_rotation_of(unknown.originals, entry->origin) && std::cmp_greater_equal(file.changed, entry->id.born);
        if (!entry->is_lost() || entry->was_sought || entry->is_packed || !is_early || !is_related) continue;
        const auto opened = probe_.open(file);
        std::uint64_t text_size = 0;
        const likeness result = opened ? is_shorter_copy(*entry, **opened, unknown.is_packed, text_size) : likeness::undecided;
        if (result == likeness::different) continue;
        if (result == likeness::same && !state_.held_origins.contains(entry->origin)) return adopt(*entry, unknown, **opened, text_size);
        unknown.status = candidate::postponed;
        return hold(entry->origin);
    }
}

// `text_end` is set if the copy is known to end there.
void reconciliation::adopt(tracked_file& entry, candidate& copy, probed_file& opened, std::optional<std::uint64_t> text_end) {
    const listed_file& file = *copy.file;
    const bool is_newly_packed = copy.is_packed && !entry.is_packed;
    if (text_end && !entry.is_packed && entry.size > std::max(*text_end, entry.read_size.value_or(entry.read.position)) &&
        entry.role == file_role::followed && entry.end != end_state::reported)
        state_.cut_copies.push_back(entry.origin);
    if (is_newly_packed) {
        entry.print = entry.read_print = copy.head.at(file.size, opened);
        entry.is_packed = true;
    } else if (text_end) {
        const std::uint64_t read = std::min(entry.read.position, *text_end), settled = std::min(entry.settled.position, *text_end);
        const fingerprint read_print = copy.head.at(read, opened);
        entry.print = copy.head.at(settled, opened);
        entry.read_print = read_print;
        entry.read.position = read;
        entry.settled.position = settled;
    }
    if (is_newly_packed || text_end) {
        entry.read_size = text_end && *text_end <= entry.read.position ? std::optional(file.size) : std::nullopt;
        entry.settled_size = entry.unsettled == 0 ? entry.read_size : std::nullopt;
        entry.has_rest = false;
    }
    move(entry, file);
    table_.touch(entry);
    entry.size = file.size;
    entry.changed = file.changed;
    entry.unchanged_since = now_.steady;
    entry.is_verified = true;
    entry.placed_in = state_.listings;
    account_for_blanks(entry);
    if (copy.blank != nullptr) obsolete_.push_back(copy.blank->number);
    copy.status = candidate::decided;
}

// ---- New files ----

// The plain file from which this one is being made, if that is a candidate too. It is decided first.
reconciliation::candidate* reconciliation::twin_of(const candidate& packed) const {
    if (!has_compressed_name(packed.file->path)) return nullptr;
    const auto twin = candidate_at_.find(std::string_view(packed.file->path).substr(0, packed.file->path.rfind('.')));
    return twin == candidate_at_.end() ? nullptr : twin->second;
}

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
    const bool names_instance = original.number && !shape.contains(".0.") && !has_compressed_name(file.path);
    return (is_first && !names_instance) || std::ranges::any_of(followed, has_shape);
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
    if (tracked_file* const current = living_at(origin); current != nullptr && current != &entry) {
        table_.rank_last(*current);
        table_.touch(*current);
    }
    return entry;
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
        if (other->state == file_state::present || other->was_replaced || other->path != entry.path) continue;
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

void reconciliation::conclude() {
    bool wants_listing = !state_.held_origins.empty();
    state_.wants_search = false;
    for (auto& [number, entry] : table_.entries()) {
        if (entry.state != file_state::present && !entry.was_sought && !is_ripe(entry)) hold(entry.origin);
        if (entry.state != file_state::present && !entry.was_sought && rules_.follows_rotation())
            state_.wants_search = state_.wants_search || entry.is_lost() || !is_ripe(entry);
        if (entry.kind == selection::elsewhere && entry.role == file_role::followed && entry.state == file_state::present)
            state_.wants_search = state_.wants_search || family_of(without_last_directory(entry.path)) == family_of(entry.origin);
    }
    for (auto& [number, entry] : table_.entries()) {
        if (entry.placed_in == state_.listings && entry.role == file_role::followed && entry.size > 0) wants_listing = true;
        if (state_.held_origins.contains(entry.origin)) continue;
        if (entry.is_at_origin() && !entry.is_vague() && !entry.is_confirmed && entry.placed_in < state_.listings) {
            entry.is_confirmed = true;
            if (rules_.follows_rotation()) table_.touch(entry);
        }
        // Content that has appeared since the listing can have been copied meanwhile.
        const bool may_be_found = state_.open_origins.contains(entry.origin) || begun_origins_.contains(entry.origin);
        if (entry.is_lost() && !entry.was_sought && !may_be_found) {
            entry.was_sought = true;
            if (entry.is_saved || rules_.follows_rotation()) table_.touch(entry);
        }
        if (entry.was_sought && entry.role != file_role::followed) obsolete_.push_back(number);
    }
    for (const std::uint64_t number : obsolete_) table_.erase(number);
    if (state_.baseline && (!state_.baseline->saved_at || state_.held_origins.empty())) state_.baseline.reset();
    state_.wants_listing = wants_listing || !state_.held_origins.empty();
}

// A listing can miss a file that is being renamed, or a copy that is made meanwhile, so only a later one decides.
bool reconciliation::is_ripe(const tracked_file& lost) const noexcept {
    if (lost.was_sought) return true;
    if (lost.placed_in >= state_.listings) return false;
    return listing_.is_wide || !rules_.follows_rotation() || (lost.state == file_state::detached && lost.placed_in + 1 < state_.listings);
}

tracked_file* reconciliation::living_at(const std::string& path) const {
    const auto entry = living_.find(path);
    return entry == living_.end() ? nullptr : entry->second;
}

const std::vector<tracked_file*>& reconciliation::entries_of(const std::string& origin) const {
    static const std::vector<tracked_file*> none;
    const auto entries = by_origin_.find(origin);
    return entries == by_origin_.end() ? none : entries->second;
}

void reconciliation::hold(const std::string& origin) { state_.held_origins.insert(origin); }

}  // namespace mqb::file
