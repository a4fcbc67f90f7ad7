// Plans a replay: a route that sends the dead letters of another route through that route's middlewares, handler and output.
#pragma once

#include "core/route.hpp"
#include "host/state/dead_letter_source.hpp"

#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

namespace mqb::state {

// Decides which records can be replayed safely, and remembers why the others were skipped. Thread-safe.
class replay_screen {
public:
    replay_screen(const core::route_definition& route, const core::CustomEndpointFactory& endpoints,
                  const core::CustomMiddlewareFactory& middlewares, bool is_route_running, const letter_filter& which = {});

    bool admits(const letter& record);
    // Empty if the record can be replayed. The text is a constant.
    [[nodiscard]] std::string_view why_skipped(const letter& record) const;

    struct summary {
        std::uint64_t skipped = 0;
        std::string reasons;
    };
    [[nodiscard]] summary summarize() const;

private:
    struct stage {
        std::string error_prefix;  // a middleware begins its errors with its name
        bool counts = false;       // it changes stored state for each message, also for one that fails later
        bool splits = false;
    };
    struct tally {
        std::int64_t first_id = 0;
        std::uint64_t count = 0;
    };

    [[nodiscard]] bool has_only_unknown_receipts(const letter& record) const;

    std::vector<stage> stages_;  // from the last that a message passes to the first
    bool has_other_writer_ = false;
    bool has_running_windows_ = false;
    bool has_unstored_windows_ = false;
    const std::string route_;
    const bool is_exactly_once_;
    const bool has_handler_;
    const bool uses_receipts_;
    const std::set<std::uint64_t> branches_;  // the fingerprints
    mutable std::mutex mutex_;
    std::map<std::string_view, tally> skipped_;  // by reason
};

// For a caller that runs one replay: `which`, marked as past the input's steps if all of its records are. It reads the store.
[[nodiscard]] letter_filter first_replay_pass(const letter_location& location, letter_filter which);

[[nodiscard]] std::string replay_name(const std::string& route);  // "orders (replay)"

// Adds `source` to `endpoints` as the input type of the replay. The replay ends after each record has been read once. A record
// that fails again stays in the store with one more attempt. If `which` names no route, the records are those of `route`.
// If `which` selects only records that are past the input's steps, the replay bypasses those steps.
// Of `rules`, it sets what follows from the route.
[[nodiscard]] core::route_definition replay_of(const core::route_definition& route, letter_filter which,
                                               std::shared_ptr<dead_letter_source_factory> source,
                                               const core::CustomMiddlewareFactory& middlewares, core::CustomEndpointFactory& endpoints,
                                               replay_rules rules = {});

}  // namespace mqb::state
