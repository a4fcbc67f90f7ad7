// The output: it sends messages as requests, several at a time, and reports each response as an outcome.
#pragma once

#include "client/circuit_breaker.hpp"
#include "client/request_builder.hpp"
#include "client/response_relay.hpp"
#include "header_reader.hpp"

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
        std::string unsent_reason;  // if the server as a whole has refused some of the messages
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
        sdk::message_view first_message() const noexcept { return (*messages.send->call)[messages.begin]; }
        sdk::message_id first_id() const noexcept;

        publisher& owner;
        slice messages;
        std::string body;
        std::uint64_t number = 0;  // for the circuit breaker
        bool wants_response = false;
        std::unique_ptr<response_relay> relay;
        std::list<delivery>::iterator place;
    };

    void start_requests();
    void start_request();
    void finish(delivery& one);
    void decide(delivery& one);
    void decide_failure(const delivery& failed);
    void decide_broken_stream(const delivery& failed);
    void decide_unsent(const delivery& failed);
    void decide_incomplete(const delivery& failed);
    void decide_refused_login(const delivery& failed);
    void decide_refused_own_login(const delivery& failed);
    void decide_denied(const delivery& failed);
    void decide_unavailable(const delivery& failed);
    void decide_rejected(const delivery& failed);
    void return_unsent(const delivery& failed, std::string reason) const;
    void note_success(const delivery& finished);
    void note_failure(const delivery& failed, bool blames_server);
    void back_off(const delivery& failed);
    void report_disconnected(int status, std::string_view reason);
    bool is_proxied(const delivery& request) const noexcept;
    void requeue(const slice& messages);
    void release_callers();
    void answer(const delivery& one);
    void cancel_send(std::uint64_t operation);
    void withdraw(const pending_send& send, const std::function<void(const sdk::send_call&, std::uint32_t)>& set_outcome);
    static void conclude(const slice& messages, const std::function<void(const sdk::send_call&, std::uint32_t)>& set_outcome);

    session session_;
    std::optional<request_builder> builder_;
    std::uint64_t builder_generation_ = 0;  // of the session's secrets
    header_reader headers_;
    circuit_breaker breaker_;
    const bool has_callers_;  // a sender waits for each message, and repeats it after a failure
    mqb_publisher* const stream_target_;
    std::deque<slice> waiting_;
    std::list<delivery> running_;
    std::string backoff_reason_;
    std::optional<int> outage_status_;  // with which the output has reported itself disconnected
    bool is_starting_ = false;
};

}  // namespace mqb::http
