// The input that listens for requests.
#pragma once

#include "config.hpp"
#include "source.hpp"

#include <mqb/sdk/context.hpp>
#include <mqb/sdk/promises.hpp>

namespace mqb::http {

sdk::promises request_source_promises(const config& with);
std::unique_ptr<source> make_request_source(const sdk::context& made, const config& with);

}  // namespace mqb::http
