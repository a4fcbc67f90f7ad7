// What a window step computes and when: its options in parsed form. Durations are in milliseconds.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace mqb::windowing {

inline constexpr std::int64_t no_time = INT64_MIN / 2;  // before every event, with room for arithmetic

// The values are part of the stored signature.
enum class function { count, sum, avg, min, max, first, last, collect };

struct field {
    std::string name;
    function kind = function::count;
    std::string path;  // empty: the whole payload

    bool adds() const noexcept { return kind == function::sum || kind == function::avg; }
    bool is_numeric() const noexcept { return adds() || kind == function::min || kind == function::max; }
};

struct layout {
    std::int64_t size = 1;
    std::int64_t lateness = 0;
    std::int64_t max_future = 0;
    std::int64_t idle_timeout = 0;
    std::int64_t partition_timeout = 0;
    std::vector<field> groups;
    std::vector<field> fields;              // sorted, so that the stored state does not depend on their order in the route file
    std::vector<std::size_t> result_order;  // indexes of `fields`
    std::string start_field;
    std::string end_field;
    std::string signature;  // stored windows can be continued only under the same one

    std::int64_t start_of(std::int64_t time) const noexcept { return time - (time % size + size) % size; }
};

}  // namespace mqb::windowing
