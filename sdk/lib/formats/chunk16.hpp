// Chunk16: the base library's chunks of sixteen bytes, and the padding that formats rely on.
#pragma once

#include <mqb/base/chunk16.hpp>

namespace mqb::formats {

using base::chunk16;
using base::chunk_set;
using base::first_of;

// How far beyond its end a text may be read, and beyond its last byte an output may be written, by everything that works on
// chunks. Whoever lends the memory provides it.
inline constexpr std::size_t chunk_padding = 64;

}  // namespace mqb::formats
