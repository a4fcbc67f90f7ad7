// message: one message of an application, with what it holds.
#pragma once

#include "core/owned_message.hpp"

#include <string>
#include <string_view>

namespace mqb::embedding {

// Moves, and is copied where somebody says so. Payload and metadata are shared by copies where they are counted. Not thread-safe; may be
// moved between threads.
class message {
public:
    // With an id of its own (UUIDv7) and no payload, which differs from an empty one.
    message();
    explicit message(std::string_view payload);
    explicit message(const core::message& from) : value_(from) {}
    [[nodiscard]] message copy() const { return message{value_.get()}; }

    [[nodiscard]] std::string_view payload() const noexcept { return value_.get().payload.text(); }
    // A text of the metadata, the last one of that key; empty: there is none.
    [[nodiscard]] std::string_view get(std::string_view key) const noexcept;
    // In the place of all entries of that key. False: the metadata has no room for it, or the key is empty.
    bool set(std::string_view key, std::string_view text);
    [[nodiscard]] const core::message& raw() const noexcept { return value_.get(); }

private:
    core::owned_message value_;
};

}  // namespace mqb::embedding
