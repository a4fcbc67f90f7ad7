// The SQL of the state server. Values are literals, so that several commands fit into one round trip, also behind a pooler.
#pragma once

#include "decision.hpp"

namespace mqb::sqlx::shared_state {

inline constexpr int max_swept_rows = 5000;

// For one deployment. Entries are selected as: operation index or table name, key, value, version, remaining microseconds.
class commands {
public:
    using operation_list = std::span<const mqb_state_operation>;

    explicit commands(std::string_view deployment);

    // Selects one row if the table exists.
    static std::string probe();
    static std::string creation();
    // Begins a transaction, and locks each table that it writes. Empty if the operations only read.
    std::string locks(operation_list operations) const;
    std::string reads(operation_list operations) const;
    // Must follow the reads in their message.
    std::string puts(operation_list operations, std::uint64_t new_version) const;
    // Ends with the commit.
    std::string other_writes(operation_list operations, const row_changes& changed, std::uint64_t new_version) const;
    // Returns one row for each expired entry that it removes.
    std::string sweep() const;
    // Selects the name, the entries and the bytes.
    std::string tables(std::string_view prefix) const;
    std::string snapshot(std::string_view prefix) const;

private:
    std::string cells_of(std::string_view table, std::string_view key, std::string_view content, std::uint64_t version,
                         std::uint64_t expiry_ns) const;
    std::string rows_of(std::string_view table) const;
    std::string live_rows_of_tables(std::string_view prefix) const;
    std::string lookup(const std::string& wanted, std::string_view locking) const;

    std::string deployment_;  // as a literal
};

}  // namespace mqb::sqlx::shared_state
