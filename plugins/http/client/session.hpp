// The session of an http client.
#pragma once

#include "config.hpp"
#include "http_sink/session.hpp"

namespace mqb::http {

using session = http_sink::session_for<config>;
using http_sink::authenticated_call;
using http_sink::describe_failure;
using http_sink::error_body_bytes;

}  // namespace mqb::http
