#include "http_pages/pacing.hpp"

#include "net/headers.hpp"

#include <mqb/sdk/text.hpp>

#include <algorithm>
#include <charconv>
#include <ctime>

namespace mqb::http_pages {

namespace {

// This clock also runs during a suspend.
std::int64_t boot_time_ms() noexcept {
    timespec time{};
    ::clock_gettime(CLOCK_BOOTTIME, &time);
    return time.tv_sec * 1000 + time.tv_nsec / 1'000'000;
}

// APIs give a reset as a number of seconds, or as a Unix time in seconds or milliseconds on their own clock.
std::int64_t seconds_until_reset(std::string_view text, sdk::metadata_view headers) {
    constexpr std::int64_t min_unix_time = 1'000'000'000;
    std::int64_t reset = 0;
    const char* const end = text.data() + text.size();
    const char* const rest = std::from_chars(text.data(), end, reset).ptr;
    if (rest != end && *rest != '.') return 0;
    if (rest != end && reset < min_unix_time * 1000) ++reset;  // rounds a fraction up
    if (reset < min_unix_time) return reset;
    if (reset >= min_unix_time * 1000) reset = (reset - 1) / 1000 + 1;
    const std::time_t server_time = curl_getdate(std::string(net::value_of(headers, "date")).c_str(), nullptr);
    return reset - (server_time > 0 ? server_time : std::time(nullptr));
}

}  // namespace

std::chrono::seconds requested_delay(const http_client::response& response) {
    const sdk::metadata_view headers = response.headers.view();
    const std::string_view retry_after = net::value_of(headers, "retry-after");
    if (retry_after.find('.') != std::string_view::npos)
        return std::chrono::seconds(std::clamp<std::int64_t>(seconds_until_reset(retry_after, headers), 1, 3600));
    if (response.retry_after.count() > 0) return response.retry_after;
    for (const std::string_view prefix : {"x-ratelimit-", "x-rate-limit-", "ratelimit-"}) {
        if (net::value_of(headers, sdk::join(prefix, "remaining")) != "0") continue;
        const std::int64_t seconds = seconds_until_reset(net::value_of(headers, sdk::join(prefix, "reset")), headers);
        return std::chrono::seconds(std::clamp<std::int64_t>(seconds, 1, 3600));
    }
    return {};
}

// A route is fenced at least 200 ms before its lease expires.
void request_permit::renew() noexcept { expiry_ms_ = boot_time_ms() + 200; }

bool request_permit::is_valid() const noexcept { return boot_time_ms() < expiry_ms_; }

}  // namespace mqb::http_pages
