// The case of where a plugin's library makes the dynamic loader look for other libraries.
#include "sdk/dropin/search_path.hpp"

#include "../catalog.hpp"

#include <fstream>

namespace mqb::conformance::cases {

void search_path(stage& s) {
    if (s.lib.path.empty() || s.lib.linked != nullptr) skip("the plugin is linked in");
    if (s.lib.is_drop_in()) skip("a drop-in plugin has no library");
    std::ifstream file{s.lib.path, std::ios::binary};
    const std::string fault = dropin::fault_in_search_path(file);
    require(fault.empty(), rules::loadable, "the library " + fault);
}

}  // namespace mqb::conformance::cases
