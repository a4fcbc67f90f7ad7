// Sends an input's replies, with a producer that the first reply of a connection creates.
#pragma once

#include "../client.hpp"
#include "../record.hpp"
#include "../record_sizes.hpp"
#include "input_thread.hpp"

#include <set>

namespace mqb::kafka {

// Replies are numbered from 1, across connections. Threads: that of the input.
class reply_producer {
public:
    reply_producer(sdk::host_ref host, const config& options, const input_thread& thread)
        : host_(host), config_(options), thread_(thread) {}

    // Throws rejected for a reply that cannot be sent, and disconnected.
    void send(sdk::message_view question, sdk::message_view answer, const broker::doorbell& bell);
    // Reads the delivery reports, and waits so long for each. True: no reply is in flight.
    bool await_reports(int timeout_ms);
    void close() noexcept;

    [[nodiscard]] std::uint64_t last_number() const noexcept { return last_number_; }
    [[nodiscard]] bool has_in_flight_up_to(std::uint64_t number) const noexcept {
        return !in_flight_.empty() && *in_flight_.begin() <= number;
    }
    // The producer has reported an error since the last check_credentials().
    [[nodiscard]] bool has_error() const noexcept { return has_error_; }
    // After an error, throws disconnected if the credentials have been replaced.
    void check_credentials() {
        if (std::exchange(has_error_, false)) client_->require_current_credentials();
    }

private:
    const sdk::host_ref host_;
    const config& config_;
    const input_thread& thread_;
    std::optional<client> client_;
    record_writer writer_{host_, config_};
    std::set<std::uint64_t> in_flight_;  // by their numbers
    unconfirmed_records sizes_;
    std::uint64_t last_number_ = 0;
    bool has_error_ = false;
};

}  // namespace mqb::kafka
