// The query protocol of SNS.
#pragma once

#include "aws/service.hpp"
#include "entry.hpp"

namespace mqb::aws {

// Throws bad_config if the topic does not exist. A caller that may only publish passes.
void require_topic(service& sns, const std::string& topic_arn);

// The id of each entry is its index.
request publish_batch(const std::string& topic_arn, std::span<const entry> entries);
std::vector<entry_result> sns_results(const http_client::response& response);

}  // namespace mqb::aws
