// The file of a disk buffer: one embedded queue, and the time of each write.
#pragma once

#include "buffer_config.hpp"
#include "queue.hpp"

namespace mqb::sqlite {

[[nodiscard]] queue_config queue_of_buffer(const buffer_config& settings);
[[nodiscard]] std::unique_ptr<connection> open_buffer(const buffer_config& settings);

// A write transaction, which is rolled back unless it is committed. The writer and the reader of a buffer take turns.
class buffer_transaction {
public:
    buffer_transaction(const connection& file, const buffer_config& settings);
    buffer_transaction(const buffer_transaction&) = delete;
    buffer_transaction& operator=(const buffer_transaction&) = delete;
    ~buffer_transaction();

    void commit() const { file_.run("COMMIT"); }

private:
    const connection& file_;
};

// Invariants:
//   - Messages are removed only from the front, so their numbers have no gaps.
//   - A row of mqb_writes has the number of the last message of a write, and is removed with that message.
class buffer_rows {
public:
    explicit buffer_rows(const connection& file) : file_(file) {}

    [[nodiscard]] std::uint64_t used_bytes() const;
    [[nodiscard]] std::uint64_t first() const;  // 0 if the buffer is empty
    [[nodiscard]] std::uint64_t count_after(std::uint64_t number) const;
    // The last of the leading messages that are older, or 0.
    [[nodiscard]] std::uint64_t last_before(std::uint64_t time_ms) const;

    // These need a transaction. The second returns the number of removed messages.
    void note_write(std::uint64_t time_ms) const;
    [[nodiscard]] std::int64_t remove_through(std::uint64_t number) const;

private:
    const connection& file_;
};

}  // namespace mqb::sqlite
