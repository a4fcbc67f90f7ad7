#include "reconciliation.hpp"

#include <algorithm>

namespace mqb::file {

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
