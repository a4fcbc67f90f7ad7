// What an output that commits stamps tells the operator about skips that may be losses.
#pragma once

#include <mqb/sdk/committed_set.hpp>
#include <mqb/sdk/host.hpp>
#include <mqb/sdk/status.hpp>

#include <set>

namespace mqb::sdk {

inline std::string position_text(log_position position) {
    return position.high == 0 ? std::to_string(position.low) : join(position.high, '-', position.low);
}

// The error that stops the route when `set` contradicts `value`.
inline std::string reuse_error(const committed_set& set, const stamp& value) {
    const position_tally& skips = set.unproven_skips();
    const std::string losses =
        skips.count == 0 ? "No message was skipped before"
                         : join("Up to ", skips.count, " new messages were skipped before, from position ", position_text(skips.first));
    return join(value.log, " was restored or truncated and has new messages at old positions, so exactly_once stops at position ",
                position_text(value.end), ". ", losses,
                "; to continue, move the input to the first new message and give the output a new exactly_once_scope");
}

// Counts the skips at or below the floor. Each minute, it warns once for each of a few logs. Threads: one.
class floor_skip_report {
public:
    explicit floor_skip_report(host_ref host) noexcept : host_(host) {}

    void note(const stamp& value) {
        auto found = pending_.find(value.log);
        if (found == pending_.end()) found = pending_.try_emplace(std::string(value.log)).first;
        found->second.add(value.end);
    }
    void roll_back() noexcept { pending_.clear(); }
    void commit() {
        for (const auto& [log, skips] : std::exchange(pending_, {})) {
            host_.count("skipped_below_floor", static_cast<std::uint32_t>(skips.count));
            if (!take_turn(log)) continue;
            host_.warning("exactly_once: skipped ", skips.count, " messages of ", log, " at positions ", position_text(skips.first), " to ",
                          position_text(skips.last), ", which were settled earlier; skipped_below_floor counts further ones. ",
                          "That is right after a rewind, a crash or a takeover. If the source was restored or has discarded messages in ",
                          "flight, they may be missing: send them again, or read them again with a new exactly_once_scope");
        }
    }

private:
    bool take_turn(const std::string& log) {
        constexpr std::size_t max_logs = 16;
        const auto now = std::chrono::steady_clock::now();
        if (now >= period_end_) {
            warned_.clear();
            period_end_ = now + std::chrono::minutes(1);
        }
        return warned_.size() < max_logs && warned_.insert(log).second;
    }

    host_ref host_;
    std::map<std::string, position_tally, std::less<>> pending_;  // of the open transaction, by log
    std::set<std::string> warned_;
    std::chrono::steady_clock::time_point period_end_;
};

}  // namespace mqb::sdk
