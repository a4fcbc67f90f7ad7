#include "socket_driver.hpp"

namespace mqb::nats {

namespace {

// The callbacks keep no other state, because the library's threads can call them after the driver is gone.
thread_local int newest_socket = -1;
thread_local broker::doorbell* awaiting_bell = nullptr;

natsStatus on_attach(void** /*state*/, void* /*loop*/, natsConnection* /*handle*/, natsSock socket) {
    newest_socket = socket;
    return NATS_OK;
}

// What the library's own threads buffer, such as the PING of a drain, is written in the endpoint's next turn.
natsStatus on_interest(void* /*state*/, bool is_added) {
    if (is_added && awaiting_bell != nullptr) awaiting_bell->ring();
    return NATS_OK;
}

natsStatus on_detach(void* /*state*/) { return NATS_OK; }

}  // namespace

// With an event loop, SendAsap only omits the flusher thread: the library still buffers until write().
natsStatus socket_driver::prepare(natsOptions* options) {
    static char unused_loop = 0;
    natsStatus status = natsOptions_SetSendAsap(options, true);
    if (status == NATS_OK) status = natsOptions_SetPingInterval(options, 0);
    if (status != NATS_OK) return status;
    return natsOptions_SetEventLoop(options, &unused_loop, on_attach, on_interest, on_interest, on_detach);
}

int socket_driver::attached_socket() noexcept { return newest_socket; }

pollfd socket_driver::watched() const noexcept {
    const int buffered = natsConnection_Buffered(handle_);
    return {socket_, static_cast<short>(buffered > 0 ? POLLIN | POLLOUT : POLLIN), 0};
}

bool socket_driver::read() noexcept {
    pollfd readable{socket_, POLLIN, 0};
    if (::poll(&readable, 1, 0) <= 0 || natsConnection_IsClosed(handle_)) return false;
    natsConnection_ProcessReadEvent(handle_);
    silence_.restart();
    has_pinged_ = false;
    return true;
}

void socket_driver::write() noexcept {
    if (natsConnection_Buffered(handle_) > 0) natsConnection_ProcessWriteEvent(handle_);
}

bool socket_driver::exchange(broker::clock::time_point deadline) noexcept {
    write();
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - broker::clock::now());
    if (left.count() <= 0 || natsConnection_IsClosed(handle_)) return false;
    pollfd events = watched();
    ::poll(&events, 1, static_cast<int>(left.count()));
    read();
    return true;
}

bool socket_driver::keep_alive() noexcept {
    if (broker::clock::now() < next_keep_alive()) return true;
    if (std::exchange(has_pinged_, true)) return false;
    natsConnection_FlushTimeout(handle_, 1);  // only buffers the PING, and times out
    write();
    silence_.restart();
    return true;
}

void socket_driver::drive_until(const std::atomic<bool>& is_done, const broker::doorbell& bell) noexcept {
    while (!is_done && !natsConnection_IsClosed(handle_)) {
        std::array<pollfd, 2> events{{{bell.descriptor(), POLLIN, 0}, watched()}};
        ::poll(events.data(), events.size(), -1);
        if (events[0].revents != 0) bell.reset();
        read();
        write();
    }
}

natsStatus socket_driver::await(const std::function<natsStatus()>& call) {
    std::atomic<bool> is_done = false;
    broker::doorbell bell;
    std::thread helper = sdk::start_thread([&] { drive_until(is_done, bell); });
    awaiting_bell = &bell;
    const natsStatus status = call();
    awaiting_bell = nullptr;
    is_done = true;
    bell.ring();
    helper.join();
    return status;
}

}  // namespace mqb::nats
