// Reads the JSON forms of Protobuf's scalars and times. The functions throw error.
#pragma once

#include "protobuf_json/error.hpp"

#include <mqb/sdk/json.hpp>

namespace mqb::protobuf_json {

struct seconds_and_nanos {
    std::int64_t seconds = 0;
    std::int64_t nanos = 0;
};

const sdk::json_value& expect(const sdk::json_value& value, sdk::json_kind kind);
const sdk::json_value& expect(sdk::json_value&& value, sdk::json_kind kind) = delete;

// For integers of 32 and 64 bits.
template <class Integer>
Integer read_integer(const sdk::json_value& value);
// For float and double. It rounds a fraction to the nearest value, but never an integer.
template <class Real>
Real read_real(const sdk::json_value& value);
std::string read_bytes(const sdk::json_value& value);
seconds_and_nanos read_timestamp(const sdk::json_value& value);
seconds_and_nanos read_duration(const sdk::json_value& value);

}  // namespace mqb::protobuf_json
