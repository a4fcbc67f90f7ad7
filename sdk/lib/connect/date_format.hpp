// The numeric patterns of Java's SimpleDateFormat in UTC. Like Java, it uses the Julian calendar before October 1582.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace mqb::connect {

class date_format {
public:
    // Throws setting_error for `key`.
    explicit date_format(std::string_view pattern, std::string_view key = "format");

    bool can_parse() const noexcept;
    // Both throw rejected. Like Java, `parse` ignores what follows the pattern, and carries a value beyond its range to the next unit.
    std::string format(std::int64_t ms) const;
    std::int64_t parse(std::string_view text) const;

private:
    struct token {
        char letter;
        std::size_t width;  // 0 for a literal
    };
    std::vector<token> tokens_;
};

constexpr std::int64_t ms_of_day(std::int64_t ms) noexcept {
    constexpr std::int64_t day = 86'400'000;
    return (ms % day + day) % day;
}

constexpr std::int64_t day_of(std::int64_t ms) noexcept {
    constexpr std::int64_t day = 86'400'000;
    return ms / day - (ms % day < 0 ? 1 : 0);
}

}  // namespace mqb::connect
