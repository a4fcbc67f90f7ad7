#include "host/loading/sha256.hpp"

#include "core/sha256_sum.hpp"
#include "host/loading/regular_file.hpp"

#include <optional>

namespace mqb::loading {

std::string sha256_of(std::string_view bytes) {
    core::sha256_sum s;
    s.add(bytes.data(), bytes.size());
    return s.finish();
}

std::string sha256_of_file(const std::filesystem::path& file) {
    regular_file in{file};
    if (!in.is_open()) return {};
    core::sha256_sum s;
    std::array<char, 65536> part;
    for (;;) {
        const std::optional<std::size_t> size = in.read(part.data(), part.size());
        if (!size) return {};
        if (*size == 0) return s.finish();
        s.add(part.data(), *size);
    }
}

}  // namespace mqb::loading
