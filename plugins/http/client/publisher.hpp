// The output: it sends messages as requests, several at a time, and reports each response as an outcome.
#pragma once

#include "client/request_builder.hpp"
#include "client/response_relay.hpp"

#include <mqb/sdk/promises.hpp>
#include <mqb/sdk/publisher.hpp>

namespace mqb::http {

// Threads: the public functions hand their work to the session's thread, which owns the private state.
class publisher final : public sdk::publisher {
public:
    publisher(const sdk::context& made, const config& with);
    ~publisher() { session_.close(); }
    static sdk::promises promise(const config& with);

    void connect() { session_.open(); }
    sdk::status send(sdk::send_call& call);
    sdk::status control(sdk::control_call& call);
    void cancel(std::uint64_t operation);

private:
    struct pending_send {
        sdk::operation<sdk::send_call> call;
        std::uint64_t id = 0;
        std::uint32_t undecided = 0;  // messages without an outcome
        bool is_cancelled = false;
    };
    // Consecutive messages of one send.
    struct slice {
        std::shared_ptr<pending_send> send;
        std::uint32_t begin = 0, end = 0;
    };
    // One request, from its start to the outcome of its messages.
    struct delivery final : authenticated_call {
        explicit delivery(publisher& of) : owner(of) {}
        bool on_data(std::string_view data) override;
        void on_result() override;
        void start_relay();

        publisher& owner;
        slice messages;
        std::string body;
        bool wants_response = false;
        std::unique_ptr<response_relay> relay;
        std::list<delivery>::iterator place;
    };

    void start_requests();
    void start_request();
    void finish(delivery& one);
    void decide(delivery& one);
    void decide_failure(delivery& one);
    void answer(const delivery& one) const;
    void cancel_send(std::uint64_t operation);
    void withdraw(const pending_send& send, const std::function<void(const sdk::send_call&, std::uint32_t)>& set_outcome);
    static void conclude(const slice& messages, const std::function<void(const sdk::send_call&, std::uint32_t)>& set_outcome);

    session session_;
    request_builder builder_;
    mqb_publisher* const stream_target_;
    std::deque<slice> waiting_;
    std::list<delivery> running_;
    http_client::clock::time_point not_before_;  // after a 429 with Retry-After
    bool is_starting_ = false;
};

}  // namespace mqb::http
