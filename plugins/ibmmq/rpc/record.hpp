// The mapping between parameters and the fixed-width records of the option `fields`. Errors are thrown as rejected.
#pragma once

#include "charset.hpp"

namespace mqb::ibmmq::rpc {

// If lengths count bytes, the record is in the code page `ccsid`. Otherwise it is UTF-8.
std::string record_of(const sdk::json_value& parameters, const config& options);

// `record` is UTF-8, unless lengths count bytes.
std::string json_of_record(encoded_text record, const config& options);

}  // namespace mqb::ibmmq::rpc
