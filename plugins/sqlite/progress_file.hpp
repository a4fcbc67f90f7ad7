// Records beside a database which messages each of its queues should hold, and serializes its writers.
//
// SQLite takes a damaged log for a shorter one, and an empty file for a new one. Only a record outside those files shows the loss.
// It is written after each commit and without a sync, so it can be behind the database, but never ahead of an intact one.
#pragma once

#include "queue_paths.hpp"

#include <vector>

namespace mqb::sqlite {

struct queue_progress {
    std::uint64_t queue = 0;    // key_of_tree
    std::uint64_t settled = 0;  // no message up to this number is needed any more
    std::uint64_t written = 0;  // the number of the last message
    std::uint64_t rebuilds = 0;
    std::uint64_t written_before_rebuild = 0;  // numbers up to here can be missing since the last one
    std::uint64_t gaps = 0;                    // that no reader has reported yet
    std::uint64_t missed = 0;                  // their messages, where the number is known

    [[nodiscard]] bool has_messages() const { return written > settled; }
};

[[nodiscard]] std::uint64_t key_of_tree(std::string_view tree);

// A record that is damaged or finds no space is absent, which costs no message.
class progress_file {
public:
    progress_file(const queue_paths& paths, std::string path);

    // BasicLockable, between processes too. Throws retry_later after a few seconds.
    void lock();
    void unlock();

    [[nodiscard]] std::vector<queue_progress> read_all() const;
    [[nodiscard]] std::optional<queue_progress> read(std::uint64_t queue);
    // Needs the lock.
    bool write(const queue_progress& progress);
    bool sync() const;
    [[nodiscard]] bool was_removed() const;

private:
    [[nodiscard]] std::uint64_t slot_count() const;
    [[nodiscard]] std::optional<queue_progress> read_slot(std::uint64_t slot) const;

    std::string path_;
    sdk::unique_fd directory_;
    sdk::unique_fd file_;
    std::uint64_t slot_ = 0;  // of the last record that was read or written
};

}  // namespace mqb::sqlite
