// Removes forwarded digest headers that no longer describe the body.
#pragma once

#include <mqb/sdk/broker/headers.hpp>

namespace mqb::http {

// `headers` has names in lower case, and `body` is as it will be sent. A digest in an unknown form or algorithm stays.
void drop_stale_digests(sdk::metadata_block& headers, std::string_view body, sdk::broker::omissions& left_out);

}  // namespace mqb::http
