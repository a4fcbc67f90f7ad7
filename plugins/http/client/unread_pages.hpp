// Recognises a response that is only the first page of a listing.
#pragma once

#include "http_client/transfer.hpp"

namespace mqb::http {

// The value of `pages.cursor` that would probably read the next page, or an empty string.
std::string suggested_cursor(const http_client::response& response);

}  // namespace mqb::http
