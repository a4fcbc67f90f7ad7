// Puts the variables of --env-file into the process environment, where route files, libraries and child processes find them.
#pragma once

#include "host/config/environment.hpp"
#include "host/config/finding.hpp"
#include "host/config/secret_file.hpp"

#include <list>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace mqb::host {

// The environment holds `applied_`. That differs from `committed_` only during a reload, from `reload` until `commit` or `restore`.
// Calls must not overlap, except for `paths`. Other threads may read the environment at any time.
class env_files {
public:
    [[nodiscard]] static env_files& of_process();

    // Before the first thread. A file whose name has the prefix "-" may be missing or unreadable.
    void open(const std::vector<std::string>& arguments);
    // Returns the names of the variables that have changed. Changes nothing after an error.
    [[nodiscard]] std::set<std::string> reload();
    void commit() { committed_ = applied_; }
    void restore() { apply(committed_); }

    // Of the files that a reload reads again.
    [[nodiscard]] std::vector<std::string> paths() const;
    // Of the last `open` or `reload`.
    [[nodiscard]] const config::findings& diagnostics() const noexcept { return diagnostics_; }

private:
    struct file {
        std::string path;
        std::string stamp;  // of the version whose values are known or inherited
        config::environment variables;
        std::optional<core::result<std::string>> piped_text;  // a pipe is read only once
        bool is_optional = false;
    };

    void read_file(file& source);
    config::environment read_all();
    std::set<std::string> apply(const config::environment& variables);
    void publish(const config::environment& variables);

    std::vector<file> files_;
    config::findings diagnostics_;
    config::environment overridden_;  // the files' initial values of the variables that were inherited with another value
    config::environment applied_;
    config::environment committed_;
    std::set<std::string> entries_;
    std::list<std::vector<char*>> tables_;
};

}  // namespace mqb::host
