// Reduces a route's status to what a caller without the token may see.
#pragma once

#include <boost/json/object.hpp>

namespace mqb::admin {

// Removes or replaces every text that may quote a message. `has_token`: one is configured, so the replacement can recommend it.
void hide_message_errors(boost::json::value& route, bool has_token);

}  // namespace mqb::admin
