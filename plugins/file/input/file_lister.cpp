#include "file_lister.hpp"

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include <dirent.h>

#include "file_name.hpp"
#include "files/errors.hpp"
#include "progress/rotation_names.hpp"

namespace mqb::file {
namespace {

constexpr std::size_t max_matched_files = 100'000;

// A directory that may not be read has nothing for the input.
void visit_names(const std::string& directory, const std::function<void(const dirent&)>& visit) {
    const std::unique_ptr<DIR, int (*)(DIR*)> stream(::opendir(directory.empty() ? "." : directory.c_str()), ::closedir);
    if (!stream && files::is_shortage(errno))
        throw sdk::disconnected("cannot list the directory '", directory, "': ", std::generic_category().message(errno));
    while (const dirent* const entry = stream ? ::readdir(stream.get()) : nullptr) visit(*entry);
}

listed_file listed_as(std::string path, const file_look& look, selection kind) {
    return {std::move(path), id_of(look), look.size, look.changed, kind};
}

std::set<file_id> ids_in(const file_listing& listing) {
    std::set<file_id> ids;
    for (const listed_file& file : listing.files) ids.insert(file.id);
    return ids;
}

}  // namespace

std::optional<std::string> find_marker(const config& settings, const std::string& path) {
    const std::string_view directory = directory_of(path);
    const std::string_view stem = split(std::string_view(path).substr(directory.size())).stem;
    for (const std::string& marker : {path + *settings.done_marker, sdk::join(directory, stem, *settings.done_marker)})
        if (look_at_entry(marker)) return marker;
    return std::nullopt;
}

file_lister::file_lister(sdk::host_ref host, const input_plan& plan, files::skipped_files& skipped)
    : host_(host), plan_(plan), settings_(plan.settings), skipped_(skipped), pattern_(plan.settings.path, files::file_policy) {}

bool file_lister::matches(const std::string& path) const {
    return plan_.is_pattern ? pattern_.matches(path) && !settings_.is_excluded(path) : path == settings_.path_text();
}

// A directory that is read while files in it are renamed may show one of them twice or not at all. Renaming dozens of numbered files
// takes longer than reading their names a few times.
file_listing file_lister::list(const progress_table& table, const open_files& descriptors, bool is_wide, bool missing_is_final) {
    constexpr int max_scans = 500;
    file_listing listing{{}, is_wide};
    for (int scans = 1;; ++scans) {
        listing.files.clear();
        const bool is_whole = scan(table, missing_is_final, listing);
        name_list unmatched;
        for (const listed_file& file : listing.files)
            if (file.kind != selection::matched && plan_.rules.follows_rotation()) unmatched.emplace_back(file.path, file.id);
        std::ranges::sort(unmatched);
        const bool is_same = unmatched == std::exchange(unmatched_, unmatched);
        if ((is_same && is_whole) || scans == max_scans) break;
    }
    const std::set<file_id> listed = descriptors.empty() ? std::set<file_id>() : ids_in(listing);
    for (const auto& [number, file] : descriptors) {
        const auto entry = table.entries().find(number);
        const std::optional<file_look> look = look_at_open(file->bytes.descriptor());
        if (entry == table.entries().end() || !look || listed.contains(file->id)) continue;
        listing.files.push_back({entry->second.path, file->id, look->size, look->changed, selection::detached});
    }
    return listing;
}

bool file_lister::scan(const progress_table& table, bool missing_is_final, file_listing& listing) {
    const unread_folder report = [this](const std::string& folder, const std::string& reason) {
        skipped_.report(sdk::join(subject_of(settings_.path), ": '", folder, "' is not read: ", reason));
    };
    const std::vector<std::string> paths =
        plan_.is_pattern ? selected_paths(settings_, missing_is_final, report) : std::vector{settings_.path_text()};
    if (paths.size() > max_matched_files && !settings_.reads_complete_files())
        throw sdk::bad_config("path: more than ", max_matched_files, " files match '", settings_.path, "'");
    bool is_whole = add_matched(paths, listing) || !plan_.is_pattern || !plan_.rules.follows_rotation();

    directories_.clear();
    const std::string directory(directory_of(settings_.path_text()));
    if (!plan_.is_pattern || !is_pattern(directory + "name")) directories_.insert(directory);
    for (const std::string& path : paths) directories_.emplace(directory_of(path));
    for (const auto& [number, entry] : table.entries())
        if (!entry.is_at_origin() && !entry.was_sought) directories_.emplace(directory_of(entry.origin));

    if (plan_.rules.way == reading_way::follow)
        for (const std::string& one : directories_) is_whole = add_related(one, paths, listing) && is_whole;
    add_known(table, listing);
    if (listing.is_wide && plan_.rules.follows_rotation()) search(table, listing);
    return is_whole;
}

bool file_lister::add_matched(const std::vector<std::string>& paths, file_listing& listing) {
    bool is_whole = true;
    for (const std::string& path : paths) {
        const std::optional<file_look> look = look_at_path(path);
        if (!look && errno == ENOENT && !look_at_entry(path)) is_whole = false;
        if (!look || (settings_.done_marker && path.ends_with(*settings_.done_marker))) continue;
        if (!look->is_regular) {
            const bool is_told = plan_.is_pattern && !settings_.reads_complete_files() && passed_over_.size() < max_matched_files;
            if (is_told && passed_over_.insert(checksum(path)).second)
                host_.warning("file source '", settings_.path, "': '", path, "' is not read: it is not a regular file");
            continue;
        }
        const bool lacks_marker = settings_.done_marker && !find_marker(settings_, path);
        listed_file& file = listing.files.emplace_back(listed_as(path, *look, lacks_marker ? selection::excluded : selection::matched));
        if (settings_.is_whole()) file.id.name = checksum(settings_.relative_name(path));
    }
    return is_whole;
}

// Exactly once cannot continue in a compressed rotation, but one that is excluded still shows where a file has gone.
std::optional<std::string> file_lister::matching_original(const std::string& path, bool is_excluded) const {
    if (plan_.gives_stamps && has_compressed_name(path) && !is_excluded && settings_.packed().is_plain()) return std::nullopt;
    for (original_name& original : originals_of(path))
        if (matches(original.path)) return std::move(original.path);
    return std::nullopt;
}

selection file_lister::kind_of(const std::string& path, selection unless_excluded) const {
    return settings_.is_excluded(path) ? selection::excluded : unless_excluded;
}

bool file_lister::add_related(const std::string& directory, const std::vector<std::string>& matched, file_listing& listing) const {
    const std::string_view name = std::string_view(settings_.path_text()).substr(directory_of(settings_.path_text()).size());
    const std::string_view prefix = plan_.is_pattern ? "" : name.substr(0, name.find('.'));
    std::vector<std::string> paths;
    visit_names(directory, [&](const dirent& entry) {
        if (std::string_view(entry.d_name).starts_with(prefix)) paths.push_back(directory + entry.d_name);
    });
    bool is_whole = true;
    for (std::string& path : paths) {
        if (std::ranges::binary_search(matched, path)) continue;
        const selection kind = kind_of(path, selection::related);
        // A match that is newer than the scan of the pattern belongs to the next listing.
        if (!matching_original(path, kind == selection::excluded) || matches(path)) continue;
        const std::optional<file_look> look = look_at_entry(path);
        if (!look && errno == ENOENT) is_whole = false;
        if (look && look->is_regular) listing.files.push_back(listed_as(std::move(path), *look, kind));
    }
    return is_whole;
}

void file_lister::add_known(const progress_table& table, file_listing& listing) const {
    std::set<file_id> listed;
    for (const auto& [number, entry] : table.entries()) {
        const bool may_be_elsewhere = plan_.rules.follows_rotation() ? entry.path != entry.origin : entry.role == file_role::removed;
        if (!may_be_elsewhere || entry.state != file_state::present) continue;
        if (listed.empty()) listed = ids_in(listing);
        const std::optional<file_look> look = listed.contains(entry.id) ? std::nullopt : look_at_entry(entry.path);
        if (!look || look->inode != entry.id.inode || is_another(look->born, entry.id.born) || matches(entry.path)) continue;
        listing.files.push_back(listed_as(entry.path, *look, kind_of(entry.path, selection::elsewhere)));
        listing.files.back().id.name = entry.id.name;
    }
}

// Looks at all names in the directories and in their subdirectories, and beside the targets of symbolic links.
void file_lister::search(const progress_table& table, file_listing& listing) const {
    constexpr std::size_t max_subdirectories = 1000;
    const std::set<file_id> listed = ids_in(listing);
    std::multimap<std::uint64_t, file_id> sought;  // by inode
    std::set<std::string> places = directories_;
    for (const auto& [number, entry] : table.entries()) {
        if (entry.state == file_state::overwritten || entry.was_sought || listed.contains(entry.id)) continue;
        sought.emplace(entry.id.inode, entry.id);
        places.emplace(directory_of(entry.path));
        std::error_code error;
        if (std::filesystem::is_symlink(entry.origin, error))
            places.emplace(directory_of(std::filesystem::weakly_canonical(entry.origin, error).native()));
    }
    std::map<std::string, std::string> parents;
    for (const std::string& directory : directories_) {
        visit_names(directory, [&](const dirent& entry) {
            const bool may_be_directory = entry.d_type == DT_DIR || entry.d_type == DT_UNKNOWN;
            if (may_be_directory && entry.d_name[0] != '.' && parents.size() < max_subdirectories)
                parents.emplace(sdk::join(directory, entry.d_name, '/'), directory);
        });
    }
    for (const auto& [subdirectory, parent] : parents) places.insert(subdirectory);
    for (const std::string& place : places) {
        const auto parent = directories_.contains(place) || plan_.rules.way != reading_way::follow ? parents.end() : parents.find(place);
        visit_names(place, [&](const dirent& entry) {
            if (parent == parents.end() && !sought.contains(entry.d_ino)) return;
            const std::string path = place + entry.d_name;
            const selection kind = kind_of(path, selection::elsewhere);
            // A subdirectory that has a log of the same name has its own rotations.
            const auto original =
                parent == parents.end() ? std::nullopt : matching_original(parent->second + entry.d_name, kind == selection::excluded);
            const bool is_related = original && !look_at_entry(place + original->substr(parent->second.size()));
            const std::optional<file_look> look = is_related || sought.contains(entry.d_ino) ? look_at_entry(path) : std::nullopt;
            if (!look || !look->is_regular || listed.contains(id_of(*look)) || matches(path)) return;
            const auto [first, last] = sought.equal_range(look->inode);
            const auto is_it = [&](const auto& known) { return !is_another(known.second.born, look->born); };
            if (is_related || std::any_of(first, last, is_it)) listing.files.push_back(listed_as(path, *look, kind));
        });
    }
}

}  // namespace mqb::file
