// The note that says which step has used which directory and which table, and the comparison of two such lists.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

namespace mqb::host {

inline constexpr const char* step_record_note = "steps.json";

// The directory of a step, or its table in a store.
struct step_holding {
    std::string type;         // of the step
    std::string store;        // a digest of the store's location; empty for a directory
    std::string place;        // the table, or the identity that names the directory
    std::string name;         // of the step; may be empty
    std::string options;      // a digest, taken without the secrets
    bool is_chosen = false;   // the route file names the place
    bool is_removed = false;  // its step was not in the last run

    friend bool operator==(const step_holding&, const step_holding&) = default;
};

using step_record = std::map<std::string, std::vector<step_holding>>;  // by route

// An empty text is an empty record. Throws std::runtime_error.
[[nodiscard]] step_record parse_step_record(const std::string& text);
[[nodiscard]] std::string step_record_text(const step_record& record);

struct step_conflict {
    enum class kind {
        abandons,    // the step has state in another place
        takes_over,  // its place has the state of another step
        ambiguous,   // several steps have changed, so the state in its place may be its own or another's
    };
    kind what;
    std::size_t holding;  // an index of the current holdings
    std::string place;    // of that state
};

using state_test = std::function<bool(const step_holding&)>;  // whether a recorded place has state

// A step is recognized by its name, or else by its options. One whose options have changed continues in its place.
[[nodiscard]] std::vector<step_conflict> find_step_conflicts(const std::vector<step_holding>& recorded,
                                                             const std::vector<step_holding>& current, const state_test& has_state);
// The current holdings, and the recorded ones whose state no step uses now.
[[nodiscard]] std::vector<step_holding> updated_holdings(const std::vector<step_holding>& recorded, std::vector<step_holding> current,
                                                         const state_test& has_state);

}  // namespace mqb::host
