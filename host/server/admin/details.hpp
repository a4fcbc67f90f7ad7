// What `mqbridge top`, the metrics and the live page need in addition to the status.
#pragma once

#include "host/server/admin/letter_retention.hpp"
#include "host/server/reloads/reloader.hpp"
#include "host/state/letter_archive.hpp"

#include <boost/json/object.hpp>

namespace mqb::host::admin {

// Adds the key "details" to the host and to each route of a status, except for replays. `stored` is null if the store cannot be read.
void add_details(boost::json::object& status, const supervisor& routes, const reloader& reloads, const letter_retention& retention,
                 const std::vector<state::letter_archive::usage>* stored);

// By route name, the list of its stages: {"kind", "type", "detail", "branches": [{"label", "flow", "stages"}]}.
[[nodiscard]] boost::json::object topology_of(const supervisor& routes, const scrubber& clean, bool has_details);

}  // namespace mqb::host::admin
