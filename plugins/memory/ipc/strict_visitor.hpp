// A base for msgpack::parse visitors that stops at every kind of value that the derived class does not handle itself.
// Visitors read in place; msgpack::unpack would allocate by the counts that a peer claims.
#pragma once

#include <msgpack.hpp>

#include <cstdint>

namespace mqb::memory {

struct strict_visitor : msgpack::null_visitor {
    static bool visit_nil() { return false; }
    static bool visit_boolean(bool) { return false; }
    static bool visit_negative_integer(std::int64_t) { return false; }
    static bool visit_float32(float) { return false; }
    static bool visit_float64(double) { return false; }
    static bool visit_str(const char*, std::uint32_t) { return false; }
    static bool visit_bin(const char*, std::uint32_t) { return false; }
    static bool visit_ext(const char*, std::uint32_t) { return false; }
    static bool start_map(std::uint32_t) { return false; }
};

}  // namespace mqb::memory
