// The base library's base64 in the SDK's namespace.
#pragma once

#include <mqb/base/base64.hpp>

namespace mqb::sdk {

using base::append_base64;
using base::base64_rule;
using base::base64_size;
using base::put_base64;
using base::read_base64;

}  // namespace mqb::sdk
