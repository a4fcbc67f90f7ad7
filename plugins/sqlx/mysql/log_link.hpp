// A connection on which the server sends its binary log. The client library only carries the packets.
#pragma once

#include "binlog/event.hpp"
#include "server.hpp"

#include <mqb/sdk/broker/doorbell.hpp>

#include <condition_variable>
#include <thread>

namespace mqb::sqlx::mysql {

// The server cannot send its log from the requested position.
struct history_lost : sdk::failure {
    explicit history_lost(const std::string& reason) : failure(sdk::status::bad_config, reason) {}
};

// The fingerprint of the event that begins there, if one does. The session is useless afterwards.
std::optional<std::uint64_t> fingerprint_at(connection& session, const log_coordinates& place);

// The library can only block, so a thread reads up to a megabyte ahead. Errors: as for connection.
class log_link {
public:
    // Asks for the transactions that are not in `known`. Throws history_lost.
    log_link(std::unique_ptr<connection> session, bool is_mariadb, const binlog::gtid_set& known, std::size_t memory_bytes);
    log_link(const log_link&) = delete;
    log_link& operator=(const log_link&) = delete;
    ~log_link();

    // The bytes of an event, which are valid until the next call. Nothing if none has arrived.
    std::optional<std::string_view> next();
    // Becomes readable when next() has more after it returned nothing.
    pollfd watched() const noexcept { return {bell_.descriptor(), POLLIN, 0}; }

private:
    void read_ahead() noexcept;
    bool enqueue(std::string_view packet);

    std::unique_ptr<connection> session_;
    sdk::unique_fd socket_;  // a duplicate, because the library closes its own after an error
    const std::size_t max_queued_bytes_;
    broker::pace idleness_;
    broker::doorbell bell_;
    std::string taken_;
    binlog::byte_reader unread_{{}};  // in `taken_`
    std::thread thread_;

    std::mutex mutex_;  // guards the following members
    std::condition_variable has_room_;
    std::string queued_;  // events, each after its length
    std::optional<std::string> error_;
    bool is_closing_ = false;
};

}  // namespace mqb::sqlx::mysql
