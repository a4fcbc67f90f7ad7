// What a sink implements: the request for consecutive messages, and their outcomes from the response.
#pragma once

#include "http_sink/session.hpp"

#include <mqb/sdk/send_call.hpp>

namespace mqb::http_sink {

class dispatcher;

// What happens next to a batch. "The rest" are its messages that have no outcome yet.
struct [[nodiscard]] step {
    enum class action { send, confirm, reject, throttle, hold, stop, split, uncertain, restart, incomplete, by_status, suspect, by_items };

    // Sends batch::request as it is. batch::send prepares the usual request.
    static step send() { return {action::send}; }
    // The rest are delivered.
    static step confirm() { return {action::confirm}; }
    // The rest are dead letters. A batch of combined sends is split instead.
    static step reject(std::string text) { return {action::reject, std::move(text)}; }
    // The server is busy. The output backs off, and the rest are sent again without counting towards max_deliveries.
    static step throttle(std::string text) { return {action::throttle, std::move(text)}; }
    // The same for an outage or a missing table; the output also reports itself disconnected.
    static step hold(std::string text) { return {action::hold, std::move(text)}; }
    // As hold, but one message may be the cause. If the batch keeps failing, it is halved. A message that keeps failing while others
    // succeed counts towards max_deliveries.
    static step suspect(std::string text) { return {action::suspect, std::move(text)}; }
    // The route fails with a configuration error. The rest, and the messages of the send that are still waiting, stay unsent.
    static step stop(std::string text) { return {action::stop, std::move(text)}; }
    // Forgets all outcomes and encodes each half as a new batch. A single message is rejected.
    static step split(std::string text) { return {action::split, std::move(text)}; }
    // Forgets all outcomes. The messages may have arrived, and are sent again.
    static step uncertain(std::string text) { return {action::uncertain, std::move(text)}; }
    // Forgets all outcomes and encodes the messages as a new batch at once.
    static step restart() { return {action::restart}; }
    // Decides by response.failure, whatever the status.
    static step incomplete() { return {action::incomplete}; }
    // Decides by a status other than 2xx, as the `http` output does.
    static step by_status() { return {action::by_status}; }

    // Delays a send.
    step after(std::chrono::milliseconds time) const { return {next, reason, time}; }

    action next;
    std::string reason = {};
    std::chrono::milliseconds delay = {};
};

// A message whose item of a response has failed, and may succeed later.
struct deferral {
    std::string reason;
    std::uint32_t index = 0;
    int status = 0;            // 429 if the server is busy
    bool is_at_fault = false;  // the sink knows that the server accepts other messages
};

namespace detail {

struct pending_send;

// Consecutive messages of one send.
struct slice {
    std::shared_ptr<pending_send> send;
    std::uint32_t begin = 0, end = 0;
    bool ends_batch = false;  // keeps the halves of a split batch apart
};

// A slice within a batch.
struct part : slice {
    std::uint32_t offset = 0;  // the batch's index of its first message
};

}  // namespace detail

// It lives from encode() until a step other than send, so a derived class can keep state across several requests.
// Indexes count from the batch's first message. Threads: that of the session.
class batch : public authenticated_call {
public:
    std::uint32_t size() const noexcept { return size_; }
    sdk::message_view message(std::uint32_t index) const noexcept;
    // Keeps the first `count` messages, at least one. The others lose their outcomes and form the next batch.
    void take(std::uint32_t count);

    void confirm(std::uint32_t index) const noexcept;
    void reject(std::uint32_t index, std::string_view reason) const noexcept;
    // Counts towards max_deliveries. For a fault of the server, set no outcome and return step::throttle or step::hold.
    void retry(std::uint32_t index, std::string_view reason) const noexcept;
    bool has_outcome(std::uint32_t index) const noexcept;
    // Leaves it to the library whether the failure counts towards max_deliveries. Give the other messages outcomes, then end_items.
    void defer(deferral item) { deferrals_.push_back(std::move(item)); }
    step end_items(bool has_stored_item);

    bool wants_replies() const noexcept { return wants_replies_; }
    // Confirms a message with a reply, which by default has the message's metadata. A reply cannot be withdrawn, so check the whole
    // response first.
    void reply(std::uint32_t index, std::string_view payload, const sdk::metadata_block* metadata = nullptr) const;

    bool suggests_outage = false;  // the sink has found that a request which has worked now fails too

    std::string body;  // empty at first
    // The body exceeds max_request_bytes.
    bool is_overfull() const noexcept;
    // Prepares `request` with `body`, compressed as configured. `path` is as for session::url_of. Afterwards, the caller may add headers,
    // and must set request.keeps_headers if it needs those of the response.
    step send(std::string_view method, std::string_view path, std::string_view content_type = "application/json");

protected:
    // At first, the batch has all remaining messages of a send, or of several with policy::combines_sends.
    // An exception fails only the first one: permanently if it is sdk::rejected.
    virtual step encode() = 0;
    // For a complete response with status 2xx. An exception here or in decode_error means step::uncertain.
    virtual step decode() { return step::confirm(); }
    // For any other status that is not in reject_statuses. By default, 400, 409, 413, 415 and 422 split the batch, 500 is retried, and
    // the other statuses make it a suspect.
    virtual step decode_error();
    // For every result, including a failed connection. By default, it chooses between the functions above.
    virtual step evaluate();

    // True if the first message chooses the resource or the credentials, so that a refusal may concern only that message.
    virtual bool selects_target() const noexcept { return false; }
    virtual bool selects_credentials() const noexcept { return false; }

    // With keeps_order, what the message writes, such as a document's address. Behind a deferred message, only those with its target are
    // repeated. An empty string is a target of its own, and nothing stands for all targets.
    virtual std::optional<std::string> target_of(std::uint32_t /*index*/) const { return std::nullopt; }
    // For encode, with policy::keyed_concurrency. Note the key of every write, and call run_alone for a write that has none, that reads
    // or affects others, or whose repeat would do harm. A batch without keys runs alone too.
    bool wants_keys() const noexcept { return wants_keys_; }
    void note_key(std::string_view key);
    void run_alone() noexcept;
    // The only message is ahead of its turn, and is sent again later. If that could do harm, encode returns step::confirm.
    bool is_probe() const noexcept { return is_probe_; }

    // A batch with asynchronous work of its own overrides both, and calls batch::on_result when that work has ended.
    void on_result() override;
    virtual void on_cancel() {}
    bool is_cancelled() const noexcept;
    // The send of the first message.
    sdk::send_call whole_send() const noexcept { return locate(0).call; }

private:
    friend class dispatcher;

    struct location {
        sdk::send_call call;
        std::uint32_t index = 0;
    };

    void append(detail::slice messages);
    // Returns the messages from this index on to the queue, without outcomes.
    void requeue_from(std::uint32_t first);
    location locate(std::uint32_t index) const noexcept;
    // Also notes that the message gets an outcome.
    location mark(std::uint32_t index) const noexcept;
    void forget_outcomes(std::uint32_t first = 0) const noexcept;

    dispatcher* dispatcher_ = nullptr;
    std::vector<detail::part> parts_;  // in the order of sending
    std::vector<deferral> deferrals_;
    std::vector<std::size_t> key_hashes_;  // sorted after encode
    std::string compressed_body_;
    std::list<std::unique_ptr<batch>>::iterator place_;
    std::optional<http_client::clock::time_point> send_time_;  // of a delayed request
    http_client::clock::time_point start_time_;                // of the latest request
    std::uint64_t number_ = 0;                                 // for the circuit breaker
    std::uint32_t size_ = 0;
    std::uint32_t request_count_ = 0;
    mutable std::uint32_t marked_ = 0;  // no message from this index on has an outcome
    bool wants_replies_ = false, has_stored_item_ = false, is_probe_ = false;
    bool wants_keys_ = false;
    bool has_unread_result_ = false;  // it waits for earlier batches
};

}  // namespace mqb::http_sink
