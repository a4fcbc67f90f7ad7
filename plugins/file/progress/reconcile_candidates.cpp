// The second step of a reconciliation: the files that no entry has claimed are inspected, and put in the order of their age.
#include "reconciliation.hpp"

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

namespace mqb::file {
namespace {

// A copy that kept its time of change was created later than that, and its creation says nothing.
bool is_created_before(const listed_file& file, const listed_file& other) {
    const auto has_birth = [](const listed_file& one) { return one.id.born != 0 && std::cmp_less_equal(one.id.born, one.changed); };
    if (has_birth(file) && has_birth(other)) return file.id.born < other.id.born;
    return file.changed <= other.changed;
}

}  // namespace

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

// The plain file from which this one is being made, if that is a candidate too. It is decided first.
reconciliation::candidate* reconciliation::twin_of(const candidate& packed) const {
    if (!has_compressed_name(packed.file->path)) return nullptr;
    const auto twin = candidate_at_.find(std::string_view(packed.file->path).substr(0, packed.file->path.rfind('.')));
    return twin == candidate_at_.end() ? nullptr : twin->second;
}

}  // namespace mqb::file
