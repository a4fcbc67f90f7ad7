// Finds the elements of a JSON array, or the lines of a text, as views into the payload.
#pragma once

#include "json/document.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace mqb::splitting {

// Without their line breaks. Empty lines are left out.
std::vector<std::string_view> lines_of(std::string_view text);

// The types of the elements of the array at `path`, or empty. A malformed notation stays, so that the output reports it.
std::string element_types(std::string_view notation, std::string_view path);

// Threads: one.
class array_reader {
public:
    explicit array_reader(std::string path);

    // Each element exactly as it is written. Returns why the payload has no array at the path, or nothing.
    std::string read(std::string_view json, std::vector<std::string_view>& elements);
    const std::string& path() const noexcept { return path_; }

private:
    std::string path_, pointer_;
    json::document document_;
};

}  // namespace mqb::splitting
