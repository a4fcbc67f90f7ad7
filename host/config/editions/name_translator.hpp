// Rewrites common names, durations and other shared forms into the options that a schema has.
#pragma once

#include "host/config/editions/surface.hpp"
#include "host/config/editions/upgrade_notes.hpp"
#include "host/config/validation.hpp"

namespace mqb::config {

struct name_translator {
    findings& found;
    bool refuses_replaced = false;                                  // edition 2
    std::vector<respelled_option>* respellings = nullptr;           // receives what edition 2 would refuse
    std::function<bool(const std::string&)> is_plugin_format = {};  // such a name is never translated

    // Nested endpoints and stores, and the names that only rules read, stay as they are.
    [[nodiscard]] node_ptr translate(const node_ptr& options, const schema& against, const place& where) const;
};

// How edition 2 spells this value of an option. None: as it is.
[[nodiscard]] std::optional<respelled_option> common_spelling(const schema& map, const property& option, const node& value,
                                                              std::uint32_t side);

// In the largest unit that divides it, such as "90s".
[[nodiscard]] std::string duration_spelling(std::int64_t milliseconds);

}  // namespace mqb::config
