// Everything that decides how loaded routes behave, in a form that does not depend on the edition or the layout of their files.
#pragma once

#include "host/server/plans/loaded_routes.hpp"

#include <boost/json/value.hpp>

namespace mqb::host::upgrade {

// Every plugin gets a directory under its identity, but a store is located by its options, and a step normally keeps its state in a store.
enum class identities : std::uint8_t {
    stateful,  // endpoints, handlers, and steps without a surface
    all,
};

// Contains secrets. docs/command-line.md describes the members.
[[nodiscard]] boost::json::value resolved_options(const loaded_routes& loaded, identities shown = identities::stateful);

// The dotted path of the first member that differs. None if the values are equal.
[[nodiscard]] std::optional<std::string> first_difference(const boost::json::value& first, const boost::json::value& second,
                                                          const std::string& path = {});

}  // namespace mqb::host::upgrade
