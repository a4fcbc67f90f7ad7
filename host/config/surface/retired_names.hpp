// The names and values that earlier releases accepted, with what to write in their place. The table is retired_names.json.
#pragma once

#include "host/config/node.hpp"
#include "host/config/schema.hpp"

#include <functional>
#include <optional>

namespace mqb::config {

// The component whose options are read.
struct option_owner {
    std::string type = {};                                          // as it is written; "route" for the keys of a route
    std::string route = {};                                         // the name of its route
    std::function<bool(const std::string&)> is_plugin_format = {};  // such a name is never retired
};

struct retirement {
    std::string text;                       // of the error
    std::optional<entry> replacement = {};  // stands in for the entry, so that it causes no second error
};

// `given` is an entry of a map with the schema `map`, and `parents` names that map, with a dot after each level. None: it is not retired.
// `siblings` is that map, if the caller has it.
[[nodiscard]] std::optional<retirement> retirement_of(const entry& given, const schema& map, const std::string& parents,
                                                      const option_owner& owner, const node* siblings = nullptr, std::uint32_t side = 3);

}  // namespace mqb::config
