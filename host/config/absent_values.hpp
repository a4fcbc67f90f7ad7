// Placeholders for unset variables and missing secret files, with the places that use them.
#pragma once

#include "host/config/position.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace mqb::config {

struct absent_use {
    std::string path;  // of the value in the route file
    position at;
    std::string before;  // the part of the value that precedes it
};

struct absent_value {
    std::string placeholder;
    std::vector<absent_use> uses;  // in the latest reading
    bool is_required = false;      // it gets no placeholder, so it is an error as usual
    bool is_in_password = false;   // its name may be a part of a password, and is not shown
};

// While an instance exists, expand_variables takes placeholders from it on the same thread.
class absent_values {
public:
    absent_values() noexcept;
    absent_values(const absent_values&) = delete;
    absent_values(absent_values&&) = delete;
    absent_values& operator=(const absent_values&) = delete;
    absent_values& operator=(absent_values&&) = delete;
    ~absent_values();

    // `name` is that of a variable, or "file:PATH". Returns null if no instance exists, or the value is required.
    [[nodiscard]] static absent_value* find(const std::string& name);
    // The same, and records the use.
    [[nodiscard]] static std::optional<std::string> placeholder_for(const std::string& name, absent_use use);

    [[nodiscard]] std::map<std::string, absent_value>& all() noexcept { return all_; }

private:
    std::map<std::string, absent_value> all_;
};

}  // namespace mqb::config
