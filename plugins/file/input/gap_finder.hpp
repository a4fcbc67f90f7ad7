// Finds the files whose records an output has lost, under the names that they have now.
#pragma once

#include "checkpoint/incarnation.hpp"
#include "file_order.hpp"

#include <mqb/sdk/positions_control.hpp>

#include <map>

namespace mqb::file {

// Lists the input's files once. Threads: one. Errors: rejected if no file has the records, and as for input_file.
class gap_finder {
public:
    // `directory` has the entries of the incarnations.
    gap_finder(const config& settings, std::filesystem::path directory);

    [[nodiscard]] lost_records find(const sdk::position_gap& gap) const;

private:
    [[nodiscard]] std::vector<std::string> candidates(const incarnation& known) const;

    std::filesystem::path directory_;
    std::map<std::uint64_t, std::string> paths_;  // by incarnation::file
    std::vector<std::string> rotated_;            // of a single path: one may be the copy of a truncated file
};

}  // namespace mqb::file
