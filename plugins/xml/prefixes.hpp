// Finds namespace prefixes that written XML would use without declaring them.
#pragma once

#include <mqb/sdk/json.hpp>

#include <set>

namespace mqb::xml {

// The first name with several colons or an undeclared prefix, or nothing. `prefixes` has those of the enclosing elements.
// The set must not be used again after a name was found.
std::string_view find_unbound_name(std::string_view name, const sdk::json_value& value, std::set<std::string_view>& prefixes);

}  // namespace mqb::xml
