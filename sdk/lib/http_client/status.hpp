// The rule by which every HTTP client decides whether to repeat a request.
#pragma once

namespace mqb::http_client {

// True if the same request may succeed later. A protocol can add its own exceptions.
constexpr bool is_retryable_status(int status) noexcept { return status == 408 || status == 429 || status >= 500; }

}  // namespace mqb::http_client
