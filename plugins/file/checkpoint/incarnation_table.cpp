#include "incarnation_table.hpp"

#include "file_look.hpp"
#include "small_file.hpp"

#include <mqb/base/files.hpp>

#include <fcntl.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <set>
#include <thread>

namespace mqb::file {
namespace {

// The device is left out, because its number can change with a reboot and differs between the clients of a file server.
std::uint64_t file_key(std::uint64_t inode, std::uint64_t creation_time) { return checksum(sdk::join(inode, ' ', creation_time)); }

std::uint64_t file_key(const input_file& input) { return file_key(input.inode(), input.born()); }

// Whether `path` is `original` with a suffix such as .1 or -20260131.
bool has_rotated_name(std::string_view path, std::string_view original) {
    return path.size() > original.size() && path.starts_with(original) &&
           path.find_first_not_of("0123456789.-_", original.size()) == std::string_view::npos;
}

std::string absolute_path(const std::string& path) { return std::filesystem::absolute(path).lexically_normal(); }

// `copytruncate` loses the end of a file, and nothing is appended to its copy.
bool holds_content_of(const incarnation& known, const input_file& input, std::uint64_t position) {
    const bool is_short_copy = input.size() < known.end && has_rotated_name(absolute_path(input.path()), known.path);
    return is_short_copy ? known.has_same_head(input.descriptor()) : known.has_same_content(input.descriptor(), position);
}

bool was_truncated_in_place(const incarnation& known) {
    if (known.is_truncated) return true;
    const sdk::unique_fd file(::open(known.path.c_str(), O_RDONLY | O_CLOEXEC));
    return file && !known.has_same_content(file.get(), known.end);
}

// Each file has its own byte of the lock file.
void lock_byte(int descriptor, const std::string& path, std::uint64_t file) {
    constexpr std::chrono::seconds timeout(10);
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    struct flock range {};
    range.l_type = F_WRLCK;
    range.l_start = static_cast<off_t>(file % INT32_MAX);
    range.l_len = 1;
    while (::fcntl(descriptor, F_OFD_SETLK, &range) != 0) {
        if (errno != EAGAIN && errno != EACCES) throw unwritten(path, errno);
        if (std::chrono::steady_clock::now() >= deadline)
            throw sdk::disconnected("another reader has held '", path, "' for ", timeout.count(),
                                    " s; if its host is frozen, continue or end it");
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
}

}  // namespace

std::uint64_t file_key_at(const std::string& path) {
    const file_look status = look_at_path(path).value_or(file_look{});
    return file_key(status.inode, status.born);
}

incarnation_table::incarnation_table(std::filesystem::path directory, std::string followed_path)
    : directory_(std::move(directory)), followed_path_(std::move(followed_path)) {
    if (!std::filesystem::exists(directory_)) return;
    for (const auto& listed : std::filesystem::directory_iterator(directory_)) {
        if (!position_from(listed.path().filename().string())) continue;
        add(std::make_shared<incarnation>(incarnation::load(listed.path())));
    }
}

void incarnation_table::add(const entry& known) {
    last_sequence_ = std::max(last_sequence_, known->sequence);
    if (!by_name_.insert_or_assign(known->name, known).second)
        std::erase_if(by_file_, [&](const auto& item) { return item.second->name == known->name; });
    by_file_.emplace(known->file, known);
}

sdk::unique_fd incarnation_table::lock(const input_file& input) {
    const std::string path = directory_ / "lock";
    std::error_code error(files::create_parents(path, files::flushing::required).error, std::generic_category());
    sdk::unique_fd held(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0666));
    if (!held && !error) error.assign(errno, std::generic_category());
    if (error)
        throw sdk::bad_config("exactly_once cannot write to '", directory_.string(), "': ", error.message(),
                              "; make that directory writable, or use a group with position_in_state_dir");
    lock_byte(held.get(), path, file_key(input));
    refresh(file_key(input));
    return held;
}

void incarnation_table::refresh(std::uint64_t file) {
    std::set<entry> stale;
    for (auto [at, last] = by_file_.equal_range(file); at != last; ++at)
        if (!at->second->is_truncated) stale.insert(at->second);
    std::string latest;
    std::ifstream(link_path(file)) >> latest;
    if (by_name_.contains(latest))
        stale.insert(by_name_.at(latest));
    else if (position_from(latest) && std::filesystem::exists(directory_ / latest))
        add(std::make_shared<incarnation>(incarnation::load(directory_ / latest)));
    for (const entry& known : stale) {
        const std::uint64_t earlier_file = known->file;
        known->refresh(directory_);
        if (known->file != earlier_file) add(known);
    }
}

std::filesystem::path incarnation_table::link_path(std::uint64_t file) const { return directory_ / sdk::join("file-", file); }

// Only readers that are already running need the link, so it is not synchronised.
void incarnation_table::link(const incarnation& latest) const {
    const std::string path = link_path(latest.file);
    if (const int error = replace_small_file(path, latest.name, false); error != 0) throw unwritten(path, error);
}

void incarnation_table::save(incarnation& changed) const { changed.save(directory_); }

incarnation_table::entry incarnation_table::identify(const input_file& input, std::uint64_t position, const std::string& origin) {
    entry known = find_current(input);
    if (known && holds_content_of(*known, input, position)) return known;
    if (known) {
        known->is_truncated = true;
        save(*known);
    }
    known = find_original(input, position, origin);
    if (!known) return create(input, position);
    known->refresh(directory_);
    known->file = file_key(input);
    known->is_truncated = false;
    add(known);
    link(*known);
    save(*known);
    return known;
}

// Another reader may have seen the truncation first, and begun the next incarnation.
void incarnation_table::note_truncation(const input_file& input) {
    const entry known = find_current(input);
    if (!known || (!known->is_read_here && known->has_same_content(input.descriptor(), 0))) return;
    known->is_truncated = true;
    save(*known);
}

incarnation_table::entry incarnation_table::find_namesake(const input_file& input) const {
    const std::string path = absolute_path(input.path());
    entry latest;
    for (std::string stem = path.substr(0, path.size() - 1); has_rotated_name(path, stem); stem.pop_back()) {
        if (std::string_view(".-_").find(path[stem.size()]) == std::string_view::npos) continue;
        for (auto [at, last] = by_file_.equal_range(file_key_at(stem)); at != last; ++at) {
            const entry& candidate = at->second;
            const bool is_later = !latest || candidate->sequence > latest->sequence;
            if (is_later && candidate->end > 0 && holds_content_of(*candidate, input, 0)) latest = candidate;
        }
    }
    return latest;
}

incarnation_table::entry incarnation_table::find_current(const input_file& input) const {
    const auto [first, last] = by_file_.equal_range(file_key(input));
    const auto found = std::find_if(first, last, [](const auto& item) { return !item.second->is_truncated; });
    return found == last ? nullptr : found->second;
}

// Equal content alone does not make a copy. The input must have resumed inside it, or have found it beside a truncated file.
incarnation_table::entry incarnation_table::find_original(const input_file& copy, std::uint64_t position, const std::string& origin) const {
    const bool is_rotated = origin != copy.path() && (position > 0 || !followed_path_.empty());
    if (position == 0 && !is_rotated) {
        const entry namesake = find_namesake(copy);
        return namesake && was_truncated_in_place(*namesake) ? namesake : nullptr;
    }
    const auto is_original = [&](const incarnation& candidate) {
        if (candidate.end <= std::max(position, candidate.floor)) return false;  // none of its records is redelivered
        if (is_rotated && position > 0 && copy.size() < candidate.end) return candidate.has_same_head(copy.descriptor());
        if (!candidate.has_same_content(copy.descriptor(), position)) return false;
        return file_key_at(candidate.path) == candidate.file ? is_rotated : position > 0;
    };
    // Another log can have the same content. Its incarnations count only if this log has none, as after a change of the mount point.
    const auto is_of_log = [path = absolute_path(origin), file = file_key_at(origin)](const auto& item) {
        return item.second->path == path || has_rotated_name(item.second->path, path) || item.first == file;
    };
    const bool is_known_log = std::ranges::any_of(by_file_, is_of_log);
    entry latest;
    for (const auto& item : by_file_) {
        const entry& candidate = item.second;
        const bool is_later = !latest || candidate->sequence > latest->sequence;
        if (is_later && (!is_known_log || is_of_log(item)) && is_original(*candidate)) latest = candidate;
    }
    return latest;
}

// A host without the entries gives an unchanged file the same name, and a changed one another.
incarnation_table::entry incarnation_table::create(const input_file& input, std::uint64_t position) {
    constexpr std::size_t spare_entries = 256;
    if (by_file_.size() > (2 * size_after_removal_) + spare_entries) remove_obsolete();
    auto created = std::make_shared<incarnation>();
    created->path = absolute_path(followed_path_.empty() ? input.path() : followed_path_);
    created->file = file_key(input);
    created->sequence = ++last_sequence_;
    created->begin = position;
    created->end = position;
    const file_look status = look_at_open(input.descriptor()).value_or(file_look{});
    const std::uint64_t generation = by_file_.contains(created->file) ? created->sequence : 0;
    const std::string origin = sdk::join(created->file, ' ', generation, ' ', status.changed, ' ', status.size, ' ');
    created->name = position_text(checksum(origin + std::string(input.mark().head())));
    add(created);
    link(*created);
    return created;
}

// Forgets files that were last read a week ago, and have been truncated or have left the directories that the input reads.
void incarnation_table::remove_obsolete() {
    std::set<std::filesystem::path> folders;
    for (const auto& [key, known] : by_file_) folders.insert(std::filesystem::path(known->path).parent_path());
    folders.insert(directory_.parent_path());  // other hosts may mount it elsewhere
    std::set<std::uint64_t> present;
    std::error_code error;
    for (const std::filesystem::path& folder : folders) {
        for (const auto& listed : std::filesystem::directory_iterator(folder, error)) present.insert(file_key_at(listed.path()));
        if (error && error != std::errc::no_such_file_or_directory) return;
    }
    by_name_.clear();
    const auto oldest_kept = std::filesystem::file_time_type::clock::now() - std::chrono::weeks(1);
    std::erase_if(by_file_, [&](const auto& item) {
        const auto& [key, known] = item;
        if (known.use_count() > 1 || (present.contains(key) && !known->is_truncated)) return false;
        const std::filesystem::path saved = directory_ / known->name;
        if (std::filesystem::exists(saved) && incarnation::load(saved).file != key) return false;  // another reader has found its copy
        if (std::filesystem::last_write_time(saved, error) >= oldest_kept) return false;
        if (!present.contains(key)) std::filesystem::remove(link_path(key), error);
        std::filesystem::remove(saved, error);
        return !error;
    });
    for (const auto& [key, known] : by_file_) by_name_.emplace(known->name, known);
    size_after_removal_ = by_file_.size();
}

}  // namespace mqb::file
