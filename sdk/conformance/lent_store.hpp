// The stores that the suite provides for the options of a configuration that name one.
#pragma once
#include "handle.hpp"

#include <boost/json/object.hpp>

namespace mqb::conformance {

// Adds an empty store for each such top-level option that `config` sets. It is in memory, completes at once and expires no key.
void lend_stores(const boost::json::object& schema, const boost::json::object& config, recipe& target);

}  // namespace mqb::conformance
