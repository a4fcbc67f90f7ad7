// The type of a column for which messages state different types.
#pragma once

#include "writing/schema.hpp"

namespace mqb::parquet_format {

// A type for the values of both, or `current` if there is none. Types only move one way, so alternating ones come to rest.
// With `keeps_range`, no 64-bit integer becomes a double and no timestamp gets a finer unit.
value_type wider_type(const value_type& current, const value_type& stated, bool keeps_range);

}  // namespace mqb::parquet_format
