// The state of a host's route files on disk, to notice changes and incomplete writes.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

namespace mqb::host {

// All functions may block on the file system.
class route_files {
public:
    // `names` are files and directories. The state includes environment and plugin files, since a reload depends on them too.
    [[nodiscard]] static route_files examine(const std::vector<std::string>& names, const std::vector<std::string>& plugin_dirs);

    [[nodiscard]] bool has_same_contents(const route_files& other) const noexcept { return stamp_ == other.stamp_; }
    [[nodiscard]] bool is_being_written() const;
    // One error for each file that cannot be reloaded or looks truncated. `loaded` is the state of the routes that run.
    [[nodiscard]] std::vector<std::string> defects(const route_files& loaded) const;
    // Under any path.
    [[nodiscard]] bool contains(const std::string& path) const;
    // Those of `variables` whose name occurs in no route file.
    [[nodiscard]] std::set<std::string> unmentioned(std::set<std::string> variables) const;

private:
    enum class ending { line_break, other, not_a_file };

    std::string stamp_;
    std::map<std::string, ending> files_;
};

}  // namespace mqb::host
