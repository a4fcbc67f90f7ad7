// Changes the version of a plugin in a plugin directory in one step.
//
// Each version has a directory in .archives, and the link mqbridge-plugin-NAME selects one. The version before it is kept, and so is
// one whose directory a host has locked, because the host starts the program of a drop-in plugin from there.
#pragma once

#include "host/unique_fd.hpp"

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace mqb::host {

// Its functions throw std::system_error.
class locked_plugin_directory {
public:
    // Creates the directory if necessary, and waits for other installations into it.
    explicit locked_plugin_directory(const std::filesystem::path& directory);
    locked_plugin_directory(const locked_plugin_directory&) = delete;
    locked_plugin_directory& operator=(const locked_plugin_directory&) = delete;
    // Removes whatever it has created for a version that was not selected.
    ~locked_plugin_directory();

    // An empty directory for the new version, where no host looks.
    [[nodiscard]] std::filesystem::path make_staging();
    // A free name beside that directory, for a file that is deleted at the end.
    [[nodiscard]] std::filesystem::path scratch_file() const { return work_ / "scratch"; }
    [[nodiscard]] std::filesystem::path link_of(const std::string& plugin) const;
    // Makes the staged files the plugin's version. False if the same archive is installed and unchanged, and then it stays.
    bool select_staged(const std::string& plugin, const std::string& archive_sum, const std::filesystem::path& main_file);

private:
    void create_missing(const std::filesystem::path& directory);
    void remove_versions(const std::string& prefix, const std::vector<std::filesystem::path>& kept) const;

    std::filesystem::path directory_, versions_, work_;
    std::vector<std::filesystem::path> created_;  // the outermost first
    std::optional<unique_fd> lock_;
};

}  // namespace mqb::host
