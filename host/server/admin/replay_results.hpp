// Keeps the results of replays whose clients do not wait for the end, and ask for the progress instead.
#pragma once

#include "host/server/routes/report.hpp"

#include <map>
#include <optional>

namespace mqb::host::admin {

// Threads: the supervisor's.
class replay_results {
public:
    explicit replay_results(const scrubber& clean);

    // Returns the number of a new replay of the route. A restarted host does not use it again.
    [[nodiscard]] std::uint64_t add(const std::string& route);
    void finish(std::uint64_t number, const route_report& report);
    void forget(std::uint64_t number) { replays_.erase(number); }

    // The replay's summary so far, with `ended`, and with the count that has `passed` each point. `running` includes the replays.
    [[nodiscard]] core::result<std::string> describe(std::uint64_t number, std::span<const route_report> running) const;

private:
    struct replay {
        std::string route;
        std::optional<std::string> result = {};  // once it has ended
    };

    [[nodiscard]] std::string progress_json(const route_report& report, bool has_ended) const;

    const scrubber& clean_;
    std::uint64_t last_number_;
    std::map<std::uint64_t, replay> replays_;
};

}  // namespace mqb::host::admin
