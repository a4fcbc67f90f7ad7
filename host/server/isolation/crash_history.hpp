// Narrows down which message crashes a route, from the messages that were in flight at each crash.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

namespace mqb::host {

struct suspect {
    std::uint32_t limit = 0;  // of the messages in flight while it is, including itself
    std::string crash;        // if it is to be dead-lettered, and then the limit is 0
};
using suspect_limits = std::unordered_map<std::uint64_t, suspect>;  // by fingerprint

class crash_history {
public:
    // `has_progressed`: the output accepted or refused a message before this crash. True if a message is now condemned.
    bool add(std::vector<std::uint64_t> in_flight, const std::string& cause, bool has_progressed);
    void acquit(const std::vector<std::uint64_t>& delivered);
    [[nodiscard]] suspect_limits limits() const;

private:
    struct record {
        std::uint32_t crashes = 0, alone = 0;
        std::string condemned_for;
    };
    std::unordered_map<std::uint64_t, record> records_;
    unsigned condemned_without_progress_ = 0;
};

}  // namespace mqb::host
