#include "core/message_view.hpp"

#include "core/metadata_edit.hpp"

#include <mqb/base/hex.hpp>

namespace mqb::core {

std::optional<std::string_view> message_view::metadata(std::string_view key) const noexcept {
    const std::string_view text = text_of(of_->metadata, key);
    if (!text.data()) return {};
    return text;
}

std::string message_view::id_text() const { return base::to_hex(of_->id); }

}  // namespace mqb::core
