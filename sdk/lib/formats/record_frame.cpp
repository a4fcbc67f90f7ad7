#include "record_frame.hpp"

#include <algorithm>
#include <array>

#include <unistd.h>

#include <mqb/sdk/text.hpp>

namespace mqb::formats {

namespace {

bool is_descriptor_word(prefix_kind kind) noexcept { return kind == prefix_kind::rdw || kind == prefix_kind::rdw_le; }

bool is_reversed_prefix(prefix_kind kind) noexcept {
    return kind == prefix_kind::rdw_le || kind == prefix_kind::uint16_le || kind == prefix_kind::uint32_le;
}

// A record is buffered whole, so a damaged prefix must not announce gigabytes.
std::size_t max_prefixed_length(prefix_kind kind) noexcept {
    return kind == prefix_kind::uint32 || kind == prefix_kind::uint32_le ? (1U << 24U) - 1 : UINT16_MAX;
}

}  // namespace

std::size_t record_frame::prefix_size() const noexcept {
    if (fixed_size > 0) return 0;
    return prefix == prefix_kind::uint16 || prefix == prefix_kind::uint16_le ? 2 : 4;
}

std::string record_frame::size_problem(std::uint64_t file_size) const {
    const std::uint64_t margins = header_size + footer_size;
    if (fixed_size == 0 || file_size < margins) return {};
    const std::uint64_t rest = (file_size - margins) % fixed_size;
    if (rest == 0) return {};
    return sdk::join("its ", file_size, " bytes leave ", rest, " after records of ", fixed_size,
                     ", so it is incomplete or all records are shifted; check `record_bytes`, `header_bytes` and `footer_bytes`");
}

std::optional<std::size_t> record_frame::stored_size(std::string_view bytes) const noexcept {
    if (fixed_size > 0) return fixed_size;
    const std::size_t size = prefix_size();
    std::size_t length = 0;
    for (std::size_t index = 0; index < size; ++index)
        length = length << 8U | static_cast<unsigned char>(bytes[is_reversed_prefix(prefix) ? size - 1 - index : index]);
    if (is_descriptor_word(prefix)) {
        if ((length & UINT16_MAX) != 0) return std::nullopt;
        length >>= 16U;
    }
    if (length > max_prefixed_length(prefix)) return std::nullopt;
    if (!length_includes_rdw) return length + size;
    if (length < size) return std::nullopt;
    return length;
}

std::string record_frame::append(std::string_view payload, text_buffer& output) const {
    if (fixed_size == 0) {
        const std::size_t size = prefix_size();
        const std::size_t counted_prefix = length_includes_rdw ? size : 0;
        const std::size_t max_payload = max_prefixed_length(prefix) - counted_prefix;
        if (payload.size() > max_payload)
            return sdk::join("the payload has ", payload.size(), " bytes, but `format: rdw` allows at most ", max_payload);
        const std::size_t word = (payload.size() + counted_prefix) << (is_descriptor_word(prefix) ? 16U : 0U);
        std::array<char, 4> bytes{};
        for (std::size_t index = 0; index < size; ++index)
            bytes.at(is_reversed_prefix(prefix) ? index : size - 1 - index) = static_cast<char>(word >> (8 * index));
        output.append(std::string_view(bytes.data(), size));
    } else if (payload.size() != fixed_size) {
        return sdk::join("the payload has ", payload.size(), " bytes, but `record_bytes` is ", fixed_size);
    }
    if (!payload.empty()) output.append(payload);
    return {};
}

record_frame::boundary record_frame::last_boundary(int descriptor, std::uint64_t begin, std::uint64_t end) const {
    if (end < header_size) return {};
    begin = std::max<std::uint64_t>(begin, header_size);
    if (fixed_size > 0) return {end - (end - begin) % fixed_size};
    std::string buffer(std::size_t{64} << 10, '\0');
    std::string_view unread;  // the buffered bytes from `offset` on
    std::uint64_t offset = begin;
    while (end - offset >= prefix_size()) {
        if (unread.size() < prefix_size()) {
            const ssize_t count = ::pread(descriptor, buffer.data(), buffer.size(), static_cast<off_t>(offset));
            if (count < static_cast<ssize_t>(prefix_size())) return {offset, true};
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
