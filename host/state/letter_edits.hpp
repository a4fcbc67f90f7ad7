// Replaces the payload of a dead letter and keeps the original for as long as the dead letter is stored.
#pragma once

#include "host/state/database.hpp"
#include "host/state/letter.hpp"

namespace mqb::state {

inline constexpr std::string_view edited_during_replay =
    "edited during a replay, which processed the earlier payload; replay it to send the edit too, or purge it";

[[nodiscard]] core::failure no_such_letter(std::int64_t id);
[[nodiscard]] core::failure stale_edit(std::int64_t id);
// Creates the table `originals` if it is missing.
[[nodiscard]] bool create_originals(database& store);

// Durable when it returns. Adds `edited_at` to the record's source, and marks an unparsable record as a complete message.
// Setting the original payload again undoes all edits. An empty optional is a null payload.
// The check and the change are one transaction.
[[nodiscard]] core::result<void> edit_payload(database& store, std::int64_t id, const std::optional<std::string>& payload,
                                              const payload_check& is_expected = {});

// The payload as the source delivered it, whether or not it was edited.
[[nodiscard]] core::result<std::optional<std::string>> original_payload(database& store, std::int64_t id);

// An SQL expression for that payload in a query of the table `letters`.
[[nodiscard]] core::result<std::string> original_payload_sql(database& store);

}  // namespace mqb::state
