// The state that a route keeps between runs, and where it is (docs/operate/state.md).
#pragma once

#include "core/route.hpp"
#include "host/config/position.hpp"

#include <optional>
#include <string>

namespace mqb::config {

enum class state_kind : std::uint8_t {
    store,           // a table of an embedded store
    position,        // a file in the route's part of the state directory
    file,            // a file elsewhere, which `state` does not move
    external_store,  // a table of a store on a server that the route names
};

// Dead letters are not listed, and neither are the files with which an endpoint only detects gaps: every route can have them.
struct state_item {
    state_kind kind = state_kind::position;
    std::string path = {};  // of the option, as in a finding
    position at = {};
    std::string text = {};  // a clause, such as "the position is saved in a file"
    bool is_local = true;   // another host does not find it

    // These do not depend on whether `state` is set.
    std::string local_path = {};                        // store, file: as written; empty if no option names it
    std::string server_table = {};                      // store
    std::optional<core::nested_definition> store = {};  // store, external_store: as written
    bool has_backlog = false;                           // file: a directory whose file `backlog` means unsent messages
};

}  // namespace mqb::config
