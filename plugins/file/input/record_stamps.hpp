// Stamps records with their byte positions, for exactly-once delivery.
#pragma once

#include "checkpoint/incarnation_table.hpp"
#include "config.hpp"

#include <mqb/sdk/batch.hpp>
#include <mqb/sdk/stamp.hpp>

namespace mqb::file {

// The checksums of a record are saved before the route gets it. If that fails, the record has already been read, so every later
// call fails too. Threads: one at a time.
class record_stamps {
public:
    // Whether a restart finds each record at the same position.
    static bool are_possible(const config& settings);

    // `settings` must outlive it.
    record_stamps(const sdk::context& context, const config& settings);

    // `origin` is the path under which the content was written.
    void begin_file(std::uint64_t position, const std::string& origin);
    void note_truncation(const input_file& input);
    // `ends` has the position after each record. Returns the incarnation whose floor the caller raises as they are settled.
    std::shared_ptr<incarnation> stamp(sdk::batch& batch, std::span<const std::uint64_t> ends, input_file& input);
    void require_intact() const;
    [[nodiscard]] const std::filesystem::path& directory() const noexcept { return directory_; }

private:
    incarnation_table& table();
    void identify(const input_file& input);
    void stamp_record(sdk::added_message message, std::uint64_t end, const input_file& input);
    [[nodiscard]] bool is_delimiter(const input_file& input, std::uint64_t begin, std::uint64_t end) const;
    void remember(input_file& input);

    sdk::host_ref host_;
    const config& settings_;
    bool is_plain_;
    std::filesystem::path directory_;
    std::optional<incarnation_table> table_;  // loaded once the group is locked
    std::shared_ptr<incarnation> current_;    // null until the first record of a reading
    std::string origin_, log_, failure_;
    std::uint64_t previous_end_ = 0;
    sdk::stamp_writer writer_;
};

}  // namespace mqb::file
