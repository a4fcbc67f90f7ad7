#include "record_frame.hpp"

#include <array>

#include <unistd.h>

#include <mqb/sdk/text.hpp>

namespace mqb::formats {

std::optional<std::size_t> record_frame::stored_size(std::string_view bytes) const noexcept {
    if (fixed_size > 0) return fixed_size;
    if (bytes[2] != 0 || bytes[3] != 0) return std::nullopt;
    const std::size_t length = static_cast<unsigned char>(bytes[0]) * 256U + static_cast<unsigned char>(bytes[1]);
    if (!length_includes_rdw) return length + rdw_size;
    if (length < rdw_size) return std::nullopt;
    return length;
}

std::string record_frame::append(std::string_view payload, text_buffer& output) const {
    if (fixed_size == 0) {
        const std::size_t counted_prefix = length_includes_rdw ? rdw_size : 0;
        const std::size_t length = payload.size() + counted_prefix;
        if (length > UINT16_MAX)
            return sdk::join("the payload has ", payload.size(), " bytes, but `format: rdw` allows at most ", UINT16_MAX - counted_prefix);
        const std::array<char, rdw_size> prefix{static_cast<char>(length >> 8), static_cast<char>(length), 0, 0};
        output.append(std::string_view(prefix.data(), prefix.size()));
    } else if (payload.size() != fixed_size) {
        return sdk::join("the payload has ", payload.size(), " bytes, but `record_bytes` is ", fixed_size);
    }
    if (!payload.empty()) output.append(payload);
    return {};
}

record_frame::boundary record_frame::last_boundary(int descriptor, std::uint64_t begin, std::uint64_t end) const {
    if (fixed_size > 0) return {end - (end - begin) % fixed_size};
    std::string buffer(std::size_t{64} << 10, '\0');
    std::string_view unread;  // the buffered bytes from `offset` on
    std::uint64_t offset = begin;
    while (end - offset >= rdw_size) {
        if (unread.size() < rdw_size) {
            const ssize_t count = ::pread(descriptor, buffer.data(), buffer.size(), static_cast<off_t>(offset));
            if (count < static_cast<ssize_t>(rdw_size)) return {offset, true};
            unread = {buffer.data(), static_cast<std::size_t>(count)};
        }
        const std::optional<std::size_t> size = stored_size(unread);
        if (!size) return {offset, true};
        if (*size > end - offset) break;
        offset += *size;
        unread.remove_prefix(std::min(*size, unread.size()));
    }
    return {offset};
}

}  // namespace mqb::formats
