// For tests that depend on which of two files is older.
#pragma once

#include "file_look.hpp"
#include "test_host.hpp"

namespace mqb::file::testing {

// File times advance in steps of some milliseconds.
inline void await_next_file_time(const scratch& dir) {
    write_file(dir / "clock", "x");
    const std::int64_t start = look_at_path(dir / "clock").value().changed;
    while (look_at_path(dir / "clock").value().changed == start) write_file(dir / "clock", "x");
}

}  // namespace mqb::file::testing
