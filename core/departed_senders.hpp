// The unsettled messages of a route whose senders no longer wait for a reply.
#pragma once

#include "core/message.hpp"

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::core {

// The control that passes a departure on to an output.
inline constexpr std::string_view sender_gone_control = "sender.gone";
// A response with this metadata key carries a message that the output has removed from its source.
inline constexpr std::string_view consumed_message_key = "mqb.reader.message_id";
// Stands in place of an endpoint's path in the dead letter of such a response.
inline constexpr std::string_view undeliverable_reply_path = "reply";

// The ledger adds and removes the messages, and the links of responding outputs listen. Used by one route.
class departed_senders {
public:
    using message_id = decltype(message::id);

    class listener {
    public:
        virtual void on_departure(const message_id& id) = 0;

    protected:
        ~listener() = default;
    };

    [[nodiscard]] static std::optional<message_id> parse_id(std::string_view uuid);
    // The JSON request of the control.
    [[nodiscard]] static std::string request_for(const message_id& id);

    void subscribe(listener& subscriber) { listeners_.push_back(&subscriber); }
    void unsubscribe(listener& subscriber) { std::erase(listeners_, &subscriber); }

    void add(const message_id& id);
    // Returns whether the message was present.
    bool remove(const message_id& id) { return ids_.erase(id) != 0; }
    [[nodiscard]] bool contains(const message_id& id) const { return ids_.contains(id); }
    [[nodiscard]] bool empty() const noexcept { return ids_.empty(); }

private:
    std::set<message_id> ids_;
    std::vector<listener*> listeners_;
};

}  // namespace mqb::core
