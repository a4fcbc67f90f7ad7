// What a filter does with captured changes, so that the copy behind it has exactly the rows that meet its condition.
//
// A delete passes, and an update that does not match becomes a delete. Neither happens if the key and the metadata alone show that the
// condition is false: such a row is not this route's, and may belong to another route that writes to the same table.
#pragma once

#include "core/expressions/program.hpp"
#include "core/middlewares/stage/message_stage.hpp"

#include <optional>

namespace mqb::core {

// The planner adds this member to the configuration of a filter whose output applies deletes. It is a map with:
// - `format`: `row` or `debezium`;
// - `follows_capture`, if changes are certain to arrive;
// - `shares_table`, if another route or branch may keep a row that the filter would delete.
inline constexpr std::string_view change_format_key = "x-mqb-changes";

inline constexpr std::string_view shared_table_remedy =
    "Join the conditions in one filter, or divide the rows by the output's key or by metadata (see "
    "docs/details/mirrors-in-detail.md#deletions)";

// Threads: one.
class change_rules {
public:
    virtual ~change_rules() = default;
    // The fate of a message that has no row to test, such as a delete. Nothing for any other message.
    [[nodiscard]] virtual std::optional<staged> decide_without_row(message& subject, std::vector<counted_block>& blocks) = 0;
    [[nodiscard]] virtual staged after_match(message& subject, std::vector<counted_block>& blocks) = 0;
    [[nodiscard]] virtual staged after_mismatch(message& subject, std::vector<counted_block>& blocks) = 0;
    virtual void trim() noexcept = 0;
};

// For rows with their operation in the metadata.
[[nodiscard]] std::unique_ptr<change_rules> row_rules(const expressions::program& condition);
[[nodiscard]] std::unique_ptr<change_rules> debezium_rules(const expressions::program& condition);

}  // namespace mqb::core
