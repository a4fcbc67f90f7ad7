// RFC 3339 gives a local timestamp the zone `Z`, which only an output that gets the types removes.
#pragma once

#include "logical_types.hpp"

namespace mqb::sqlx {

// It follows the name of a column.
inline constexpr std::string_view added_zone_warning =
    " has no time zone, but `timestamps: rfc3339` marks its values as UTC with `Z`; to keep them as they are, set `timestamps: text`";

inline bool gains_zone(const types::value_type& payload_type) noexcept {
    return payload_type.kind == types::type_kind::local_timestamp && payload_type.form == types::encoding::utc;
}

}  // namespace mqb::sqlx
