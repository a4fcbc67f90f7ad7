#include "incarnation_table.hpp"

#include "file_look.hpp"
#include "small_file.hpp"

#include <algorithm>
#include <chrono>
#include <set>

namespace mqb::file {
namespace {

// The device is left out, because its number can change with a reboot and differs between the clients of a file server.
std::uint64_t file_key(std::uint64_t inode, std::uint64_t creation_time) { return checksum(sdk::join(inode, ' ', creation_time)); }

std::uint64_t file_key(const input_file& input) { return file_key(input.inode(), input.born()); }

std::uint64_t file_key_at(const std::string& path) {
    const file_look status = look_at_path(path).value_or(file_look{});
    return file_key(status.inode, status.born);
}

}  // namespace

incarnation_table::incarnation_table(std::filesystem::path directory, std::string followed_path)
    : directory_(std::move(directory)), followed_path_(std::move(followed_path)) {
    if (directory_.empty() || !std::filesystem::exists(directory_)) return;
    for (const auto& listed : std::filesystem::directory_iterator(directory_)) {
        if (!position_from(listed.path().filename().string())) continue;
        const auto saved = std::make_shared<incarnation>(incarnation::load(listed.path()));
        last_sequence_ = std::max(last_sequence_, saved->sequence);
        by_file_.emplace(saved->file, saved);
    }
}

void incarnation_table::save(incarnation& changed) const {
    if (!directory_.empty()) changed.save(directory_);
}

incarnation_table::entry incarnation_table::identify(const input_file& input, std::uint64_t position) {
    entry known = find_current(input);
    if (known && known->has_same_content(input.descriptor(), position)) return known;
    note_truncation(input);
    known = find_original(input, position);
    if (!known) return create(input, position);
    std::erase_if(by_file_, [&](const auto& item) { return item.second == known; });
    known->file = file_key(input);
    known->is_truncated = false;
    by_file_.emplace(known->file, known);
    save(*known);
    return known;
}

void incarnation_table::note_truncation(const input_file& input) {
    const entry known = find_current(input);
    if (!known) return;
    known->is_truncated = true;
    save(*known);
}

incarnation_table::entry incarnation_table::find_current(const input_file& input) const {
    const auto [first, last] = by_file_.equal_range(file_key(input));
    const auto found = std::find_if(first, last, [](const auto& item) { return !item.second->is_truncated; });
    return found == last ? nullptr : found->second;
}

// Equal content alone does not make a copy. The input must have resumed inside it, or have found it beside a truncated file.
incarnation_table::entry incarnation_table::find_original(const input_file& copy, std::uint64_t position) const {
    const bool is_rotated = !followed_path_.empty() && copy.path() != followed_path_;
    if (position == 0 && !is_rotated) return nullptr;
    const auto is_original = [&](const incarnation& candidate) {
        if (candidate.end <= std::max(position, candidate.floor)) return false;  // none of its records is redelivered
        // `copytruncate` loses the end of a file, and nothing is appended to its copy.
        if (is_rotated && position > 0 && copy.size() < candidate.end) return candidate.has_same_head(copy.descriptor());
        if (!candidate.has_same_content(copy.descriptor(), position)) return false;
        return file_key_at(candidate.path) == candidate.file ? is_rotated : position > 0;
    };
    entry latest;
    for (const auto& [key, candidate] : by_file_) {
        const bool is_later = !latest || candidate->sequence > latest->sequence;
        if (is_later && is_original(*candidate)) latest = candidate;
    }
    return latest;
}

// A host without the entries gives an unchanged file the same name, and a changed one another.
incarnation_table::entry incarnation_table::create(const input_file& input, std::uint64_t position) {
    constexpr std::size_t spare_entries = 256;
    if (by_file_.size() > (2 * size_after_removal_) + spare_entries) remove_obsolete();
    auto created = std::make_shared<incarnation>();
    created->path = std::filesystem::absolute(followed_path_.empty() ? input.path() : followed_path_).lexically_normal();
    created->file = file_key(input);
    created->sequence = ++last_sequence_;
    created->begin = position;
    created->end = position;
    const file_look status = look_at_open(input.descriptor()).value_or(file_look{});
    const std::uint64_t generation = by_file_.contains(created->file) ? created->sequence : 0;
    const std::string origin = sdk::join(created->file, ' ', generation, ' ', status.changed, ' ', status.size, ' ');
    created->name = position_text(checksum(origin + std::string(input.mark().head())));
    by_file_.emplace(created->file, created);
    return created;
}

// Forgets files that were last read a week ago, and have been truncated or have left the directories that the input reads.
void incarnation_table::remove_obsolete() {
    std::set<std::filesystem::path> folders;
    for (const auto& [key, known] : by_file_) folders.insert(std::filesystem::path(known->path).parent_path());
    std::set<std::uint64_t> present;
    std::error_code error;
    for (const std::filesystem::path& folder : folders) {
        for (const auto& listed : std::filesystem::directory_iterator(folder, error)) present.insert(file_key_at(listed.path()));
        if (error && error != std::errc::no_such_file_or_directory) return;
    }
    const auto oldest_kept = std::filesystem::file_time_type::clock::now() - std::chrono::weeks(1);
    std::erase_if(by_file_, [&](const auto& item) {
        const auto& [key, known] = item;
        if (known.use_count() > 1 || (present.contains(key) && !known->is_truncated)) return false;
        if (directory_.empty()) return true;
        const std::filesystem::path saved = directory_ / known->name;
        return std::filesystem::last_write_time(saved, error) < oldest_kept && std::filesystem::remove(saved, error);
    });
    size_after_removal_ = by_file_.size();
}

}  // namespace mqb::file
