// The first step of a reconciliation: each entry follows its own file, or is lost.
#include "reconciliation.hpp"

#include <algorithm>

namespace mqb::file {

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
    const auto has_that_name = [&](const auto& item) {
        const tracked_file& other = item.second;
        return other.origin == file.path && other.path == file.path && other.read.position > 0 && !other.was_sought;
    };
    const auto is_unlikely_name = [&] {
        return file.kind == selection::matched ? std::ranges::any_of(table_.entries(), has_that_name) : !matching_original(file);
    };
    if (is_doubtful && (entry.end == end_state::reported || is_unlikely_name())) {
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
    entry.is_verified = entry.was_sought = false;
    if (state != file_state::overwritten) entry.is_confirmed = false;
    if (entry.is_saved || rules_.follows_rotation()) table_.touch(entry);
}

}  // namespace mqb::file
