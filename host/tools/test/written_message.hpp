// A message in the form in which samples and tests write it.
#pragma once

#include "core/owned_message.hpp"

#include <optional>
#include <string>
#include <vector>

namespace mqb::host {

struct written_entry {
    std::string key;
    std::string value;          // base64 for the type bytes
    std::string type = "text";  // or json, bool, int64, double or bytes
    bool operator==(const written_entry&) const = default;
};

struct written_message {
    std::optional<std::string> payload;
    std::vector<written_entry> metadata = {};  // each key once
    std::string id = {};                       // a label from which the id is derived
    bool operator==(const written_message&) const = default;

    // Null if there is none.
    [[nodiscard]] const written_entry* find(std::string_view key) const;
    // Replaces the entry with that key. A null removes it, a time becomes text, and an unknown type becomes bytes.
    void set(written_entry entry);
};

// These two throw std::invalid_argument for a value that does not fit its type.
[[nodiscard]] core::owned_message to_message(const written_message& written);
[[nodiscard]] std::string bytes_from_base64(std::string_view text);

}  // namespace mqb::host
