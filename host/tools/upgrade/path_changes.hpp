// The keys and list indexes that an upgrade changes, for what refers to them from outside: tests and MQB__ overrides.
#pragma once

#include <map>
#include <optional>
#include <string>

namespace mqb::host::upgrade {

struct path_change {
    std::string segment;                    // replaces the last part of the path, such as ".steps" or "[1]"; empty: it is removed
    std::string unit = {};                  // to append to the value of an override
    std::optional<std::string> value = {};  // replaces the value of an override
};

struct override_variable {
    std::string name;  // empty: it must be removed
    std::string value;
};

class path_changes {
public:
    void add(const std::string& path, const path_change& change);

    // The new form of `path`, which is relative to `base`.
    [[nodiscard]] std::string new_path(const std::string& base, const std::string& path) const;
    [[nodiscard]] override_variable new_override(const override_variable& old) const;

private:
    std::map<std::string, path_change> by_path_;
    std::map<std::string, path_change> by_variable_;
};

}  // namespace mqb::host::upgrade
