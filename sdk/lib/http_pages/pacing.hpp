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

}  // namespace mqb::http_pages
