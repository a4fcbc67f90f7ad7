// The input that polls a URL or reads server-sent events from it.
#pragma once

#include "config.hpp"
#include "source.hpp"

#include <mqb/sdk/context.hpp>
#include <mqb/sdk/promises.hpp>

namespace mqb::http {

sdk::promises url_source_promises(const config& with);
std::unique_ptr<source> make_url_source(const sdk::context& made, const config& with);

}  // namespace mqb::http
