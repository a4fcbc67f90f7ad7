#include "gap_finder.hpp"

#include "checkpoint/incarnation_table.hpp"
#include "small_file.hpp"

namespace mqb::file {

gap_finder::gap_finder(std::vector<listed_file> files, std::filesystem::path directory)
    : directory_(std::move(directory)), files_(std::move(files)) {
    for (const listed_file& file : files_) by_key_.emplace(file_key_at(file.path), &file);
}

// A rotation may be the copy of a truncated file.
std::vector<const listed_file*> gap_finder::candidates(const incarnation& known) const {
    const auto original = by_key_.find(known.file);
    if (original == by_key_.end()) return {};
    std::vector<const listed_file*> found;
    if (!known.is_truncated) found.push_back(original->second);
    for (const listed_file& file : files_) {
        const auto is_original = [&](const original_name& name) { return name.path == original->second->path; };
        if (std::ranges::any_of(originals_of(file.path), is_original)) found.push_back(&file);
    }
    return found;
}

lost_records gap_finder::find(const sdk::position_gap& gap) const {
    const std::filesystem::path entry = directory_ / gap.incarnation;
    if (!position_from(gap.incarnation) || !std::filesystem::exists(entry)) throw sdk::rejected("the input no longer reads ", gap.log);
    const incarnation known = incarnation::load(entry);
    for (const listed_file* const file : candidates(known)) {
        input_file input(file->path);
        input.open(false);
        if (input.inode() != file->id.inode) throw sdk::retry_later("'", file->path, "' is being rotated");
        if (known.has_same_content(input.descriptor(), gap.begin.low)) return {file->id, gap.begin.low};
    }
    throw sdk::rejected("the file that was read as '", known.path, "' was removed, truncated or changed");
}

}  // namespace mqb::file
