// Writes the host's details in the text format of Prometheus.
#pragma once

#include <boost/json/value.hpp>

#include <string>

namespace mqb::admin {

// Takes the response to the request "details".
std::string exposition_of(const boost::json::value& details);

}  // namespace mqb::admin
