// Named tables of ordered keys in the database of dead letters, with the transactions of a state server.
#pragma once

#include "host/state/database.hpp"
#include "host/state/state_server.hpp"

#include <span>

namespace mqb::state {

// Not thread-safe. It connects when it needs to, and again after a fault. Entries do not expire, and `renew`, `check`, `clear` and
// optional operations are not supported. A missing file has no entries, and the first write creates it.
class file_tables {
public:
    explicit file_tables(std::filesystem::path file) : file_(std::move(file)) {}

    // As state_server::transact. A write is on the disk when it returns.
    [[nodiscard]] core::result<server_reply> transact(const std::vector<server_operation>& operations);
    // Fails if so many more bytes would leave too little of the disk free for removing entries.
    [[nodiscard]] core::result<void> require_space(std::uint64_t bytes);

private:
    [[nodiscard]] core::result<void> connect();
    [[nodiscard]] bool run_transaction(const std::vector<server_operation>& operations, bool writes, server_reply& reply);

    std::filesystem::path file_;
    std::unique_ptr<database> store_;
    std::int64_t commits_ = 0;  // of the file, after the latest write of this object
};

// The file beside the database that records the number of writes, by which the loss of the last ones is noticed.
[[nodiscard]] std::filesystem::path table_writes_file(std::filesystem::path database_file);
// The number of writes that the database has. Empty after a fault.
[[nodiscard]] std::optional<std::int64_t> count_table_writes(database& store);
// Copies the readable entries of these tables from the database that is attached as `damaged`. False if `store` cannot be written.
[[nodiscard]] bool copy_readable_entries(database& store, std::span<const std::string_view> tables);

}  // namespace mqb::state
