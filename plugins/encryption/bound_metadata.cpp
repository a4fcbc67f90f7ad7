#include "bound_metadata.hpp"

#include <mqb/sdk/metadata_text.hpp>

namespace mqb::encrypting {
namespace {

void append_text(std::string& to, std::string_view text) {
    for (int shift = 24; shift >= 0; shift -= 8) to += static_cast<char>(text.size() >> shift & 0xff);
    to += text;
}

}  // namespace

std::optional<std::string_view> bound_metadata::of(const mqb_message& message) {
    if (keys_.empty()) return std::nullopt;
    const sdk::metadata_view all(message.metadata);
    bound_.clear();
    for (const std::string& key : keys_) {
        append_text(bound_, key);
        const auto entry = all.get(key);
        bound_ += entry ? '\1' : '\0';
        if (!entry) continue;
        value_.clear();
        sdk::append_text_form(value_, *entry);
        append_text(bound_, value_);
    }
    return bound_;
}

}  // namespace mqb::encrypting
