// An item of a listing or a stream on its way to the route.
#pragma once

#include "http_pages/position.hpp"

#include <mqb/sdk/metadata_writer.hpp>

#include <memory>

namespace mqb::http_pages {

// Once the record is settled, the input can resume at `resume`, with `read` as the prefix of that page.
struct record {
    std::string payload = {};
    sdk::metadata_block metadata = {};
    std::shared_ptr<const position> resume = {};
    page_prefix read = {};
};

}  // namespace mqb::http_pages
