// The incarnations of the files that an input has stamped, each saved as an entry of one directory.
#pragma once

#include "incarnation.hpp"
#include "input/input_file.hpp"

#include <map>
#include <memory>

namespace mqb::file {

// A file has at most one incarnation that is not truncated. Threads: one at a time. Errors: sdk::failure.
class incarnation_table {
public:
    using entry = std::shared_ptr<incarnation>;

    // With an empty `directory`, nothing is saved. `followed_path` is empty for a pattern.
    incarnation_table(std::filesystem::path directory, std::string followed_path);

    // The incarnation of a file whose reading began at `position`. The caller saves a new one.
    entry identify(const input_file& input, std::uint64_t position);
    // Whatever the file holds from now on is new.
    void note_truncation(const input_file& input);
    void save(incarnation& changed) const;

private:
    [[nodiscard]] entry find_current(const input_file& input) const;
    [[nodiscard]] entry find_original(const input_file& copy, std::uint64_t position) const;
    entry create(const input_file& input, std::uint64_t position);
    void remove_obsolete();

    std::filesystem::path directory_;
    std::string followed_path_;
    std::multimap<std::uint64_t, entry> by_file_;
    std::uint64_t last_sequence_ = 0;
    std::size_t size_after_removal_ = 0;
};

}  // namespace mqb::file
