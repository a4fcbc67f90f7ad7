// Decides the responses of /healthz and /readyz.
#pragma once

#include "message.hpp"

#include <boost/json/object.hpp>

namespace mqb::admin {

// `health` is the host's response to that request. If `only_route` is not empty, that route alone counts.
response readiness_of(const boost::json::object& health, const std::string& only_route, bool is_strict);
response liveness_of(const boost::json::object& health, bool is_strict);

}  // namespace mqb::admin
