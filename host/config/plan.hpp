// plan: the routes of a set of files after every check, ready to be run.
#pragma once

#include "host/config/file_sharing.hpp"
#include "host/config/finding.hpp"
#include "host/config/guarantee.hpp"
#include "host/config/known_types.hpp"
#include "host/config/route_set.hpp"
#include "host/config/state_inventory.hpp"
#include "host/config/surface/reader_position.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace mqb::config {

// Where a message waits if a `retry` step gives it a long backoff.
struct long_backoff_plan {
    struct obstacle {
        std::string reason;
        std::string remedy = {};  // empty if no setting removes it
    };
    std::string step;  // the path of the first such step
    core::waiting_place place = core::waiting_place::step;
    std::vector<obstacle> obstacles = {};  // to the store
};

struct planned_route {
    core::route_definition definition;
    bool is_enabled = true;
    std::string broken;  // a plugin that it needs cannot be used, and why; then it fails without a start
    std::optional<guarantee> has;
    bool is_drained_at_stop = false;  // its input keeps messages in the process, so it may depend on another route
    bool is_exclusive = false;
    std::string options_json = {};  // as in route_options
    std::optional<isolation> isolated = {};
    std::vector<std::string> limits = {};               // that qualify the guarantee, each as "PATH.TYPE: TEXT"
    std::map<std::string, std::string> listeners = {};  // host and port, by the path of the endpoint
    bool input_resumes = false;                         // a new run does not read again what an earlier one has settled
    bool states_edition = false;                        // its file has `edition: 2`
    std::vector<reader_position> positions = {};
    bool has_shutdown_timeout = false;  // the route or its file sets one
    bool has_verifiable_input = false;  // the fact `verifiable`
    bool removes_messages = false;      // the fact of that name
    bool has_mirror_output = false;     // the fact `mirror`
    // What its endpoints add to the duplicates of a crash, in the form of `limits`.
    std::vector<std::string> crash_notes = {};
    bool has_max_in_flight_bytes = false;
    std::uint64_t memory_limit = 0;               // of its host; 0 if there is none
    std::chrono::milliseconds max_letter_age{0};  // 0: dead letters are kept
    std::vector<state_item> inventory = {};
    file_sharing shared_files = file_sharing::none;
    std::string feeder = {};  // of a forwarder, which is in no file: the route that writes its input
    bool replies = false;     // the input sends the output's responses to the senders of the messages
    std::optional<long_backoff_plan> long_backoff = {};
    std::string order_by = {};  // as written; empty if it has none
};

// Tells every error that is left: unknown types, configurations, promises. The answer means something without errors only.
[[nodiscard]] std::vector<planned_route> plan_routes(const route_set& set, const known_types& types, findings& to,
                                                     std::vector<std::string>& secrets);

}  // namespace mqb::config
