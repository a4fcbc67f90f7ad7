// What the bridge and a language runtime exchange. README.md lists the operations.
#pragma once

#include "core/owned_message.hpp"

#include <boost/json/object.hpp>

#include <algorithm>
#include <string>
#include <string_view>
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

// A payload whose data is null is a tombstone. An id that does not have 16 bytes is left to the route to assign.
inline core::owned_message message_of(std::string_view payload, std::string_view metadata, std::string_view id) {
    core::message parts;
    parts.payload = {reinterpret_cast<const std::uint8_t*>(payload.data()), payload.size(), nullptr};
    if (!metadata.empty()) parts.metadata = {reinterpret_cast<const std::uint8_t*>(metadata.data()), metadata.size(), nullptr};
    if (id.size() == parts.id.size()) std::ranges::copy(id, parts.id.begin());
    return core::owned_message{parts};
}

inline std::string_view id_of(const core::message& message) {
    return {reinterpret_cast<const char*>(message.id.data()), message.id.size()};
}

}  // namespace mqb::bindings
