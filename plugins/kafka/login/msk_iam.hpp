// Tokens for Amazon MSK's IAM access control: a presigned URL for the action kafka-cluster:Connect, in base64url.
#pragma once

#include "token_provider.hpp"

namespace mqb::kafka {

// Both need `msk_iam` to be set, and throw bad_config.
void check_msk_iam(const config& settings);
std::unique_ptr<token_provider> make_msk_iam_provider(sdk::host_ref host, const config& settings);

}  // namespace mqb::kafka
