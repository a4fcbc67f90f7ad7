// The options of an output that stores positions.
#pragma once

#include <mqb/base/time_scanner.hpp>
#include <mqb/sdk/option.hpp>
#include <mqb/sdk/status.hpp>

#include <optional>

namespace mqb::sdk {

enum class new_reader_policy : std::uint8_t { stop, skip };

template <class Config>
constexpr auto on_new_reader_option(new_reader_policy Config::*member) {
    return option("on_new_reader", member)
        .by_default("stop")
        .value("stop", new_reader_policy::stop)
        .value("skip", new_reader_policy::skip)
        .publisher_only()
        .doc("With `exactly_once`: whether the route stops if the input has another group than before, or skips what is written.");
}

template <class Config>
constexpr auto accept_loss_until_option(std::optional<std::string> Config::*member) {
    return option("accept_loss_until", member)
        .not_empty()
        .publisher_only()
        .doc("An RFC 3339 time. If a restored target lacks commits made up to then, the route continues without their messages.");
}

template <class Config>
constexpr auto read_again_until_option(std::optional<std::string> Config::*member) {
    return option("read_again_until", member)
        .not_empty()
        .publisher_only()
        .doc("An RFC 3339 time. If the target has data but no stored positions, the commits made up to then are repeated.");
}

namespace detail {

inline std::uint64_t time_option_ms(std::string_view name, std::string_view text) {
    if (text.empty()) return 0;
    const base::scanned_time time = base::scan_time(text);
    const std::int64_t milliseconds = time && time.offset ? time.utc_ticks(3).value_or(-1) : -1;
    if (milliseconds < 0) throw bad_config(name, ": must be a time such as 2026-01-31T10:00:00Z", base::time_fault_note(text));
    return static_cast<std::uint64_t>(milliseconds);
}

}  // namespace detail

// The values of these options in milliseconds since 1970, or 0 for an empty one. Both throw bad_config.
inline std::uint64_t accepted_loss_ms(std::string_view text) { return detail::time_option_ms("accept_loss_until", text); }
inline std::uint64_t read_again_ms(std::string_view text) { return detail::time_option_ms("read_again_until", text); }

}  // namespace mqb::sdk
