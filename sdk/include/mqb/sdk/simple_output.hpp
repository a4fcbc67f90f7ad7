// The base of an output that sends one message at a time and waits for its confirmation.
#pragma once

#include <mqb/sdk/blocking_publisher_edge.hpp>

#include <utility>

namespace mqb::sdk {

// Threads: one for each instance, on which every function runs. They may block and need no locks.
template <class Config>
class simple_output : public blocking_publisher {
public:
    simple_output(const context& context, Config settings) : blocking_publisher(context), settings_(std::move(settings)) {}
    virtual ~simple_output() = default;

    // At least once. If the destination does not confirm messages, hide this with one that adds unconfirmed().
    static promises promise(const Config& /*settings*/) { return promises().ordered(); }

    // Does the whole set-up, at the start and after each lost connection.
    virtual void connect() = 0;
    // Returns when the destination has the message. `rejected` refuses this message, and `retry_later` says that it was not sent.
    // After any other exception, it may have arrived.
    virtual void publish(message_view message) = 0;

    [[nodiscard]] const Config& settings() const noexcept { return settings_; }

    // ---- for the edge ----
    status send(send_call& call) {
        for (const message_view message : call) {
            if (should_stop()) return status::cancelled;
            send_one(call, message);
        }
        return status::done;
    }

private:
    void send_one(const send_call& call, message_view message) {
        call.uncertain(message.index());
        try {
            publish(message);
            call.done(message.index());
        } catch (const failure& error) {
            if (error.answer == status::retry) call.unsent(message.index());
            if (error.answer != status::rejected) throw;
            call.refused(message.index(), error.what());
        }
    }

    Config settings_;
};

}  // namespace mqb::sdk
