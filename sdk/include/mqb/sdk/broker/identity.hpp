// identity: how the id of a message crosses a broker, and the id of one that brings none.
#pragma once

#include <mqb/sdk/message.hpp>
#include <mqb/sdk/message_id.hpp>
#include <mqb/sdk/uuid.hpp>

#include <algorithm>

namespace mqb::sdk::broker {

// Threads: all [any].
inline constexpr std::string_view id_header = "mq_bridge.message_id";
enum class id_policy { automatic, always, never };

// 32 digits.
inline std::string hex_of(const std::uint8_t* id) {
    std::string text(uuid_text_size, '\0');
    put_uuid(text.data(), id);
    std::erase(text, '-');
    return text;
}
inline std::string unique_name() {
    message_id id;
    make_uuid(id.data());
    return hex_of(id.data());
}

// The ids of the positions in one log: "mq", six bytes of a hash of its name, the position in eight. No UUIDv7 begins so before the year 5700.
class position_ids {
public:
    // log: what tells it from all others, such as cluster, topic and partition.
    explicit position_ids(std::string_view log = {}) {
        const message_id hash = id_from_text(join("log ", log, " of a broker"));  // what follows the name mixes its end into every byte
        for (std::size_t i = 0; i < hash.size(); ++i) first_[2 + i % 6] ^= hash[i];
    }
    message_id at(std::uint64_t position) const noexcept {
        message_id id = first_;
        sdk::detail::put8_be(id.data() + 8, position);
        return id;
    }
    // For a log whose name can be reused: a hash of the record's time replaces the three high bytes of the position, which are
    // otherwise zero. The deduplication middleware relies on this layout to find keys that were stored without the time.
    message_id at(std::uint64_t position, std::int64_t time) const noexcept {
        const std::uint64_t hash = static_cast<std::uint64_t>(time) * 0x9e3779b97f4a7c15 >> 40;
        return at(position ^ std::max<std::uint64_t>(hash, 1) << 40);
    }
    static bool has_one(message_view message) noexcept { return message.id()[0] == 'm' && message.id()[1] == 'q'; }

private:
    message_id first_{'m', 'q'};
};

// Whether a publisher adds the id. By default a record that is copied from a log stays bit for bit what it was.
inline bool carries_id(message_view message, id_policy policy) noexcept {
    if (policy == id_policy::never || (policy == id_policy::automatic && position_ids::has_one(message))) return false;
    return message.has_id() && !message.metadata().get(id_header);
}

}  // namespace mqb::sdk::broker
