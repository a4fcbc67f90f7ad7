// The date directories of a key, and the event time that selects them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::object_store {

// Seconds since 1970, from an RFC 3339 time, a date, or milliseconds since 1970. A time without an offset is in UTC.
// No value for a number before 1973 or after 9999, because it is more likely to be in another unit.
std::optional<std::int64_t> parse_event_time(std::string_view text);

class date_partition {
public:
    // The values of date_partition_style and date_partition_unit.
    date_partition(std::string_view style, std::string_view unit);

    // In UTC, with a final slash. Valid until the next call.
    const std::string& directory_of(std::int64_t seconds);

private:
    std::string pattern_, directory_;
    std::optional<std::int64_t> hour_;  // of directory_
};

}  // namespace mqb::object_store
