#include "host/tools/common/files.hpp"

#include <array>
#include <fstream>
#include <iostream>

namespace mqb::host {

std::string read_stream(std::istream& source, std::size_t max_bytes) {
    std::string bytes;
    std::array<char, 1U << 16> block{};
    while (source && bytes.size() <= max_bytes) {
        source.read(block.data(), block.size());
        bytes.append(block.data(), static_cast<std::size_t>(source.gcount()));
    }
    return bytes;
}

bool write_text(const std::string& file, std::string_view text) {
    std::ofstream own;
    if (file != "-") own.open(file, std::ios::binary);
    if ((file == "-" ? std::cout : own) << text << std::flush) return true;
    std::cerr << file << ": cannot be written: " << std::generic_category().message(errno) << '\n';
    return false;
}

void create_file(const std::filesystem::path& path, std::string_view text) {
    std::filesystem::create_directories(path.parent_path());
    std::ofstream file{path, std::ios::binary};
    if (!(file << text << std::flush)) throw std::runtime_error(path.string() + ": cannot be written");
}

}  // namespace mqb::host
