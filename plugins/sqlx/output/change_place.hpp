// Where a mirrored change lies in the log of its source, whichever table it belongs to and whichever server has sent it.
#pragma once

#include "outgoing.hpp"

#include <mqb/sdk/stamp.hpp>

namespace mqb::sqlx {

inline constexpr std::string_view snapshot_log = "snapshot-rows";
inline constexpr std::string_view binlog_prefix = "mysql_cdc/";

struct change_place {
    // False: the message names no place. It reuses the memory of the previous one.
    bool read(const outgoing& item);
    // Likewise, from the metadata `mqb.src.mysql_change` and `cdc.position`. `id` is the message's folded_id.
    bool read_binlog(std::string_view description, std::string_view position, std::uint64_t id);
    [[nodiscard]] bool has_gtid() const noexcept { return log.starts_with(binlog_prefix); }

    // The input has passed all changes that end in (begin, end).
    struct extent {
        // It borrows `parts`.
        [[nodiscard]] sdk::stamp as_stamp() const noexcept;

        sdk::log_position begin;
        sdk::log_position end;  // with a `low` of 0, the mirror numbers the messages of that `high` itself
        std::string parts;      // empty unless a step may have made several messages of the change
        std::uint64_t seconds = 0;
    };

    std::string log;
    std::string incarnation;
    extent span;
};

}  // namespace mqb::sqlx
