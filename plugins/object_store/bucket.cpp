#include "bucket.hpp"

namespace mqb::object_store {

std::unique_ptr<bucket> open_bucket(sdk::host_ref host, const config& with, const location& where, aws::endpoint_state& state) {
    if (where.is_azure) return open_azure_container(with, where, state);
    return where.bucket.empty() ? open_local_bucket(with, where) : open_s3_bucket(host, with, where, state);
}

bool is_key_prefix(std::string_view text) {
    constexpr std::size_t max_size = 700, max_part_size = 255;
    if (text.empty() || text.size() > max_size || !sdk::is_utf8(text)) return false;
    if (std::ranges::any_of(text, [](char c) { return static_cast<unsigned char>(c) < 0x20; })) return false;
    for (std::size_t at = 0; at < text.size();) {
        const std::string_view part = text.substr(at, text.find('/', at) - at);
        if (part.empty() || part == "." || part == ".." || part.size() > max_part_size) return false;
        at += part.size() + 1;
    }
    return true;
}

}  // namespace mqb::object_store
