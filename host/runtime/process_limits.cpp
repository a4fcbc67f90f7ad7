#include "host/runtime/process_limits.hpp"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <fstream>
#include <sstream>
#include <string>
#include <thread>
#include <vector>

namespace mqb::host {

namespace {

// Version 1 writes "no limit" as a number just below 2^63.
constexpr std::uint64_t cgroup_unlimited = std::uint64_t{1} << 62;

struct cgroup_membership {
    std::filesystem::path group;
    bool is_version_1 = false;
};

bool lists_controller(const std::string& list, const std::string& controller) {
    return ("," + list + ",").find("," + controller + ",") != std::string::npos;
}

// Lines are ID:CONTROLLERS:PATH. On a system with both versions, a controller that version 1 lists is not in version 2.
cgroup_membership read_cgroup_membership(const std::filesystem::path& root, const std::string& controller) {
    cgroup_membership unified;
    std::ifstream file{root / "proc/self/cgroup"};
    std::string id, controllers, group;
    while (std::getline(file, id, ':') && std::getline(file, controllers, ':') && std::getline(file, group)) {
        if (lists_controller(controllers, controller)) return {group, true};
        if (controllers.empty()) unified.group = group;
    }
    return unified;
}

// mountinfo writes white space and backslashes as \ooo.
std::filesystem::path unescaped_mount_path(std::string text) {
    for (std::size_t at = 0; at + 4 <= text.size(); ++at) {
        if (text[at] != '\\') continue;
        unsigned char code = 0;
        std::from_chars(text.data() + at + 1, text.data() + at + 4, code, 8);
        text.replace(at, 4, 1, static_cast<char>(code));
    }
    return text;
}

// Of the process's group and its ancestors. A container often mounts only its own part of the hierarchy.
std::vector<std::filesystem::path> cgroup_directories(const std::filesystem::path& root, const std::string& controller) {
    const cgroup_membership member = read_cgroup_membership(root, controller);
    std::vector<std::filesystem::path> directories;
    std::ifstream mounts{root / "proc/self/mountinfo"};
    for (std::string line; std::getline(mounts, line);) {
        std::istringstream fields{line};
        std::string skipped, mounted_group, mount_point, type, options;
        fields >> skipped >> skipped >> skipped >> mounted_group >> mount_point;
        while (fields && skipped != "-") fields >> skipped;
        fields >> type >> skipped >> options;
        const bool has_controller = member.is_version_1 ? type == "cgroup" && lists_controller(options, controller) : type == "cgroup2";
        if (!has_controller) continue;
        const std::filesystem::path below = member.group.lexically_relative(unescaped_mount_path(mounted_group));
        if (below.empty() || *below.begin() == "..") continue;
        directories.push_back(root / unescaped_mount_path(mount_point).relative_path());
        for (const std::filesystem::path& name : below) directories.push_back(directories.back() / name);
    }
    return directories;
}

// The word of a file at `index`, if it is a limit. "max" and -1 are none.
std::optional<std::uint64_t> read_cgroup_number(const std::filesystem::path& path, int index = 0) {
    std::ifstream file{path};
    std::int64_t number = 0;
    for (int word = 0; word <= index; ++word) file >> number;
    const auto limit = static_cast<std::uint64_t>(number);
    if (!file || number <= 0 || limit >= cgroup_unlimited) return std::nullopt;
    return limit;
}

void apply_cpu_quota(std::optional<std::uint64_t> quota, std::optional<std::uint64_t> period, unsigned& cores) {
    if (!quota || !period) return;
    const std::uint64_t allowed = (*quota + *period - 1) / *period;
    if (allowed < cores) cores = static_cast<unsigned>(allowed);
}

unsigned count_affinity_cores() {
    cpu_set_t allowed;
    if (::sched_getaffinity(::getpid(), sizeof allowed, &allowed) != 0) return std::thread::hardware_concurrency();  // over 1,024 CPUs
    return static_cast<unsigned>(CPU_COUNT(&allowed));
}

}  // namespace

process_limits read_process_limits(const std::filesystem::path& root, unsigned affinity_cores) {
    process_limits limits;
    limits.cores = std::max(affinity_cores, 1U);
    for (const std::filesystem::path& group : cgroup_directories(root, "cpu")) {
        apply_cpu_quota(read_cgroup_number(group / "cpu.max"), read_cgroup_number(group / "cpu.max", 1), limits.cores);
        apply_cpu_quota(read_cgroup_number(group / "cpu.cfs_quota_us"), read_cgroup_number(group / "cpu.cfs_period_us"), limits.cores);
    }
    for (const std::filesystem::path& group : cgroup_directories(root, "memory")) {
        for (const char* const name : {"memory.max", "memory.limit_in_bytes"}) {
            const std::optional<std::uint64_t> bytes = read_cgroup_number(group / name);
            if (bytes && *bytes < limits.memory_bytes.value_or(cgroup_unlimited)) limits.memory_bytes = bytes;
        }
    }
    return limits;
}

const process_limits& own_process_limits() {
    static const process_limits limits = read_process_limits("/", count_affinity_cores());
    return limits;
}

}  // namespace mqb::host
