// The mapping between the parameters of a call and the body of a message. Errors are thrown as rejected.
#pragma once

#include "charset.hpp"

namespace mqb::ibmmq::rpc {

// Text and XML are returned in UTF-8, except for a record whose lengths count bytes.
std::string body_of(const sdk::json_value& parameters, const config& with);

// Returns JSON. `format` is that of the message, without padding.
std::string parameters_of(encoded_text body, std::string_view format, const config& options);

}  // namespace mqb::ibmmq::rpc
