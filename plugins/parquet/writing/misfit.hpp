// The error for a value that its column cannot store unchanged.
#pragma once

#include <stdexcept>
#include <string>

namespace mqb::parquet_format {

// what() continues a sentence that begins with the field, as in "is out of range".
struct misfit : std::runtime_error {
    explicit misfit(const std::string& problem, std::string field_path = {}) : runtime_error(problem), path(std::move(field_path)) {}

    std::string path;  // such as .lines[2].price; empty for the whole payload
};

}  // namespace mqb::parquet_format
