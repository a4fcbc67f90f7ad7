#include "schema_file.hpp"

#include <mqb/sdk/status.hpp>
#include <mqb/sdk/utf8.hpp>

#include <filesystem>
#include <fstream>

namespace mqb::schema_registry {

std::string read_schema_text(const std::string& path) {
    constexpr std::uintmax_t max_bytes = 16 << 20;
    std::error_code failed;
    const std::uintmax_t size = std::filesystem::file_size(path, failed);
    if (failed) throw sdk::bad_config("schema_file: ", path, ": ", failed.message());
    if (size > max_bytes) throw sdk::bad_config("schema_file: ", path, ": is larger than 16 MiB");
    std::string text(size, '\0');
    if (!std::ifstream(path, std::ios::binary).read(text.data(), std::ssize(text)))
        throw sdk::bad_config("schema_file: ", path, ": cannot be read");
    if (text.starts_with("\xef\xbb\xbf")) text.erase(0, 3);
    if (text.empty() || !sdk::is_utf8(text)) throw sdk::bad_config("schema_file: ", path, ": is empty or not UTF-8");
    return text;
}

}  // namespace mqb::schema_registry
