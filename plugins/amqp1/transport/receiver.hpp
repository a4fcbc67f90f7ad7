// A link that receives encoded messages.
#pragma once

#include "link.hpp"

namespace mqb::amqp1 {

struct received_message {
    pn_delivery_t* delivery;  // valid until it is settled or its link is destroyed
    std::string bytes;
};

class receiver final : public link {
public:
    receiver(connection& transport, const link_settings& settings) : link(transport, settings, pn_receiver) {}

    // Before attach().
    void request_temporary_queue();
    void request_selector(std::string_view expression);
    // The selector that the server applies; empty if there is none.
    std::string_view remote_selector() const;

    // Raises the credit to this many messages, unless the difference is not worth a frame.
    void allow(std::size_t messages);
    // Widens the session's window, in which even a small message uses a whole frame. Narrowing it would refuse frames in transit.
    void allow_frames(std::size_t frames);
    // The next complete message. Does no I/O.
    std::optional<received_message> next();

    static void settle(pn_delivery_t* delivery, std::uint64_t outcome) {
        pn_delivery_update(delivery, outcome);
        pn_delivery_settle(delivery);
    }

private:
    std::string partial_;
};

}  // namespace mqb::amqp1
