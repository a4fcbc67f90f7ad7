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

// Says, for the host, whether the buffer may hold messages. It needs a transaction, and failures are ignored.
void mark_backlog(const buffer_config& settings, bool has_messages);
[[nodiscard]] bool has_backlog_mark(const buffer_config& settings);

enum class drop_cause : std::uint8_t { size, age };

// Invariants:
//   - Messages are removed only from the front, so their numbers have no gaps.
//   - A row of mqb_writes has the number of the last message of a write, and is removed with that message.
//   - mqb_reader has the number of the last message that the reader has taken. Up to there, a dropped message may still be delivered.
//     It is listed in mqb_doubtful, and is lost only if the reader lets go of it unsettled.
class buffer_rows {
public:
    explicit buffer_rows(const connection& file) : file_(file) {}

    [[nodiscard]] std::uint64_t used_bytes() const;
    [[nodiscard]] std::uint64_t first() const;  // 0 if the buffer is empty
    [[nodiscard]] std::uint64_t count_after(std::uint64_t number) const;
    // The last of the leading messages that are older, or 0.
    [[nodiscard]] std::uint64_t last_before(std::uint64_t time_ms) const;

    // These need a transaction. The last two return the number of lost messages.
    void note_write(std::uint64_t time_ms) const;
    void note_taken(std::uint64_t number) const;
    void settle_through(std::uint64_t number) const;
    [[nodiscard]] std::int64_t drop_through(std::uint64_t number, drop_cause cause) const;
    [[nodiscard]] std::int64_t give_up_doubtful(drop_cause cause) const;

private:
    void remove_through(std::uint64_t number) const;

    const connection& file_;
};

}  // namespace mqb::sqlite
