// Decides what a transaction of the state server writes, given the rows that it has read.
#pragma once

#include <mqb/state_server.h>

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace mqb::sqlx::shared_state {

struct stored_row {
    std::uint64_t version = 0;  // 0: there is no row
    std::string content = {};
    std::uint64_t expiry_ns = 0;
    std::int32_t verb = MQB_GET;  // of the last change
};

// By table and key, which are borrowed from the operations.
using row_changes = std::map<std::pair<std::string_view, std::string_view>, stored_row>;

// Sets the results of the operations, and returns nothing if a required condition fails.
// `rows` has the row of each operation's key, with its content for ADD.
std::optional<row_changes> decide(std::span<mqb_state_operation> operations, std::span<const stored_row> rows, std::uint64_t new_version);

}  // namespace mqb::sqlx::shared_state
