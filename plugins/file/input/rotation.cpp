#include "rotation.hpp"

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <filesystem>
#include <iterator>
#include <optional>
#include <system_error>
#include <tuple>
#include <utility>

#include <mqb/sdk/status.hpp>

#include "file_look.hpp"
#include "file_name.hpp"
#include "files/errors.hpp"
#include "format_layer.hpp"
#include "formats/packing.hpp"

namespace mqb::file {
namespace {

namespace fs = std::filesystem;

// What a rotation put into the name: behind it, or before its extension. Empty: it is no such name.
struct addition {
    std::string_view text;
    bool is_behind = true;
};

constexpr std::string_view separators = ".-_", addition_letters = "0123456789.-_:TZ";

bool is_addition(std::string_view text) {
    return text.size() >= 2 && separators.find(text.front()) != text.npos && text.find_first_of("0123456789") != text.npos &&
           text.find_first_not_of(addition_letters) == text.npos;
}

addition added_to(std::string_view name, std::string_view of) {
    if (name.size() <= of.size()) return {};
    if (name.starts_with(of) && is_addition(name.substr(of.size()))) return {name.substr(of.size()), true};
    // Before all of its extension, or before what it is packed in.
    const std::size_t whole = split(of).stem.size(), last = std::min(of.rfind('.'), of.size());
    for (const std::size_t at : {whole, std::max(whole, last)}) {
        if (at == of.size() || !name.starts_with(of.substr(0, at)) || !name.ends_with(of.substr(at))) continue;
        const std::string_view text = name.substr(at, name.size() - of.size());
        if (is_addition(text)) return {text, false};
    }
    return {};
}

bool is_backup_name(std::string_view name, std::string_view of) {
    constexpr std::string_view ending = ".backup";
    constexpr std::size_t hour_size = std::string_view("-YYYYMMDDHH").size();
    if (name.size() != of.size() + hour_size + ending.size() || !name.starts_with(of) || !name.ends_with(ending)) return false;
    return is_addition(name.substr(of.size(), hour_size));
}

// Times of change cannot place a backup: the old file can still be written after it, and the next one is created in the same tick.
// A copy that kept its time of change was created later than that, and its creation says nothing.
bool is_created_before(const rotated_file& file, const rotated_file& other) {
    const auto has_birth = [](const rotated_file& one) { return one.born != 0 && std::cmp_less_equal(one.born, one.changed); };
    if (has_birth(file) && has_birth(other)) return file.born < other.born;
    return file.changed <= other.changed;
}

// Of `.3` or `-3`; a longer one is a date.
std::optional<unsigned> number_of(std::string_view text) {
    unsigned number = 0;
    if (text.size() < 2 || text.size() > 5) return std::nullopt;
    const auto [end, error] = std::from_chars(text.data() + 1, text.data() + text.size(), number);
    if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
    return number;
}

std::string name_of(const std::string& path) { return fs::path(path).filename().string(); }

std::vector<rotated_file> list(const std::string& path, bool& has_vanished_name) {
    has_vanished_name = false;
    const std::string name = name_of(path);
    const fs::path folder = fs::path(path).parent_path();
    std::vector<rotated_file> all;
    std::error_code failed;
    fs::directory_iterator each(folder.empty() ? fs::path(".") : folder, failed);
    for (; !failed && each != fs::directory_iterator(); each.increment(failed)) {
        const std::string other = each->path().filename().string();
        if (!is_rotated_name(other, name)) continue;
        std::string where = (folder / other).string();
        const std::optional<file_look> is = look_at_entry(where);
        if (!is && errno == ENOENT) has_vanished_name = true;
        if (is && is->is_regular)
            all.push_back({std::move(where), is->device, is->inode, is->changed, is->born, is_backup_name(other, name)});
    }
    // One that may not be looked at has nothing for us; of one that cannot be for now nothing is known.
    if (failed && files::is_shortage(failed.value()))
        throw sdk::disconnected("cannot list the rotated files of file source '", path, "': ", failed.message());
    std::ranges::sort(all, {}, &rotated_file::path);
    return all;
}

// Oldest first: by the last change, and then by their names, of which those with a number say it the other way round.
void sort_by_age(std::vector<rotated_file>& files, const std::string& of) {
    std::ranges::sort(files, {}, [&](const rotated_file& one) {
        const std::string name = name_of(one.path);
        const std::optional<unsigned> number = number_of(added_to(name, of).text);
        return std::tuple(one.changed, -static_cast<std::int64_t>(number.value_or(0)), name);
    });
    std::vector<rotated_file> backups;
    std::ranges::copy_if(files, std::back_inserter(backups), &rotated_file::is_backup);
    std::erase_if(files, [](const rotated_file& one) { return one.is_backup; });
    for (const rotated_file& backup : backups) {
        const auto next = std::ranges::find_if(files, [&](const rotated_file& one) { return !is_created_before(one, backup); });
        files.insert(next, backup);
    }
}

// A backup has no place in a scheme of names. The rotated file before it tells the scheme, and whether a number is missing.
rotations rotated_since_backup(const rotated_file& backup, std::vector<rotated_file> all, const std::string& path) {
    const std::string of = name_of(path);
    sort_by_age(all, of);
    const auto is_predecessor = [&](const rotated_file& one) {
        return !one.is_backup && name_of(one.path).starts_with(of) && is_created_before(one, backup);
    };
    const auto predecessor = std::find_if(all.rbegin(), all.rend(), is_predecessor);
    rotations found = predecessor == all.rend() ? rotations{all, true} : rotated_since(*predecessor, all, path);
    const auto itself = std::ranges::find(found.files, backup);
    if (itself != found.files.end()) found.files.erase(found.files.begin(), itself + 1);
    return found;
}

}  // namespace

bool is_rotated_name(std::string_view name, std::string_view of) { return !added_to(name, of).text.empty() || is_backup_name(name, of); }

std::vector<rotated_file> rotated_files(const std::string& path) {
    // A folder that is read while files in it are renamed may show one of them twice or not at all. To rename dozens of numbered files takes
    // longer than to read their names a few times; who renames without an end is not waited for.
    constexpr int most_attempts = 500;
    bool has_vanished_name = false;
    std::vector<rotated_file> all = list(path, has_vanished_name);
    for (int attempt = 0; attempt < most_attempts; ++attempt) {
        std::vector<rotated_file> again = list(path, has_vanished_name);
        if (again == all && !has_vanished_name) break;
        all = std::move(again);
    }
    // The path can be a link to the newest dated file, which has not been rotated yet.
    if (const std::optional<file_look> newest = look_at_path(path))
        std::erase_if(all, [&](const rotated_file& one) { return one.inode == newest->inode && one.device == newest->device; });
    return all;
}

bool has_compressed_rotation(const std::string& path) {
    const fs::path folder = fs::path(path).parent_path();
    std::error_code failed;
    for (fs::directory_iterator each(folder.empty() ? "." : folder, failed); !failed && each != fs::directory_iterator();
         each.increment(failed)) {
        const bool is_compressed = codec::compression_of_name(each->path().string()) != codec::compression::none;
        if (is_compressed && is_rotated_name(each->path().stem().string(), name_of(path))) return true;
    }
    return false;
}

std::int64_t last_change(const std::vector<rotated_file>& all) {
    std::int64_t last = 0;
    for (const rotated_file& one : all) last = std::max(last, one.changed);
    return last;
}

std::vector<rotated_file> rotated_after(std::int64_t changed, const std::vector<rotated_file>& all, const std::string& path) {
    std::vector<rotated_file> found;
    for (const rotated_file& one : all)
        if (one.changed > changed) found.push_back(one);
    sort_by_age(found, name_of(path));
    return found;
}

// Of one scheme of names: a number becomes larger with each rotation, or it is a new one each time, as a date is.
rotations rotated_since(const rotated_file& first, const std::vector<rotated_file>& all, const std::string& path) {
    if (first.is_backup) return rotated_since_backup(first, all, path);
    const std::string of = name_of(path), first_name = name_of(first.path);
    const addition mine = added_to(first_name, of);
    const std::optional<unsigned> number = number_of(mine.text);
    rotations found;
    std::vector<bool> is_there(number.value_or(0) + 1);
    for (const rotated_file& one : all) {
        if (one.is_backup && is_created_before(first, one)) found.files.push_back(one);
        if (one.is_backup) continue;
        const std::string name = name_of(one.path);
        const addition its = added_to(name, of);
        const std::optional<unsigned> its_number = number_of(its.text);
        if (one.path == first.path || its.is_behind != mine.is_behind || its_number.has_value() != number.has_value()) continue;
        if (its_number && *its_number < is_there.size()) is_there[*its_number] = true;
        const bool is_newer = one.changed != first.changed ? one.changed > first.changed
                              : number                     ? *its_number < *number
                                                           : name > first_name;
        if (is_newer) found.files.push_back(one);
    }
    for (unsigned earlier = 1; number && earlier < *number; ++earlier) found.has_gap = found.has_gap || !is_there[earlier];
    sort_by_age(found.files, of);
    return found;
}

rotations rotated_since_gone(const rotated_file& first, const std::vector<rotated_file>& all, const std::string& path) {
    const std::string of = name_of(path);
    rotations found{{}, true};
    for (const rotated_file& one : all) {
        // A name such as app-2.log can be another log, and the copy that `copytruncate` makes is created after its original.
        const bool may_follow = one.is_backup || (name_of(one.path).starts_with(of) && one.changed > first.changed);
        if (may_follow && is_created_before(first, one)) found.files.push_back(one);
    }
    sort_by_age(found.files, of);
    return found;
}

}  // namespace mqb::file
