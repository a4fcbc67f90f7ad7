// Finds the files whose records an output has lost, under the names that they have now.
#pragma once

#include "checkpoint/incarnation.hpp"
#include "tracked_files.hpp"

#include <mqb/sdk/positions_control.hpp>

namespace mqb::file {

// Threads: one. Errors: rejected if no file has the records, and as for input_file.
class gap_finder {
public:
    // `directory` has the entries of the incarnations.
    gap_finder(std::vector<listed_file> files, std::filesystem::path directory);

    [[nodiscard]] lost_records find(const sdk::position_gap& gap) const;

private:
    [[nodiscard]] std::vector<const listed_file*> candidates(const incarnation& known) const;

    std::filesystem::path directory_;
    std::vector<listed_file> files_;
    std::map<std::uint64_t, const listed_file*> by_key_;  // as in incarnation::file
};

}  // namespace mqb::file
