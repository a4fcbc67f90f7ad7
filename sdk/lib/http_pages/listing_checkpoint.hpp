// The checkpoint of a listing.
#pragma once

#include "http_pages/listing.hpp"
#include "support/checkpoint.hpp"

namespace mqb::http_pages {

// Nothing if the position is not saved. The result borrows the listing. Throws bad_config.
std::optional<support::checkpoint> make_checkpoint(const sdk::context& context, const listing& plan);

}  // namespace mqb::http_pages
