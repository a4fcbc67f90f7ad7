// Verification of webhook signatures.
#pragma once

#include "config.hpp"

#include <mqb/sdk/metadata.hpp>

namespace mqb::http {

// Threads: any.
class signature_check {
public:
    // Throws bad_config.
    explicit signature_check(hmac_settings with);

    // Why the request is refused, or an empty string. The body is as it was sent, so it may be compressed.
    std::string_view verify(sdk::metadata_view headers, std::string_view body, std::chrono::system_clock::time_point now) const;

private:
    std::string sign(std::string_view prefix, std::string_view body) const;

    hmac_settings settings_;  // with the header, algorithm and encoding of the scheme, and the decoded secret
};

}  // namespace mqb::http
