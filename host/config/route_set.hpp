// route_set: everything that the route files of one run say, before their plugins are known.
#pragma once

#include "host/config/dialect.hpp"
#include "host/config/environment.hpp"
#include "host/config/known_types.hpp"
#include "host/config/route_file.hpp"

#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace mqb::config {

struct route_set {
    std::vector<route_file> files;
    references names;

    // Of all files; the last one that says something wins.
    [[nodiscard]] settings all_settings() const;
    // The names of types that are used and that `known` has nothing about. Endpoints inside configurations show only once the types around
    // them are known: to be asked again until there are none.
    [[nodiscard]] type_names unknown_names(const known_types& known) const;
};

// Can rename the routes that have no name in their files, which are called "route" until then.
using route_namer = std::function<void(route_set&)>;

// Files and directories. What cannot be read is told; the others are read all the same.
[[nodiscard]] route_set read_route_set(const std::vector<std::string>& names, const environment& from, findings& to,
                                       std::vector<std::string>& secrets, dialect spoken = dialect::automatic,
                                       const route_namer& rename = {});
// The same of texts: file name, text. The dialect derives defaults of a route that has no name in its text from `lone_route`.
[[nodiscard]] route_set read_route_texts(const std::vector<std::pair<std::string, std::string>>& texts, const environment& from,
                                         findings& to, std::vector<std::string>& secrets, dialect spoken = dialect::automatic,
                                         mq_bridge_form form = mq_bridge_form::program, const std::string& lone_route = "route",
                                         const route_namer& rename = {});
// The same of documents that have been read. A null stands for a file that could not be.
[[nodiscard]] route_set read_route_trees(const std::vector<std::string>& names, const std::vector<node_ptr>& roots, const environment& from,
                                         findings& to, std::vector<std::string>& secrets, dialect spoken);

}  // namespace mqb::config
