// The two ways in which the files of one output reach the disk.
#pragma once

#include "config.hpp"
#include "periodic_sync.hpp"
#include "shared_sync.hpp"

namespace mqb::file {

// It outlives the files.
struct output_syncs {
    explicit output_syncs(const config& chosen) : periodic(std::chrono::milliseconds(chosen.fsync_interval_ms)) {}

    shared_sync shared;  // for `batch` and `at_end`
    periodic_sync periodic;
};

}  // namespace mqb::file
