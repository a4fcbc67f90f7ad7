// message_view: a message of somebody else's, to be read.
#pragma once

#include "core/message.hpp"

#include <array>
#include <charconv>
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::core {

// As valid as the message; so is all text that it gives. Any thread.
class message_view {
public:
    message_view(const message& of) noexcept : of_(&of) {}

    [[nodiscard]] const message& get() const noexcept { return *of_; }
    // Empty also where there is none, as in a tombstone.
    [[nodiscard]] std::string_view payload() const noexcept { return of_->payload.text(); }
    [[nodiscard]] bool has_payload() const noexcept { return !of_->payload.is_null(); }
    // The text entry of this key, of several the last one; none where it is missing or no text.
    [[nodiscard]] std::optional<std::string_view> metadata(std::string_view key) const noexcept;
    // The same as a number; none where the text is anything else, or does not fit.
    template <std::integral Number>
    [[nodiscard]] std::optional<Number> number(std::string_view key) const noexcept {
        const auto text = metadata(key);
        Number out{};
        if (!text) return {};
        const auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), out);
        if (error != std::errc{} || end != text->data() + text->size()) return {};
        return out;
    }
    [[nodiscard]] const std::array<std::uint8_t, 16>& id() const noexcept { return of_->id; }
    [[nodiscard]] std::string id_text() const;  // 32 hexadecimal digits
    // How often the source has delivered it, this time included; 0: not known.
    [[nodiscard]] std::uint32_t delivery_count() const noexcept { return of_->delivery_count; }

private:
    const message* of_;
};

}  // namespace mqb::core
