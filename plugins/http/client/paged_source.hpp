// The input with the option `pages`.
#pragma once

#include "config.hpp"
#include "http_pages/listing.hpp"
#include "source.hpp"

#include <mqb/sdk/context.hpp>

namespace mqb::http {

http_pages::listing listing_of(const config& settings);
std::unique_ptr<source> make_paged_source(const sdk::context& context, const config& settings);

}  // namespace mqb::http
