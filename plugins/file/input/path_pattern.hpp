// Path pattern: a path with `*`, `?` or `[…]`, or one that ends in `/`, stands for all files that match.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "config.hpp"
#include "files/pattern.hpp"

namespace mqb::file {

// By its text alone.
bool is_pattern(std::string_view path) noexcept;

// The part before the first name that holds a wildcard.
std::string pattern_folder(const std::string& path);

// Throws sdk::failure where that folder is not there or cannot be read.
void require_pattern_folder(const std::string& path, bool missing_is_final);

// Hears of a folder inside the pattern that cannot be listed, and why.
using unread_folder = std::function<void(const std::string&, const std::string&)>;

// What matches now, by name, byte by byte: no hidden files, and none that we keep beside others. Throws sdk::failure where the folder is
// not there or cannot be read.
std::vector<std::string> matching_paths(const std::string& path, bool missing_is_final, const unread_folder& report = {});

// The paths that the pattern of an input selects.
std::vector<std::string> selected_paths(const config& settings, bool missing_is_final, const unread_folder& report = {});

}  // namespace mqb::file
