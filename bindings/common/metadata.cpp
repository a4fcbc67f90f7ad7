#include "bindings/common/metadata.hpp"

#include "bindings/common/packet.hpp"

#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/message_id.hpp>

#include <stdexcept>

namespace mqb::bindings {

std::vector<std::pair<std::string, std::string>> metadata_entries(std::string_view block) {
    const mqb_buffer buffer{reinterpret_cast<const std::uint8_t*>(block.data()), block.size(), nullptr};
    std::vector<std::pair<std::string, std::string>> out;
    std::string scratch;
    for (const sdk::metadata_entry entry : sdk::metadata_view{buffer})
        out.emplace_back(entry.key(), sdk::broker::bytes_form(entry, scratch));
    return out;
}

std::string edit_metadata(std::string_view block, const std::vector<std::pair<std::string, std::optional<std::string>>>& changes) try {
    core::owned_message message = message_copier{block.size()}.copy({}, block, {});
    for (const auto& [key, value] : changes) value ? message.set(key, *value) : message.remove(key);
    return std::string{message.get().metadata.text()};
} catch (const std::length_error& error) { throw std::invalid_argument(error.what()); }

std::string id_bytes(std::string_view text) {
    const sdk::message_id id = sdk::id_from_text(text);
    return {id.begin(), id.end()};
}

}  // namespace mqb::bindings
