// Upgrades a set of route files in memory, and shows that the result resolves to the same options.
#pragma once

#include "host/tools/upgrade/edits.hpp"

namespace mqb::host::upgrade {

class upgrader {
public:
    // Loads the files.
    upgrader(const std::vector<std::string>& names, plugin_options plugins);

    [[nodiscard]] const loaded_routes& original() const noexcept { return original_; }
    // Call once, if the original has no errors. Returns the route files and test files that change. Throws refusal.
    [[nodiscard]] std::vector<source_file> run();
    [[nodiscard]] const std::vector<std::string>& remarks() const noexcept { return remarks_; }

private:
    [[nodiscard]] loaded_routes load(const config::environment& variables, config::upgrade_notes* notes) const;
    void edit(route_draft& draft, std::uint32_t source);
    void edit_tests(source_file& file) const;
    [[nodiscard]] config::environment new_overrides();
    void verify(const loaded_routes& before, const config::environment& variables);

    plugin_options plugins_;
    config::findings found_;  // every load starts from it, so a file has the same source number in all
    std::vector<source_file> files_;
    config::environment overrides_;
    config::upgrade_notes notes_;
    loaded_routes original_;
    std::map<std::string, std::string> route_paths_;  // by name
    path_changes changes_;
    std::vector<std::string> remarks_;
};

}  // namespace mqb::host::upgrade
