#include "types/schema_file.hpp"

#include <mqb/base/text_decoding.hpp>
#include <mqb/sdk/status.hpp>

#include <filesystem>
#include <fstream>

namespace mqb::types {

namespace {

// Returns file_too_large, io_error for content that cannot be read, or the error of finding the file.
std::error_code load_schema(const std::string& path, std::uintmax_t max_bytes, std::string& bytes) {
    std::error_code problem;
    const std::uintmax_t size = std::filesystem::file_size(path, problem);
    if (problem) return problem;
    if (size > max_bytes) return std::make_error_code(std::errc::file_too_large);
    bytes.resize(size);
    if (!std::ifstream(path, std::ios::binary).read(bytes.data(), std::ssize(bytes))) return std::make_error_code(std::errc::io_error);
    return {};
}

}  // namespace

std::string read_schema_file(std::string_view option, const std::string& path) {
    std::string bytes;
    const std::error_code problem = load_schema(path, 64U << 20U, bytes);
    if (problem == std::errc::file_too_large) throw sdk::bad_config(option, ": '", path, "' is larger than 64 MiB");
    if (problem == std::errc::io_error) throw sdk::bad_config(option, ": cannot read '", path, "'; check its permissions");
    if (problem) throw sdk::bad_config(option, ": cannot read '", path, "': ", problem.message());
    return bytes;
}

std::string read_schema_text(const std::string& path) {
    std::string bytes;
    const std::error_code problem = load_schema(path, 16U << 20U, bytes);
    if (problem == std::errc::file_too_large) throw sdk::bad_config("schema_file: ", path, ": is larger than 16 MiB");
    if (problem) throw sdk::bad_config("schema_file: ", path, ": ", problem == std::errc::io_error ? "cannot be read" : problem.message());
    auto text = base::decode_text(bytes);
    if (!text) throw sdk::bad_config("schema_file: ", path, ": ", text.error().message());
    if (text->empty()) throw sdk::bad_config("schema_file: ", path, ": is empty");
    return std::move(*text);
}

}  // namespace mqb::types
