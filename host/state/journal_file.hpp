// Appends to the journal's database, and keeps it within its limits. The host and its isolated routes share the file.
#pragma once

#include "host/state/database.hpp"
#include "host/state/journal_block.hpp"
#include "host/state/journal_markers.hpp"

#include <span>

namespace mqb::state {

inline constexpr const char* journal_directory_name = "journal";  // in the state directory
inline constexpr const char* journal_file_name = "journal.db";
inline constexpr std::int64_t journal_version = 1;

struct journal_limits {
    std::uint64_t max_bytes = 0;
    std::uint64_t max_age_ms = 0;
};

// Not thread-safe.
class journal_file {
public:
    explicit journal_file(const std::filesystem::path& directory) : path_(directory / journal_file_name) {}

    // One transaction, which also removes the oldest entries. It creates a missing file, and replaces a damaged one.
    // `from_ms` is the time from which a new file is complete.
    [[nodiscard]] core::result<void> append(std::span<const journal_block> blocks, std::span<const journal_gap> gaps,
                                            const journal_limits& limits, std::uint64_t from_ms);
    void close() { file_.reset(); }

private:
    [[nodiscard]] core::result<void> try_append(std::span<const journal_block> blocks, std::span<const journal_gap> gaps,
                                                const journal_limits& limits, std::uint64_t from_ms);
    [[nodiscard]] core::result<void> open();
    [[nodiscard]] core::result<void> check_space();
    [[nodiscard]] bool add_blocks(std::span<const journal_block> blocks);
    [[nodiscard]] bool add_gap(const journal_gap& gap);
    [[nodiscard]] bool prune(const journal_limits& limits);
    [[nodiscard]] bool remove_before(std::int64_t block);

    const std::filesystem::path path_;
    std::unique_ptr<database> file_;
    bool was_replaced_ = false;  // and the new file does not say so yet
};

}  // namespace mqb::state
