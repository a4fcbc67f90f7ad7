// The file of a disk buffer: one embedded queue, and the time of each write.
#pragma once

#include "buffer_config.hpp"
#include "queue.hpp"

namespace mqb::sqlite {

[[nodiscard]] queue_config queue_of_buffer(const buffer_config& settings);
[[nodiscard]] std::unique_ptr<queue_file> open_buffer(const buffer_config& settings, sdk::host_ref host);
[[nodiscard]] inline std::uint64_t buffer_time_ms(sdk::host_ref host) { return host.wall() / 1'000'000; }

// Says, for the host, whether the buffer may hold messages. It needs a transaction, and failures are ignored.
void mark_backlog(const queue_file& file, bool has_messages);
[[nodiscard]] inline bool has_backlog_mark(const queue_file& file) { return file_exists(file.paths().backlog_mark); }

enum class drop_cause : std::uint8_t { size, age };

// Invariants:
//   - Messages are removed only from the front, so their numbers have no gaps.
//   - A row of mqb_writes has the number of the last message of a write, and is removed with that message.
//   - mqb_reader has the number of the last message that the reader has taken. Up to there, a dropped message may still be delivered.
//     It is listed in mqb_doubtful, and is lost only if the reader lets go of it unsettled.
class buffer_rows {
public:
    explicit buffer_rows(queue_file& file) : file_(file) {}

    [[nodiscard]] std::uint64_t used_bytes() const;
    [[nodiscard]] std::uint64_t count_after(std::uint64_t number) const;
    // The last of the leading messages that are older, or 0.
    [[nodiscard]] std::uint64_t last_before(std::uint64_t time_ms) const;
    // The write that has stored a message.
    struct write_record {
        std::uint64_t last_number = 0;
        std::uint64_t time_ms = 0;
    };
    [[nodiscard]] std::optional<write_record> write_of(std::uint64_t number) const;

    // These need a transaction. The last two return the number of lost messages.
    void note_write(std::uint64_t time_ms) const;
    void note_taken(std::uint64_t number) const;
    void settle_through(std::uint64_t number) const;
    [[nodiscard]] std::int64_t drop_through(std::uint64_t number, drop_cause cause) const;
    [[nodiscard]] std::int64_t give_up_doubtful(drop_cause cause) const;

private:
    void remove_through(std::uint64_t number) const;

    queue_file& file_;
};

}  // namespace mqb::sqlite
