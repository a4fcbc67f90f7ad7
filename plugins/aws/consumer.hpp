// Receives from an SQS queue, and keeps each message invisible until it is settled.
#pragma once

#include "queue_identity.hpp"
#include "sqs.hpp"
#include "support/id_stamper.hpp"

#include <mqb/sdk/broker/consumer.hpp>
#include <mqb/sdk/promises.hpp>

#include <deque>

namespace mqb::aws {

// A receipt numbers the messages that were received.
class consumer final : public broker::consumer<std::uint64_t> {
public:
    consumer(const sdk::context& made, const config& with);
    ~consumer() override { stop(); }
    static sdk::promises promise(const config& with);

    sdk::status control(sdk::control_call& call);

private:
    void open() override;
    void close() noexcept override;
    void interrupt() noexcept override { state_.is_interrupted = true; }
    void serve() override;
    pollfd watched() override { return service_->network().watched(); }
    void try_permissions() override;
    void take(sdk::batch& to, std::vector<std::uint64_t>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override;
    bool record(const std::uint64_t& of, const sdk::settle_entry& entry) override;
    void reply(const std::uint64_t& /*of*/, sdk::message_view /*question*/, sdk::message_view /*answer*/) override {}
    void give_back(const std::uint64_t& of) override;
    void flush() override;
    std::optional<std::uint64_t> lag() override;

    struct held_message {
        std::string handle;
        broker::clock::time_point extend_at;
    };

    json::value read_attribute(const char* name);
    void report_retention();
    void check_identity_after_pause();
    void start_polls(bool drains);
    void finish_poll(service::call& done);
    void extend_visibility();
    void add_message(const json::value& message, sdk::batch& to);
    void release(std::uint64_t receipt, std::uint64_t delay_seconds);
    void run_batches(std::string_view action, json::array entries);
    void report_failed_entry(std::string_view action, std::string_view code);

    config config_;
    queue_identity identity_;
    support::id_stamper stamper_;
    endpoint_state state_;
    std::unique_ptr<service> service_;
    std::string queue_url_;
    std::chrono::seconds visibility_{};
    std::vector<service::call> polls_;
    std::size_t wanted_polls_ = 1;
    broker::clock::time_point next_poll_, last_polled_;
    bool is_empty_ = false, has_warned_ = false;
    bool reports_retention_ = false;  // once
    std::deque<std::pair<std::uint64_t, json::value>> backlog_;
    std::map<std::uint64_t, held_message> held_;  // in the backlog or unsettled
    std::uint64_t received_ = 0;
    json::array deletions_, releases_;
    broker::pace extended_;
    broker::arrival head_;
    broker::omissions left_out_{host()};
    sdk::checkpoint_control checkpoints_;
};

}  // namespace mqb::aws
