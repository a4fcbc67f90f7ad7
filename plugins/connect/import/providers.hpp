// Replaces references to Connect's config providers, such as `${file:/etc/db.properties:password}`, with variables.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace mqb::connect_import {

/// Equal references share a variable, and different ones never do.
class provider_variables {
public:
    std::string replace(std::string_view value);
    /// The name and the meaning of each variable.
    [[nodiscard]] const std::map<std::string, std::string>& variables() const { return variables_; }

private:
    std::string name_of(const std::string& reference);

    std::map<std::string, std::string> names_;
    std::map<std::string, std::string> variables_;
};

/// A file's name without its directory and extension.
std::string file_stem(std::string_view path);

}  // namespace mqb::connect_import
