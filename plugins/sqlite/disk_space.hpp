// Lets a queue be emptied on a full disk.
//
// A deletion needs room in the write-ahead log. The log reuses its space after a checkpoint, and a checkpoint needs room in the
// database. Therefore:
//   - A writer allocates the database's pages before it commits them, so a checkpoint always succeeds.
//   - A write that finds the disk full makes a checkpoint, and continues in smaller transactions.
//   - A small reserve makes room for a new log if other programs have filled the disk.
#pragma once

#include "queue_file.hpp"

#include <chrono>

namespace mqb::sqlite {

// In a transaction that has added messages. Throws store_full.
void allocate_pages(queue_file& file);
void release_reserve(const queue_paths& paths);
// Returns the space of an empty database to a disk that is short of it.
void shrink_if_empty(queue_file& file);
// Deletes the database if it has only the queue's messages up to `settled`. This needs no space at all.
[[nodiscard]] bool remove_if_settled(queue_file& file, std::uint64_t settled);

// Divides a write into transactions that fit on the disk.
class transaction_sizer {
public:
    // Each calls `write` with a count between 1 and `wanted`, until one call succeeds. Throws store_full if not even one message fits.
    void add(queue_file& file, std::uint64_t wanted, const std::function<void(std::uint64_t)>& write);
    void remove(queue_file& file, std::uint64_t wanted, const std::function<void(std::uint64_t)>& write);

private:
    void run(std::uint64_t wanted, const std::function<void(std::uint64_t)>& write, const std::function<void()>& make_room);

    std::uint64_t max_count_ = UINT32_MAX;
    std::chrono::steady_clock::time_point next_removal_;
};

}  // namespace mqb::sqlite
