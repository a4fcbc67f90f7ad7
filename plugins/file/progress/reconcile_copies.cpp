// The third step of a reconciliation: a lost entry continues in a copy or a compressed form of its file.
#include "reconciliation.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace mqb::file {
namespace {

// A shorter content, such as that of a trigger file, recurs in new data.
constexpr std::uint64_t min_evidence_bytes = 16;

}  // namespace

// Equal content alone does not make a copy: the file must have the original's name, or one that rotation gives to it.
// Those that were read furthest come first.
std::vector<tracked_file*> reconciliation::possible_originals(const candidate& unknown) const {
    const std::string& path = unknown.file->path;
    if (twin_of(unknown) != nullptr || (has_compressed_name(path) && living_at(path.substr(0, path.rfind('.'))) != nullptr)) return {};
    std::set<std::string> families{family_of(unknown.home)};
    for (const original_name& original : unknown.originals) families.insert(family_of(original.path));
    const auto is_removed_twin = [&](const auto& item) {
        return item.second->state == file_state::detached && is_compressed_name_of(path, item.second->path);
    };
    const auto [first_kin, last_kin] = departed_.equal_range(family_of(unknown.home));
    const bool has_removed_twin = std::any_of(first_kin, last_kin, is_removed_twin);
    std::vector<tracked_file*> found;
    for (const std::string& family : families) {
        for (auto [next, last] = departed_.equal_range(family); next != last; ++next) {
            tracked_file& entry = *next->second;
            if (entry.state == file_state::present || entry.is_blank()) continue;
            // The twin may have been read, and has the better claim once it is closed.
            if (has_removed_twin && entry.was_sought && entry.read.position == 0) continue;
            const bool is_telling = std::max(entry.size, entry.read.position) >= min_evidence_bytes || entry.read.position == 0;
            const bool is_at_same_path = entry.path == unknown.file->path;
            const bool is_replacement = is_at_same_path && entry.state != file_state::overwritten && !entry.was_replaced &&
                                        entry.is_packed == unknown.is_packed && (!entry.was_listed || is_telling);
            const bool has_evidence = entry.state == file_state::overwritten || is_telling;
            const bool may_be_older = entry.read.position == 0 && entry.role == file_role::followed && unknown.file->changed < entry.begun;
            // Matched archives such as data-1.gz and data-2.gz are files of their own, unless they belong to a log.
            const bool is_rotated_archive =
                unknown.file->kind != selection::matched || entry.path != entry.origin || !entries_of(family).empty();
            const bool may_be_copied =
                !entry.is_packed || (unknown.is_packed && (entry.state == file_state::overwritten || is_rotated_archive));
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
    // The file that this one has replaced was empty when it was last seen, so only the next listing can compare them.
    const auto is_uninspected = [&](const auto& item) {
        const tracked_file& entry = *item.second;
        return entry.state == file_state::detached && entry.placed_in == state_.listings && entry.is_blank() && entry.size > 0 &&
               entry.path == unknown.file->path && &entry != unknown.blank;
    };
    const auto [first, last] = departed_.equal_range(family_of(unknown.home));
    if (std::any_of(first, last, is_uninspected)) {
        unknown.status = candidate::postponed;
        return;
    }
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
    const bool may_lack_predecessor =
        entry.state == file_state::overwritten && entry.path == entry.origin && !entry.is_confirmed && entry.read.position == 0;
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
    if (may_lack_predecessor) take_rank_of_copy(entry, copy);
    account_for_blanks(entry);
    if (copy.blank != nullptr) obsolete_.push_back(copy.blank->number);
    copy.status = candidate::decided;
}

// If a log is truncated between its listing and its inspection, its new content gets an entry before the copy of the old content does.
// If it is truncated again before the next listing, only the copies show the order.
void reconciliation::take_rank_of_copy(tracked_file& entry, const candidate& copy) {
    if (copy.blank != nullptr) {
        if (copy.blank->origin == entry.origin) entry.rank = copy.blank->rank;
        return;
    }
    table_.rank_last(entry);
    rank_successors_last(entry);
}

}  // namespace mqb::file
