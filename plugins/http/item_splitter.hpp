// The names of the shared splitter for NDJSON lines and server-sent events.
#pragma once

#include "http_pages/item_splitter.hpp"

namespace mqb::http {

using http_pages::item;
using http_pages::item_format;
using http_pages::item_splitter;

}  // namespace mqb::http
