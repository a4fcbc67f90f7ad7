// What must change in the components of an edition 1 file so that they resolve to the same options in edition 2.
#pragma once

#include "host/config/position.hpp"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace mqb::config {

struct respelled_option {
    position at;  // of the key
    std::string path;
    std::string key;                        // empty: the entry has no effect and is removed
    std::optional<std::string> value = {};  // none: it stays as it is
    std::string unit = {};                  // of a duration: gives the same value if it is appended to a variable
};

struct pinned_default {
    std::string option;  // as edition 2 names it, with dots between levels
    std::string json;    // null pins the same default, on either side
    std::string effect;  // a clause that says what happens without the pin
};

// A component that several routes use has one for each use.
struct component_upgrade {
    position at;  // of the key that names the type
    std::string path;
    std::string type;
    std::uint32_t side = 3;
    std::vector<respelled_option> options = {};
    std::vector<pinned_default> pins = {};
    std::string shorthand = {};  // the option that a scalar configuration stands for
    bool is_without_effect = false;
};

struct upgrade_notes {
    // Whether the value at this position can differ in another environment. Each default that depends on it is pinned.
    std::function<bool(position)> is_variable = [](position) { return false; };
    std::vector<component_upgrade> components;
    std::vector<position> unordered_routes;  // edition 2 would order them, so they need `ordered: false`
};

}  // namespace mqb::config
