#include "config.hpp"

namespace mqb::memory {

void config::check(std::uint32_t side) const {
    const bool is_socket = where().is_socket();
    if (request_reply && is_socket) throw sdk::bad_config("request_reply: is not supported on a socket; use an in-process channel");
    if (subscribe_mode && is_socket) throw sdk::bad_config("subscribe_mode: is not supported on a socket");
    if (subscribe_mode && request_reply) throw sdk::bad_config("request_reply: cannot be combined with subscribe_mode; remove one of them");
    if (request_reply && ack)
        throw sdk::bad_config("ack: cannot be combined with request_reply, which already waits for the input; remove ack");
    (void)side;
}

}  // namespace mqb::memory
