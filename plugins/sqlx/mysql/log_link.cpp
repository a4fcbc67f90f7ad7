#include "log_link.hpp"

#include "dialects/mariadb_errors.hpp"

#include <mqb/sdk/thread.hpp>

#include <mysql.h>
#include <mysqld_error.h>
#include <random>

namespace mqb::sqlx::mysql {

namespace {

constexpr std::size_t read_ahead_bytes = 1 << 20;
constexpr std::uint64_t first_event_offset = 4;
constexpr auto dump_by_gtid = static_cast<enum_server_command>(30);  // MySQL's COM_BINLOG_DUMP_GTID

[[noreturn]] void throw_dump_error(MYSQL* handle) {
    const unsigned code = mysql_errno(handle);
    if (code == ER_MASTER_FATAL_ERROR_READING_BINLOG) throw history_lost(mysql_error(handle));
    if (code == ER_ACCESS_DENIED_ERROR || code == ER_SPECIFIC_ACCESS_DENIED_ERROR)
        throw sdk::bad_config("the user may not read the binary log; grant REPLICATION SLAVE ON *.*");
    throw mariadb_error(code, mysql_sqlstate(handle), mysql_error(handle), false);
}

// The server disconnects an earlier reader with the same id.
std::uint64_t random_replica_id() { return std::random_device()() | 0x80000000U; }

std::string request_by_place(const log_coordinates& place, bool stops_at_end) {
    std::string request;
    binlog::append_little(request, place.offset, 4);
    binlog::append_little(request, stops_at_end ? 1 : 0, 2);
    binlog::append_little(request, random_replica_id(), 4);
    return request + place.file;
}

std::string request_by_gtids(const binlog::gtid_set& known) {
    const std::string gtids = known.encoded();
    std::string request;
    binlog::append_little(request, 0, 2);  // flags
    binlog::append_little(request, random_replica_id(), 4);
    binlog::append_little(request, 0, 4);  // the length of a file name
    binlog::append_little(request, first_event_offset, 8);
    binlog::append_little(request, gtids.size(), 4);
    return request + gtids;
}

// Any checksum setting declares that the reader understands checksums; it applies only until the first format description.
// The heartbeat, in nanoseconds, is below the shortest read timeout. The write timeout lets a blocked route keep its connection.
void start_dump(connection& session, enum_server_command command, const std::string& request) {
    session.execute(
        "SET @master_binlog_checksum = 'NONE', @source_binlog_checksum = 'NONE', @mariadb_slave_capability = 4, "
        "@master_heartbeat_period = 500000000, @source_heartbeat_period = 500000000, net_write_timeout = 86400");
    MYSQL* const handle = session.mariadb_handle();
    if (handle->methods->db_command(handle, command, request.data(), request.size(), 1, nullptr) != 0) throw_dump_error(handle);
}

// Empty at the end of the log.
std::string_view read_dump_packet(connection& session) {
    MYSQL* const handle = session.mariadb_handle();
    const unsigned long size = mysql_net_read_packet(handle);
    if (size == 0 || size >= packet_error) throw_dump_error(handle);
    const std::string_view packet(reinterpret_cast<const char*>(handle->net.read_pos), size);
    return packet[0] == 0 ? packet.substr(1) : std::string_view();
}

}  // namespace

std::optional<std::uint64_t> fingerprint_at(connection& session, const log_coordinates& place) {
    start_dump(session, COM_BINLOG_DUMP, request_by_place(place, true));
    binlog::event_parser parser;
    try {
        for (;;) {
            const std::string_view packet = read_dump_packet(session);
            if (packet.empty()) throw sdk::disconnected("the server has stopped sending its binary log");
            const binlog::event found = parser.parse(packet);
            using enum binlog::event_type;
            if (found.type != rotate && found.type != format_description && found.type != start_encryption) return fingerprint(found);
        }
    } catch (const history_lost&) { return {}; } catch (const binlog::unreadable&) {
        return {};
    }
}

log_link::log_link(std::unique_ptr<connection> session, bool is_mariadb, const binlog::gtid_set& known, std::size_t memory_bytes)
    : session_(std::move(session)), socket_(::fcntl(static_cast<int>(mysql_get_socket(session_->mariadb_handle())), F_DUPFD_CLOEXEC, 0)),
      max_queued_bytes_(std::min(read_ahead_bytes, memory_bytes / 2)) {
    if (is_mariadb) {
        session_->execute(sdk::join("SET @slave_connect_state = '", known.text(), '\''));
        start_dump(*session_, COM_BINLOG_DUMP, request_by_place({{}, first_event_offset}, false));
    } else {
        start_dump(*session_, dump_by_gtid, request_by_gtids(known));
    }
    enqueue(read_dump_packet(*session_));
    thread_ = sdk::start_thread([this] { read_ahead(); });
}

log_link::~log_link() {
    {
        const std::lock_guard lock(mutex_);
        is_closing_ = true;
    }
    has_room_.notify_one();
    ::shutdown(socket_.get(), SHUT_RDWR);
    thread_.join();
}

void log_link::read_ahead() noexcept {
    try {
        while (enqueue(read_dump_packet(*session_))) {}
    } catch (const std::exception& error) {
        const std::lock_guard lock(mutex_);
        error_ = error.what();
        bell_.ring();
    }
}

bool log_link::enqueue(std::string_view packet) {
    if (packet.empty()) throw sdk::disconnected("the server has stopped sending its binary log");
    std::unique_lock lock(mutex_);
    has_room_.wait(lock, [this] { return is_closing_ || queued_.size() < max_queued_bytes_; });
    if (queued_.empty()) bell_.ring();
    binlog::append_little(queued_, packet.size(), 4);
    queued_ += packet;
    return !is_closing_;
}

// After an error, the next connection finds out whether the history is lost.
std::optional<std::string_view> log_link::next() {
    if (unread_.empty()) {
        taken_.clear();
        if (taken_.capacity() > 4 * max_queued_bytes_) taken_.shrink_to_fit();
        const std::lock_guard lock(mutex_);
        if (queued_.empty() && error_) throw sdk::disconnected("cannot read the binary log: ", *error_);
        if (queued_.empty() && idleness_.is_due(std::chrono::seconds(1))) {
            taken_.shrink_to_fit();
            queued_.shrink_to_fit();
        }
        if (queued_.empty()) return {};
        bell_.reset();
        taken_.swap(queued_);
        unread_ = binlog::byte_reader(taken_);
        has_room_.notify_one();
    }
    return unread_.bytes(unread_.little(4));
}

}  // namespace mqb::sqlx::mysql
