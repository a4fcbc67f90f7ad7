#include "server.hpp"

#include "commands.hpp"
#include "sessions.hpp"

#include <mqb/sdk/service.hpp>

#include <atomic>
#include <random>

namespace mqb::sqlx::shared_state {

namespace {

std::uint64_t cell_number(value cell) { return broker::number_in<std::uint64_t>(cell.data).value_or(0); }

mqb_state_entry entry_in(mqb_text table, values row) {
    const std::uint64_t remaining_us = std::min<std::uint64_t>(cell_number(row[4]), UINT64_MAX / 1000);
    return {table, sdk::text_of(row[1].data), sdk::text_of(row[2].data), cell_number(row[3]), remaining_us * 1000};
}

// Positive as a bigint. Unlike a sequence, it does not repeat after the database has been restored.
std::uint64_t random_version() {
    thread_local std::random_device source;  // costly to construct
    return std::uniform_int_distribution<std::uint64_t>(1, INT64_MAX)(source);
}

// A transaction locks, reads and puts in one message, and does the rest in a second. The server starts a message only when it has all
// of it, so a slow upload of values holds no lock and is not idle time. The separate commit keeps an abandoned write from taking
// effect later. Threads: any.
class table_server {
public:
    explicit table_server(const server_config& with) : sessions_(with), commands_(with.deployment) {}

    bool transact(std::span<mqb_state_operation> operations, mqb_state_entry_sink found) {
        const std::string locks = commands_.locks(operations);
        const std::uint64_t new_version = random_version();
        const std::string opening = locks + commands_.reads(operations) + commands_.puts(operations, new_version);
        std::vector<stored_row> rows(operations.size());
        const auto take_row = [&](columns, values row) {
            if (row.size() == 1) return;  // of a lock
            const std::size_t index = cell_number(row[0]);
            stored_row& stored = rows.at(index);
            const mqb_state_operation& operation = operations[index];
            mqb_state_entry entry = entry_in(operation.table, row);
            if (operation.verb != MQB_SCAN) {
                entry.key = operation.key;
                stored.version = entry.version;
            }
            if (operation.verb == MQB_GET || operation.verb == MQB_SCAN)
                found.put(found.self, index, &entry);
            else
                stored.content = row[2].data;
        };
        bool is_committed = false;
        sessions_.use([&](postgres& database) {
            if (!locks.empty()) sweep_if_due(database);
            upload(database, opening, take_row);
            const std::optional<row_changes> changed = decide(operations, rows, new_version);
            if (!locks.empty()) upload(database, changed ? commands_.other_writes(operations, *changed, new_version) : "ROLLBACK", {});
            is_committed = changed.has_value();
        });
        return is_committed;
    }

    void list_tables(std::string_view prefix, mqb_state_table_sink found) {
        const auto take_row = [&](columns, values row) {
            found.put(found.self, sdk::text_of(row[0].data), cell_number(row[1]), cell_number(row[2]));
        };
        sessions_.use([&](postgres& database) { database.simple_query(commands_.tables(prefix), take_row); });
    }

    // It has its own session, because the receiver may need one from the pool.
    void read_snapshot(std::string_view prefix, mqb_state_entry_sink found) const {
        const server_session session(sessions_.settings());
        bool wants_more = true;
        session.database->simple_query(commands_.snapshot(prefix), [&](columns, values row) {
            const mqb_state_entry entry = entry_in(sdk::text_of(row[0].data), row);
            if (wants_more) wants_more = found.put(found.self, 0, &entry) != 0;
        });
    }

private:
    // The server is silent while the network's buffers drain. A large message gets time for that, and twice as much after a timeout.
    void upload(postgres& database, const std::string& text, const row_visitor& each) {
        constexpr std::size_t block_bytes = std::size_t{64} << 10U;
        constexpr std::size_t max_buffered_blocks = 128;
        constexpr std::int64_t max_block_ms = 16'000;
        const auto blocks = static_cast<std::int64_t>(std::min(text.size() / block_bytes, max_buffered_blocks));
        const std::int64_t block_ms = block_ms_.load();
        const std::int64_t usual_ms = sessions_.settings().query_timeout_ms;
        database.set_timeout(std::chrono::milliseconds(std::min<std::int64_t>(usual_ms + blocks * block_ms, INT32_MAX)));
        try {
            database.simple_query(text, each);
        } catch (const sql_error& error) {
            if (error.is_excessive && blocks != 0) block_ms_ = std::min(2 * block_ms, max_block_ms);
            throw;
        }
        database.set_timeout(std::chrono::milliseconds(usual_ms));
    }

    // Once a second, and before every write while there is a backlog.
    void sweep_if_due(postgres& database) {
        const auto now = std::chrono::steady_clock::now();
        if (now < next_sweep_.load()) return;
        next_sweep_ = now + std::chrono::seconds(1);
        int removed = 0;
        database.simple_query(commands_.sweep(), [&](columns, values) { ++removed; });
        if (removed == max_swept_rows) next_sweep_ = now;
    }

    sessions sessions_;
    const commands commands_;
    std::atomic<std::chrono::steady_clock::time_point> next_sweep_;
    std::atomic<std::int64_t> block_ms_{250};
};

using server_edge = sdk::detail::service_edge<server_config, table_server>;

mqb_status on_transact(void* made, mqb_state_operation* operations, std::size_t count, mqb_state_entry_sink found,
                       std::int32_t* is_committed, mqb_text_sink explain) noexcept {
    return sdk::detail::explaining(explain, [&] {
        *is_committed = static_cast<table_server*>(made)->transact({operations, count}, found) ? 1 : 0;
    });
}

mqb_status on_tables(void* made, mqb_text prefix, mqb_state_table_sink found, mqb_text_sink explain) noexcept {
    return sdk::detail::explaining(explain, [&] { static_cast<table_server*>(made)->list_tables(sdk::view(prefix), found); });
}

mqb_status on_snapshot(void* made, mqb_text prefix, mqb_state_entry_sink found, mqb_text_sink explain) noexcept {
    return sdk::detail::explaining(explain, [&] { static_cast<table_server*>(made)->read_snapshot(sdk::view(prefix), found); });
}

}  // namespace

const mqb_state_server server_table{sizeof(mqb_state_server), 0,           server_edge::schema, server_edge::create,
                                    server_edge::free,        on_transact, on_tables,           on_snapshot};

}  // namespace mqb::sqlx::shared_state
