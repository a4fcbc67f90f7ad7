// When an input may send its next request.
#pragma once

#include "http_client/transfer.hpp"

#include <atomic>

namespace mqb::http_pages {

// The wait that Retry-After or an exhausted quota asks for: at most an hour, and zero if there is none.
std::chrono::seconds requested_delay(const http_client::response& response);

// An exclusive route checks its lease before each receive, so only a recent receive permits a request. When a request is due and
// the waiting receive is older, the input completes it without messages and waits for the next. Threads: any.
class request_permit {
public:
    void renew() noexcept;
    bool is_valid() const noexcept;

private:
    std::atomic<std::int64_t> expiry_ms_{0};
};

// The queued bytes at which a stream pauses. A budget of 0 is unknown.
constexpr std::size_t stream_read_ahead(std::uint64_t byte_budget) noexcept {
    constexpr std::size_t max_bytes = 4 << 20;
    return byte_budget == 0 || byte_budget / 2 > max_bytes ? max_bytes : byte_budget / 2;
}

}  // namespace mqb::http_pages
