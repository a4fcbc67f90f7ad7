#include "core/departed_senders.hpp"

#include "core/text/encoding.hpp"

#include <charconv>

namespace mqb::core {

std::optional<departed_senders::message_id> departed_senders::parse_id(std::string_view uuid) {
    message_id id{};
    for (std::uint8_t& byte : id) {
        if (uuid.starts_with('-')) uuid.remove_prefix(1);
        if (uuid.size() < 2) return std::nullopt;
        const char* const end = uuid.data() + 2;
        if (std::from_chars(uuid.data(), end, byte, 16).ptr != end) return std::nullopt;
        uuid.remove_prefix(2);
    }
    if (!uuid.empty()) return std::nullopt;
    return id;
}

std::string departed_senders::request_for(const message_id& id) {
    std::string uuid;
    encode_uuid(uuid, id);
    return R"({"id":")" + uuid + "\"}";
}

void departed_senders::add(const message_id& id) {
    ids_.insert(id);
    for (listener* subscriber : listeners_) subscriber->on_departure(id);
}

}  // namespace mqb::core
