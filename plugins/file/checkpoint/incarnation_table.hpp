// The incarnations of the files that an input has stamped, each saved as an entry of one directory.
#pragma once

#include "incarnation.hpp"
#include "input/input_file.hpp"

#include <mqb/sdk/unique_fd.hpp>

#include <map>
#include <memory>

namespace mqb::file {

// The value of `incarnation::file` for the file that has this path now.
std::uint64_t file_key_at(const std::string& path);

// A file has at most one incarnation that is not truncated. All routes and hosts that read a folder share the directory, so they agree
// on the names. A link for each file leads them to its latest entry. The other calls need the file's lock().
// Threads: one at a time. Errors: sdk::failure.
class incarnation_table {
public:
    using entry = std::shared_ptr<incarnation>;

    // `followed_path` is empty for a pattern.
    incarnation_table(std::filesystem::path directory, std::string followed_path);

    // Excludes the file's other readers until the result is closed, and loads what they have saved.
    [[nodiscard]] sdk::unique_fd lock(const input_file& input);
    // The incarnation of a file that was written as `origin`, and whose reading began at `position`. The caller saves a new one.
    entry identify(const input_file& input, std::uint64_t position, const std::string& origin);
    // Whatever the file holds from now on is new.
    void note_truncation(const input_file& input);
    void save(incarnation& changed) const;
    // The incarnation of another file that this one is named after and begins like, or null.
    [[nodiscard]] entry find_namesake(const input_file& input) const;

private:
    void refresh(std::uint64_t file);
    void add(const entry& known);
    void link(const incarnation& latest) const;
    [[nodiscard]] std::filesystem::path link_path(std::uint64_t file) const;
    [[nodiscard]] entry find_current(const input_file& input) const;
    [[nodiscard]] entry find_original(const input_file& copy, std::uint64_t position, const std::string& origin) const;
    entry create(const input_file& input, std::uint64_t position);
    void remove_obsolete();

    std::filesystem::path directory_;
    std::string followed_path_;
    std::multimap<std::uint64_t, entry> by_file_;
    std::map<std::string, entry> by_name_;
    std::uint64_t last_sequence_ = 0;
    std::size_t size_after_removal_ = 0;
};

}  // namespace mqb::file
