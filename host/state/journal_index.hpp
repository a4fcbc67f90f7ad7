// The index of the journal, from the hash of an id or key to the blocks that have it.
//
// A row for each key would cost more than the route itself. The hashes of new blocks wait in `unindexed`. Every 256 blocks become a run,
// whose hashes are appended to `postings` in 256 buckets. A search reads `unindexed` and one bucket of each run.
#pragma once

#include "host/state/database.hpp"

#include <set>
#include <span>

namespace mqb::state {

// Each function needs an open transaction, and returns false after a fault of the database.
class journal_index {
public:
    explicit journal_index(database& file) : file_(file) {}

    // Blocks are numbered consecutively.
    [[nodiscard]] bool add(std::int64_t block, std::span<const std::uint32_t> hashes);
    [[nodiscard]] bool remove_before(std::int64_t block);
    // The result can include blocks that were removed.
    [[nodiscard]] bool find(std::uint32_t hash, std::set<std::int64_t>& blocks);

private:
    [[nodiscard]] bool close_run(std::int64_t first_block);

    database& file_;
};

}  // namespace mqb::state
