// Replaces each route that has `for_each` with one ordinary route for each of its rows.
#pragma once

#include "host/config/environment.hpp"
#include "host/config/finding.hpp"
#include "host/config/node.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace mqb::config {

inline constexpr std::size_t max_repeated_routes = 10'000;

// One object serves all files of a set, because the limits apply to them together.
class route_repeater {
public:
    route_repeater(const environment& variables, findings& to, std::vector<std::string>& secrets)
        : variables_(variables), to_(to), secrets_(secrets) {}

    // Call it before the variables of the file are expanded. A definition with an error yields no routes.
    [[nodiscard]] node_ptr repeat_routes(const node_ptr& root);
    // Whether a `for_each` so far names this file.
    [[nodiscard]] bool is_row_file(const std::string& path) const;

private:
    [[nodiscard]] std::vector<entry> routes_of(const entry& definition, const node& root);
    [[nodiscard]] node_ptr row_source(const entry& for_each, const std::string& route_path, const node& root);

    const environment& variables_;
    findings& to_;
    std::vector<std::string>& secrets_;
    std::vector<std::string> row_files_;
    std::size_t routes_ = 0;
    std::uint64_t bytes_ = 0;  // an estimate for the routes so far
};

}  // namespace mqb::config
