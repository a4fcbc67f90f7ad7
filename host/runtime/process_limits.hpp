// The memory and the processors that this process may use, by its control groups and its CPU affinity.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>

namespace mqb::host {

struct process_limits {
    std::optional<std::uint64_t> memory_bytes;  // the lowest hard limit of the group and its visible ancestors
    unsigned cores = 1;                         // the lower of the affinity and the CPU quota, rounded up; at least 1

    // The size of the pool that routes run on.
    [[nodiscard]] unsigned pool_threads() const noexcept { return cores < 2 ? 4 : 2 * cores; }
};

// Reads cgroup v1 and v2, with /proc and the mounts taken to be under `root`. A missing or malformed file sets no limit.
[[nodiscard]] process_limits read_process_limits(const std::filesystem::path& root, unsigned affinity_cores);

// The limits of this process at the first call. Any thread.
[[nodiscard]] const process_limits& own_process_limits();

}  // namespace mqb::host
