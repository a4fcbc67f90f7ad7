#include "core/owned_message.hpp"

#include "core/metadata_edit.hpp"

#include <stdexcept>

namespace mqb::core {

namespace {

constexpr std::size_t longest_key = UINT16_MAX;

// The block's own count goes with it.
buffer shared(const counted_block& block) {
    const buffer out = block.get();
    out.owner->retain(out.owner);
    return out;
}

}  // namespace

owned_message& owned_message::set_payload(std::string_view text) {
    const counted_block block{text.size()};
    if (!text.empty()) std::memcpy(block.bytes(), text.data(), text.size());
    release(value_.payload);
    value_.payload = shared(block);
    payload_copy_.reset();
    return *this;
}

owned_message& owned_message::set_no_payload() noexcept {
    release(value_.payload);
    value_.payload = {};
    payload_copy_.reset();
    return *this;
}

owned_message& owned_message::set(std::string_view key, std::string_view text) {
    if (key.empty()) throw std::invalid_argument("a metadata key must not be empty");
    if (key.size() > longest_key) throw std::length_error("a metadata key is longer than 65535 bytes");
    edit(key, text.data() ? text : std::string_view{""});
    return *this;
}

owned_message& owned_message::remove(std::string_view key) {
    if (has_key(value_.metadata, key)) edit(key, {});
    return *this;
}

void owned_message::edit(std::string_view key, std::string_view text) {
    const text_edit one{key, text};
    const counted_block block = edited(value_.metadata, std::span{&one, 1});
    if (block.get().is_null()) throw std::length_error("the metadata of a message is limited to 4096 entries and 16 MiB");
    release(value_.metadata);
    value_.metadata = shared(block);
    metadata_copy_.reset();
}

}  // namespace mqb::core
