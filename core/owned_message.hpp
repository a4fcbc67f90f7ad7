// owned_message: a message that outlives the call it came in, or one that is being made. Retains what has an owner, copies what has none.
#pragma once

#include "core/message.hpp"
#include "core/message_view.hpp"

#include <charconv>
#include <concepts>
#include <memory>
#include <string_view>
#include <utility>

namespace mqb::core {

// Not thread-safe; may be moved between threads.
class owned_message {
public:
    owned_message() = default;
    // One with this payload and no metadata.
    explicit owned_message(std::string_view payload) { set_payload(payload); }
    explicit owned_message(message_view from) : owned_message(from.get()) {}
    explicit owned_message(const message& from) : value_(from) {
        keep(value_.payload, payload_copy_);
        keep(value_.metadata, metadata_copy_);
    }
    owned_message(owned_message&& other) noexcept
        : value_(std::exchange(other.value_, message{})), payload_copy_(std::move(other.payload_copy_)),
          metadata_copy_(std::move(other.metadata_copy_)) {}
    owned_message& operator=(owned_message&& other) noexcept {
        std::swap(value_, other.value_);
        std::swap(payload_copy_, other.payload_copy_);
        std::swap(metadata_copy_, other.metadata_copy_);
        return *this;
    }
    ~owned_message() {
        release(value_.payload);
        release(value_.metadata);
    }

    [[nodiscard]] const message& get() const noexcept { return value_; }
    [[nodiscard]] message_view view() const noexcept { return value_; }

    // Copies the bytes. Empty is another thing than none.
    owned_message& set_payload(std::string_view text);
    owned_message& set_no_payload() noexcept;
    // Instead of all entries of this key. Throws std::length_error where key or metadata would be larger than metadata can be (a key
    // of 65,535 bytes, 4,096 entries, 16 MiB) and std::invalid_argument for an empty key; nothing has changed then.
    owned_message& set(std::string_view key, std::string_view text);
    template <std::integral Number>
    owned_message& set(std::string_view key, Number number) {
        char text[24];
        return set(key, std::string_view{text, static_cast<std::size_t>(std::to_chars(text, text + sizeof text, number).ptr - text)});
    }
    owned_message& remove(std::string_view key);
    owned_message& set_id(const std::array<std::uint8_t, 16>& id) noexcept { return value_.id = id, *this; }

private:
    using bytes = std::unique_ptr<std::uint8_t[]>;

    static void keep(buffer& b, bytes& copy) {
        if (b.owner) {
            b.owner->retain(b.owner);
        } else if (b.data) {
            copy.reset(new std::uint8_t[b.size + 1]);
            if (b.size) std::memcpy(copy.get(), b.data, b.size);
            b.data = copy.get();
        }
    }
    void edit(std::string_view key, std::string_view text);
    static void release(buffer& b) noexcept {
        if (b.owner) b.owner->release(b.owner);
    }

    message value_;
    bytes payload_copy_;
    bytes metadata_copy_;
};

}  // namespace mqb::core
