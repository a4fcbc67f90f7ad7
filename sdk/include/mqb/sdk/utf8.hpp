// The base library's UTF-8 validation in the SDK's namespace.
#pragma once

#include <mqb/base/utf8.hpp>

namespace mqb::sdk {

using base::append_as_utf8;
using base::is_utf8;
using base::utf8_character;

}  // namespace mqb::sdk
