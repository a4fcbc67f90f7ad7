// `mqbridge verify`, and the part of `check --connect` that compares the catalogs of a mirror.
#pragma once

#include "host/tools/common/check_report.hpp"

#include <string>
#include <vector>

namespace mqb::host {

struct verify_options {
    std::vector<std::string> files;
    std::vector<std::string> routes;  // empty: all mirrors
    std::vector<std::string> tables;  // empty: all
    plugin_options plugins;
    std::string state_dir;
    bool repair = false;
    bool allow_mass_delete = false;
    bool skips_saving = false;
    bool cut_over = false;
    bool json = false;
};
// Returns the exit code.
[[nodiscard]] int verify_mirrors(const verify_options& options);

// Adds the findings about each capture whose endpoints have connected to the result of its input.
void check_tables(const loaded_routes& loaded, std::vector<connect_result>& results);

}  // namespace mqb::host
