// Finds entries in the journal, beside its writers or without them.
#pragma once

#include "host/state/journal_block.hpp"
#include "host/state/journal_markers.hpp"

namespace mqb::state {

struct journal_query {
    std::string value;  // a sender's id, a correlation id or a key
    std::string id;     // the 16 bytes that `value` means as a message id
    std::string route;  // empty: all
};

struct journal_findings {
    std::vector<journal_entry> entries;  // the latest 100, oldest first
    bool has_more = false;               // the search stopped at its limit of entries or time
    std::uint64_t since_ms = 0;          // 0: unknown
    std::vector<journal_gap> gaps;       // a file that cannot be read is one too
};

// First waits up to a second for the writers to store what has happened so far.
[[nodiscard]] journal_findings search_journal(const std::filesystem::path& directory, const journal_query& query);

}  // namespace mqb::state
