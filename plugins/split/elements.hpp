// Finds the elements of a JSON array, or the lines of a text, as views into the payload.
#pragma once

#include "json/document.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace mqb::splitting {

// Without their line breaks. Empty lines are left out.
std::vector<std::string_view> lines_of(std::string_view text);

// Threads: one.
class array_reader {
public:
    explicit array_reader(std::string path);

    // Each element exactly as it is written. Returns why the payload has no array at the path, or nothing.
    std::string read(std::string_view json, std::vector<std::string_view>& elements);

private:
    std::string path_, pointer_;
    json::document document_;
};

}  // namespace mqb::splitting
