#include "rotation_names.hpp"

#include <algorithm>
#include <charconv>

namespace mqb::file {
namespace {

constexpr std::string_view addition_starts = ".-_", addition_characters = "0123456789.-_:TZ", decimal_digits = "0123456789";
constexpr std::string_view backup_ending = ".backup";

std::string_view without_compression(std::string_view path) noexcept {
    for (const std::string_view extension : {".gz", ".zst", ".lz4"})
        if (path.ends_with(extension)) return path.substr(0, path.size() - extension.size());
    return path;
}

std::optional<unsigned> rotation_number(std::string_view addition) {
    constexpr std::size_t max_size = 5;
    unsigned number = 0;
    const char* const end = addition.data() + addition.size();
    if (addition.size() > max_size || std::from_chars(addition.data() + 1, end, number).ptr != end) return std::nullopt;
    return number;
}

// Adds each path that remains if an addition that ends at `end` is taken out.
void add_originals(std::string_view path, std::size_t end, renaming kind, std::vector<original_name>& originals) {
    const std::string_view before = path.substr(0, end);
    const std::size_t last_digit = before.find_last_of(decimal_digits);
    if (last_digit == std::string_view::npos) return;
    const std::size_t first = std::max(before.find_last_not_of(addition_characters) + 1, directory_of(path).size() + 1);
    for (std::size_t start = first; start < last_digit; ++start) {
        if (!addition_starts.contains(before[start])) continue;
        originals.push_back({std::string(before.substr(0, start)).append(path.substr(end)), kind, rotation_number(before.substr(start))});
    }
}

void add_infix_originals(std::string_view path, std::vector<original_name>& originals) {
    for (std::size_t dot = path.find('.', directory_of(path).size()); dot < path.size() - 1; dot = path.find('.', dot + 1))
        if (!addition_characters.contains(path[dot + 1])) add_originals(path, dot, renaming::infix, originals);
}

std::optional<std::string_view> original_of_backup(std::string_view path) {
    constexpr std::size_t hour_size = std::string_view("-YYYYMMDDHH").size();
    if (!path.ends_with(backup_ending) || path.size() <= directory_of(path).size() + hour_size + backup_ending.size()) return std::nullopt;
    const std::size_t start = path.size() - backup_ending.size() - hour_size;
    if (path[start] != '-' || path.find_first_not_of(decimal_digits, start + 1) != start + hour_size) return std::nullopt;
    return path.substr(0, start);
}

}  // namespace

std::vector<original_name> originals_of(std::string_view path) {
    if (const auto original = original_of_backup(path)) return {{std::string(*original), renaming::backup, {}}};
    std::vector<original_name> originals;
    const std::string_view plain = without_compression(path);
    add_originals(plain, plain.size(), renaming::suffix, originals);
    add_infix_originals(path, originals);
    if (plain == path) return originals;
    add_infix_originals(plain, originals);
    originals.push_back({std::string(plain), renaming::compression, {}});
    return originals;
}

std::string family_of(std::string_view path) {
    if (const auto original = original_of_backup(path)) return std::string(*original);
    const std::string_view plain = without_compression(path);
    std::vector<original_name> originals;
    add_originals(plain, plain.size(), renaming::suffix, originals);
    return originals.empty() ? std::string(plain) : std::move(originals.front().path);
}

bool has_compressed_name(std::string_view path) noexcept { return without_compression(path).size() < path.size(); }

bool is_compressed_name_of(std::string_view path, std::string_view plain) {
    return has_compressed_name(path) && path.substr(0, path.rfind('.')) == plain;
}

bool is_rotation_of(const std::vector<original_name>& originals, const std::string& path) {
    return std::ranges::any_of(originals, [&](const original_name& one) { return one.kind != renaming::compression && one.path == path; });
}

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

bool may_name_instance(std::string_view path, const original_name& original) {
    return original.kind == renaming::infix && original.number && !shape_of(path).contains(".0.") && !has_compressed_name(path);
}

std::string without_last_directory(std::string_view path) {
    const std::string_view directory = directory_of(path);
    if (directory.empty()) return std::string(path);
    return std::string(directory_of(directory.substr(0, directory.size() - 1))).append(path.substr(directory.size()));
}

}  // namespace mqb::file
