// RFC 3339 gives a local timestamp the zone `Z`, which only an output that gets the types removes.
#pragma once

#include "logical_types.hpp"
#include "sql/dialect.hpp"

#include <mqb/sdk.hpp>
#include <mqb/sdk/broker/destination.hpp>

namespace mqb::sqlx {

// It follows the name of a column.
inline constexpr std::string_view added_zone_warning =
    " has no time zone, but `timestamps: rfc3339` marks its values as UTC with `Z`, which only a typed output removes; "
    "to keep them as they are, set `timestamps: text`";

inline bool gains_zone(const types::value_type& payload_type) noexcept {
    return payload_type.kind == types::type_kind::local_timestamp && payload_type.form == types::encoding::utc;
}

inline void warn_of_added_zones(sdk::host_ref host, const dialect& language, columns names) {
    if (!language.traits.enforces_types) return;
    for (const column& source : names)
        if (gains_zone(payload_type_of(language, source.declared_type, true)))
            host.warning("the column ", sdk::broker::quoted(source.name), added_zone_warning);
}

}  // namespace mqb::sqlx
