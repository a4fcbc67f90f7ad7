// The JSON requests and answers of the RPC server (docs/components/ibm-mq.md#rpc-access-to-ibm-mq).
#pragma once

#include "reply_address.hpp"

#include <atomic>
#include <memory>

namespace mqb::ibmmq::rpc {

enum class operation : std::uint8_t { open, send, receive, call, reply, commit, backout };

struct request {
    operation what = operation::send;
    std::string conversation;                       // empty: none
    std::string body;                               // of the message to put
    std::optional<std::string> correlation_id, id;  // id: repeated in the response
    reply_address requester;                        // of a `reply`
    std::chrono::milliseconds wait{};               // for a message; that of a `call` starts at its put
    broker::clock::time_point deadline;             // of the wait of a `receive`
    // Ends the wait for a message. A put is still made.
    std::shared_ptr<std::atomic<bool>> is_caller_gone = std::make_shared<std::atomic<bool>>(false);
    // Set by a backout of its conversation.
    std::shared_ptr<std::atomic<bool>> is_wait_ended = std::make_shared<std::atomic<bool>>(false);

    bool may_wait() const {
        if (*is_caller_gone) return false;
        return what == operation::call || (what == operation::receive && broker::clock::now() < deadline);
    }
};

// Throws rejected. `out` has the id even then, if the request is JSON.
void parse_request(std::string_view json, const config& with, request& out);

struct error_code {
    std::string_view name;
    int http_status;
};
namespace errors {
inline constexpr error_code bad_request{"bad_request", 400}, unknown_conversation{"unknown_conversation", 404},
    conversation_expired{"conversation_expired", 410}, conversation_ended{"conversation_ended", 410}, rejected{"rejected", 422},
    too_many_conversations{"too_many_conversations", 429}, too_many_waiting{"too_many_waiting", 429},
    unreadable_message{"unreadable_message", 502}, misconfigured{"misconfigured", 502}, unavailable{"unavailable", 503},
    outcome_unknown{"outcome_unknown", 503}, timeout{"timeout", 504};
}  // namespace errors

class answer {
public:
    explicit answer(std::string_view status = "ok") { text("status", status); }
    answer(const error_code& code, std::string_view reason);

    answer& text(std::string_view key, std::string_view value);
    answer& json(std::string_view key, std::string_view value);

    std::string body() const { return members_ + '}'; }
    int http_status() const noexcept { return http_status_; }
    const std::string& error() const noexcept { return error_; }  // empty on success

    std::string consumed_id;              // of the message whose get this call has committed
    bool is_abandoned = false;            // the caller had gone, so no message was taken
    bool depends_on_length_unit = false;  // which is not set, and the record has characters of several bytes

private:
    std::string members_, error_;
    int http_status_ = 200;
};

}  // namespace mqb::ibmmq::rpc
