// store_file: one file for all stores of this process that name it: its format, its clock, its transactions.
//
// Keys expire by a clock of the file's own. It follows the steady clock while the file is open, so that setting the time changes nothing,
// and the wall clock, forward only, while it is closed.
#pragma once

#include "config.hpp"
#include "entries.hpp"

#include <atomic>

namespace mqb::sqlite {

// Threads: [any]. Errors: as of connection.
class store_file {
public:
    // is_alone: no other process may have it meanwhile.
    static std::shared_ptr<store_file> open(const std::filesystem::path& file, const config& with, bool is_alone, sdk::host_ref host);
    store_file(const std::filesystem::path& file, const config& with, bool is_alone, sdk::host_ref host);

    std::string prefix_of(const std::string& table, sdk::host_ref host);
    // All of it or nothing.
    void apply(const std::string& prefix, const sdk::apply_call& call, sdk::host_ref host);
    void tidy(sdk::host_ref host);
    // Once for each call of open. The last one merges the log. If that fails, the next start does so.
    void leave(sdk::host_ref host);

private:
    connection& prepared();
    std::uint64_t now(sdk::host_ref host) const { return host.now() / 1'000'000 + offset_; }
    // bytes: of the keys and values that it may write, if they are known.
    void transact(sdk::host_ref host, bool writes, const auto& work, std::uint64_t bytes = 0);

    const config config_;
    const bool is_alone_;
    std::mutex mutex_;
    std::atomic<std::size_t> users_{0};
    connection file_;
    write_log log_{prepared(), config_, is_alone_};
    entries entries_{file_, log_, is_alone_};
    const statement begin_reading_{file_, "BEGIN"}, begin_writing_{file_, "BEGIN IMMEDIATE"}, commit_{file_, "COMMIT"};
    const statement read_head_{file_, "SELECT version, time_ms, wall_ms FROM mqb_store"};
    const statement write_head_{file_, "UPDATE mqb_store SET version = ?1, time_ms = ?2, wall_ms = ?3"};
    std::uint64_t last_write_ = 0;  // by its own clock
    std::uint64_t offset_ = 0;      // from the steady clock to its own, modulo 2^64
};

}  // namespace mqb::sqlite
