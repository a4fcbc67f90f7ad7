// Sends messages to SQS or SNS in batches of up to ten, with an outcome for each entry.
#pragma once

#include "sqs.hpp"

#include <mqb/sdk/broker/publisher.hpp>

#include <list>

namespace mqb::aws {

// A FIFO destination has one request at a time, which keeps the order. The entries of a request can fail separately, so in an
// ordered route it has at most one message of each group and lane, and a failure holds back all later requests.
class publisher final : public broker::publisher {
public:
    publisher(const sdk::context& made, const config& with);
    ~publisher() override { stop(); }
    static sdk::promises promise(const config& with);

private:
    void open() override;
    void close() noexcept override;
    void interrupt() noexcept override { state_.is_interrupted = true; }
    void serve() override;
    pollfd watched() override { return service_->network().watched(); }
    bool publish(broker::ticket number, sdk::message_view message) override;
    void flush() override;

    struct batch {
        std::string address;  // the URL of a queue or the ARN of a topic
        std::vector<entry> entries = {};
        std::size_t bytes = 0;
        bool is_closed = false;
        std::optional<service::call> call = {};
        std::set<std::pair<std::uint64_t, std::string>> groups = {};  // with their lanes, in an ordered route
    };

    std::string resolve(const std::string& name);
    const std::string& address_of(sdk::message_view message);
    void report_repeats(const batch& done);
    void finish(std::list<batch>::iterator done);
    void throttle(broker::ticket number, std::string_view reason);
    void return_waiting_batches();
    void retry(const batch& failed, broker::ticket number, std::string_view reason);
    void take_results(const batch& done, const std::vector<entry_result>& results);

    config config_;
    endpoint_state state_;
    std::unique_ptr<service> service_;
    broker::destination destination_{host(), config_.is_sns() ? "topic_arn" : "queue", config_.destination()};
    broker::destination_cache<std::string> addresses_{config_.max_destinations};
    std::string fixed_address_;
    std::list<batch> batches_;             // in the order of their messages
    std::optional<sdk::failure> failure_;  // thrown when the running requests have ended, so that their messages are not sent twice
    std::vector<broker::ticket> blamed_;   // for `failure_`, which counts as an attempt of theirs
    bool has_warned_of_group_ = false, has_reported_repeats_ = false;
    broker::omissions left_out_{host()};
};

}  // namespace mqb::aws
