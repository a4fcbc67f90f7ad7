// The text by which the messages of a slot sort in the order of their delivery.
#pragma once

#include "drivers/postgres.hpp"
#include "pgoutput.hpp"

#include <map>

namespace mqb::sqlx {

// It begins with the timeline on which a commit was written. A promoted standby therefore gives the same text to the changes that it
// redelivers, and a greater one to its own, even where it reuses the LSNs of transactions that it never received. Threads: one.
class stream_order {
public:
    // `timeline` is the server's present one. Errors: as for connection.
    stream_order(postgres& replication, std::uint32_t timeline);

    std::uint32_t timeline_at(lsn position) const;
    // A place before the transaction that commits at `position`.
    std::string before(lsn position) const;
    void begin_transaction(lsn commit);
    // Valid until the next call.
    std::string_view next_change(lsn position);

private:
    std::map<lsn, std::uint32_t> earlier_timelines_;  // by their ends
    std::string text_;
    std::size_t transaction_size_ = 0;  // of the part of `text_` that a transaction's changes share
    lsn last_change_ = 0;
    std::uint32_t ordinal_ = 0;  // among the changes of one WAL record
    std::uint32_t timeline_;
};

}  // namespace mqb::sqlx
