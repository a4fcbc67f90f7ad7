// The reason with which an expired request is refused. An outage causes many in a row, so they do not count towards stop_after.
#pragma once

#include <string_view>

namespace mqb::core {

inline constexpr std::string_view expired_request_reason = "the request has expired without a response, so it is not sent again";

}  // namespace mqb::core
