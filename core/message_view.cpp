#include "core/message_view.hpp"

#include "core/metadata_edit.hpp"

namespace mqb::core {

std::optional<std::string_view> message_view::metadata(std::string_view key) const noexcept {
    const std::string_view text = text_of(of_->metadata, key);
    if (!text.data()) return {};
    return text;
}

std::string message_view::id_text() const {
    static constexpr char digits[] = "0123456789abcdef";
    std::string out;
    for (const std::uint8_t byte : of_->id) {
        out += digits[byte >> 4];
        out += digits[byte & 15];
    }
    return out;
}

}  // namespace mqb::core
