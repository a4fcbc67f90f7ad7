// What the bridge and a language runtime exchange. README.md lists the operations.
#pragma once

#include "core/metadata_edit.hpp"
#include "core/owned_message.hpp"

#include <boost/json/object.hpp>

#include <algorithm>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace mqb::bindings {

struct packet {
    boost::json::object header;
    std::vector<core::owned_message> messages = {};

    // Empty or 0 if the key is missing or null.
    [[nodiscard]] std::string text(std::string_view key) const {
        const boost::json::value* const found = header.if_contains(key);
        return found != nullptr && !found->is_null() ? std::string{std::string_view{found->as_string()}} : std::string{};
    }
    [[nodiscard]] std::uint64_t number(std::string_view key) const {
        const boost::json::value* const found = header.if_contains(key);
        return found != nullptr && !found->is_null() ? found->to_number<std::uint64_t>() : 0;
    }
    [[nodiscard]] bool is_set(std::string_view key) const { return header.contains(key) && header.at(key) == true; }
};

// Copies the messages of a packet into one block, which they share.
class message_copier {
public:
    // `bytes`: of all payloads and metadata blocks.
    explicit message_copier(std::size_t bytes) : block_(bytes) {}

    // A payload whose data is null is a tombstone. An id that does not have 16 bytes is left to the route to assign.
    core::owned_message copy(std::string_view payload, std::string_view metadata, std::string_view id) {
        core::message parts;
        if (payload.data() != nullptr) parts.payload = place(payload);
        if (!metadata.empty()) parts.metadata = place(metadata);
        if (id.size() == parts.id.size()) std::ranges::copy(id, parts.id.begin());
        return core::owned_message{parts};
    }

private:
    core::buffer place(std::string_view bytes) {
        std::uint8_t* const at = block_.bytes() + std::exchange(used_, used_ + bytes.size());
        std::memcpy(at, bytes.data(), bytes.size());
        return {at, bytes.size(), block_.get().owner};
    }

    core::counted_block block_;
    std::size_t used_ = 0;
};

inline std::string_view id_of(const core::message& message) {
    return {reinterpret_cast<const char*>(message.id.data()), message.id.size()};
}

}  // namespace mqb::bindings
