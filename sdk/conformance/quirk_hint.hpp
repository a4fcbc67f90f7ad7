// Suggests the quirks of conformance.json that could explain a failed case.
#pragma once
#include "catalog.hpp"

namespace mqb::conformance {

// Returns an empty string if no quirk applies. Quirks that already have the suggested value are omitted.
std::string quirk_hint(case_id id, const failure& failed, const stage& state);

}  // namespace mqb::conformance
