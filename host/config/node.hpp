// node: one value of a route file as it was written, before a schema says what it means.
#pragma once

#include "host/config/position.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::config {

enum class shape { null, scalar, list, map };

struct node;
using node_ptr = std::shared_ptr<const node>;  // an alias shares the node of its anchor

struct entry {
    std::string key;
    position at;  // of the key
    node_ptr value;
    std::string written_key = {};  // the alias that the file has in place of `key`

    [[nodiscard]] const std::string& name() const noexcept { return written_key.empty() ? key : written_key; }
};

// A part of a scalar's text that is the content of a file.
struct file_span {
    std::string path;
    std::size_t offset = 0, size = 0;
};

struct node {
    shape what = shape::null;
    position at;
    std::string text;        // of a scalar
    bool is_quoted = false;  // the file says that it is text
    bool is_secret = false;  // it comes from a place for secrets: never shown
    std::vector<node_ptr> items;
    std::vector<entry> entries;  // in the order of the file, keys once
    std::uint64_t weight = 1;    // values in here, each alias counted as a copy
    std::uint32_t depth = 1;
    std::vector<file_span> files = {};  // in the order of the text
    bool is_omitted = false;            // a null that is not spelled out, as after `key:`
    position text_start = {};           // of a text that keeps the lines of its file, as a `|` block does; each line starts in this column
    bool is_external = false;           // a variable or a file gave some of its text, so it can differ between hosts

    // Null if the map has no such key.
    [[nodiscard]] const entry* find(std::string_view key) const noexcept {
        for (const entry& e : entries)
            if (e.key == key) return &e;
        return nullptr;
    }
};

inline constexpr std::uint64_t most_values = 200'000;  // a file of 10,000 routes has about that many
inline constexpr std::uint32_t deepest = 64;

}  // namespace mqb::config
