// Reports writes to deleted files that the input no longer has open, and whose writers the kernel does not reveal.
#pragma once

#include <map>
#include <string>

#include <mqb/sdk/host.hpp>
#include <mqb/sdk/unique_fd.hpp>

namespace mqb::file {

// The kernel keeps the watch of a deleted file until its last descriptor is closed, so a writer's pause may have any length.
class late_writes {
public:
    explicit late_writes(sdk::host_ref host) : host_(host) {}

    // Before the input closes this descriptor.
    void watch(int descriptor, const std::string& listed_path);
    void report();
    void report_loss(const std::string& path) const;

private:
    const sdk::host_ref host_;
    sdk::unique_fd events_;
    std::map<int, std::string> paths_;  // by watch
};

}  // namespace mqb::file
