// Writes the journal on a thread of its own. Routes only append to a bounded queue; what does not fit or cannot be written becomes a gap.
#pragma once

#include "core/logger.hpp"
#include "host/state/journal_file.hpp"

#include <condition_variable>
#include <mutex>

namespace mqb::state {

class journal_source {
public:
    virtual ~journal_source() = default;
    // Pushes the entries that it holds. Called on the writer's thread.
    virtual void flush() = 0;
};

// Thread-safe. Its thread shares the ownership, so that a disk that hangs does not keep the process from exiting.
class journal_writer {
public:
    // `log` is used until close() returns.
    [[nodiscard]] static std::shared_ptr<journal_writer> start(const std::filesystem::path& directory, const journal_limits& limits,
                                                               core::logger& log);
    journal_writer(const std::filesystem::path& directory, const journal_limits& limits, core::logger& log);

    // The limits replace the present ones. A source must flush itself when it is destroyed.
    void attach(std::weak_ptr<journal_source> source, const journal_limits& limits);
    void push(journal_block block);
    // Waits a limited time for the last write.
    void close();

private:
    void run();
    void flush_sources();
    void write_round();
    [[nodiscard]] core::result<void> write_blocks(std::span<const journal_block> blocks, const journal_limits& limits);
    void warn(const std::string& reason);

    const std::filesystem::path directory_;

    std::mutex mutex_;  // guards this group, and is never held during I/O or a flush
    std::condition_variable changed_;
    std::vector<std::weak_ptr<journal_source>> sources_;
    std::vector<journal_block> queue_;
    std::size_t queued_bytes_ = 0;
    journal_gap overflow_;
    journal_limits limits_;
    bool has_new_source_ = false;
    bool is_closing_ = false;
    bool is_closed_ = false;

    std::mutex log_mutex_;
    core::logger* log_;

    // The rest belongs to the thread.
    journal_file file_;
    journal_marker marker_;
    std::vector<journal_gap> gaps_;                     // not stored yet; one for each reason
    std::vector<std::filesystem::path> stale_markers_;  // removed when their gaps are stored
    std::uint64_t complete_until_ms_ = journal_now_ms();
    std::uint64_t pruned_ms_ = 0;
    std::uint64_t warned_ms_ = 0;
};

}  // namespace mqb::state
