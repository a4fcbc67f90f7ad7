#include "host/runtime/process_limits.hpp"

#include <doctest/doctest.h>

#include <cstdlib>
#include <fstream>
#include <map>
#include <string>

namespace {

// On a machine with 8 cores and these files.
mqb::host::process_limits limits_with(const std::string& groups, const std::string& mounts, std::map<std::string, std::string> files) {
    std::string root = std::filesystem::temp_directory_path() / "mqb-limits-XXXXXX";
    REQUIRE(::mkdtemp(root.data()) != nullptr);
    files["proc/self/cgroup"] = groups;
    files["proc/self/mountinfo"] = mounts;
    for (const auto& [name, text] : files) {
        const std::filesystem::path path = std::filesystem::path{root} / name;
        std::filesystem::create_directories(path.parent_path());
        std::ofstream{path} << text << '\n';
    }
    const mqb::host::process_limits limits = mqb::host::read_process_limits(root, 8);
    std::filesystem::remove_all(root);
    return limits;
}

constexpr const char* unified_mount = "30 20 0:26 / /cg rw shared:4 - cgroup2 cgroup2 rw";

}  // namespace

TEST_CASE("the lowest limit of a group and its ancestors applies, and a quota is rounded up") {
    const auto limits = limits_with("0::/a/b:c/d", unified_mount,
                                    {{"cg/a/memory.max", "1000"},
                                     {"cg/a/b:c/memory.max", "2000"},
                                     {"cg/a/b:c/d/memory.max", "max"},
                                     {"cg/a/b:c/cpu.max", "250000 100000"},
                                     {"cg/a/b:c/d/cpu.max", "max 100000"}});
    CHECK(limits.memory_bytes.value_or(0) == 1000);
    CHECK(limits.cores == 3);
    CHECK(limits.pool_threads() == 6);
}

TEST_CASE("in a cgroup namespace the limits are at the mount, and the affinity caps the quota") {
    const auto limits = limits_with("0::/", unified_mount, {{"cg/memory.max", "4096"}, {"cg/cpu.max", "1600000 100000"}});
    CHECK(limits.memory_bytes.value_or(0) == 4096);
    CHECK(limits.cores == 8);
}

TEST_CASE("a container mounts its own group of version 1") {
    const auto limits =
        limits_with("5:cpuset:/\n4:memory:/a\\x2db\n3:cpu,cpuacct:/a\n0::/",
                    "1 0 0:1 /a\\134x2db /m\\040m ro - cgroup cgroup rw,memory\n2 0 0:2 /a /c ro - cgroup cgroup rw,cpu,cpuacct",
                    {{"m m/memory.limit_in_bytes", "8192"}, {"c/cpu.cfs_quota_us", "10000"}, {"c/cpu.cfs_period_us", "100000"}});
    CHECK(limits.memory_bytes.value_or(0) == 8192);
    CHECK(limits.cores == 1);
    CHECK(limits.pool_threads() == 4);
}

TEST_CASE("unlimited, malformed and unrelated groups set no limit") {
    const auto unlimited =
        limits_with("1:cpu,memory:/", "1 0 0:1 / /c rw - cgroup cgroup rw,cpu,memory",
                    {{"c/memory.limit_in_bytes", "9223372036854771712"}, {"c/cpu.cfs_quota_us", "-1"}, {"c/cpu.cfs_period_us", "100000"}});
    const auto malformed = limits_with("0::/", unified_mount, {{"cg/memory.max", "99999999999999999999"}, {"cg/cpu.max", "5 0"}});
    const auto unrelated = limits_with("0::/../other", unified_mount, {{"cg/memory.max", "4096"}});
    for (const auto& limits : {unlimited, malformed, unrelated, limits_with("", "1 2", {})}) {
        CHECK_FALSE(limits.memory_bytes.has_value());
        CHECK(limits.cores == 8);
    }
}
