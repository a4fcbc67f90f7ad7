// Remembers outside the target how far a mirror has committed, which reveals a target that was restored from a backup.
#pragma once

#include <mqb/sdk/broker/endpoint.hpp>

#include <deque>
#include <filesystem>

namespace mqb::sqlx {

// Times are those of changes at their source, in milliseconds. The saved one may lag or be missing, but was always committed.
// Threads: one.
class commit_witness {
public:
    // Without a directory, it remembers only within this process.
    explicit commit_witness(std::string_view directory);

    // For a new connection, with the newest time in the target. Returns whether the target has lost commits.
    bool resume(std::int64_t stored_time);
    void expect(std::uint64_t ticket, std::int64_t time);
    // All messages up to this one are committed.
    void confirm(std::uint64_t ticket);
    void save() noexcept;

private:
    std::filesystem::path file_;
    std::deque<std::pair<std::uint64_t, std::int64_t>> expected_;
    std::int64_t committed_time_ = 0;
    sdk::broker::pace saved_;
    bool is_changed_ = false;
};

}  // namespace mqb::sqlx
