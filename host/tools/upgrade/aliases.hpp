// Reconciles aliases and merge keys with their anchors after edits that may have changed each use differently.
#pragma once

#include "host/tools/upgrade/element.hpp"

namespace mqb::host::upgrade {

// An alias stays if its anchor still precedes it and has its value. Otherwise it becomes a merge key with the entries that differ or,
// if the anchor has an entry that does not belong there, a copy.
void reconcile_aliases(element& root);

}  // namespace mqb::host::upgrade
