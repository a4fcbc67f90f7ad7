// One accepted request, from its header to its response.
#pragma once

#include "codec/compression.hpp"
#include "formats/format.hpp"
#include "item_splitter.hpp"
#include "net/event_loop.hpp"
#include "net/inbox.hpp"
#include "server/message.hpp"

namespace mqb::http {

class service;

// What the route made of one message.
struct outcome {
    response answer;  // for a request that consists of this message alone
    bool is_reply = false;
};

// Threads: that of the listener.
class exchange : public std::enable_shared_from_this<exchange> {
public:
    struct setup {
        std::shared_ptr<service> owner;
        responder* to = nullptr;
        std::int32_t stream = 0;
        net::incoming message;  // without a payload
        codec::compression coding = codec::compression::none;
    };

    explicit exchange(setup with);
    virtual ~exchange() = default;

    // From the connection. It stops reading while the exchange is paused.
    void on_body(std::string_view data);
    void on_end();
    virtual bool is_paused() const noexcept { return false; }
    void tick(net::clock::time_point now);
    // The client has gone, or its request is malformed.
    void abandon();
    // The client has closed at least its sending side. Its messages are still delivered, and it still gets the response.
    void on_hangup();

    // From the service.
    void settle(std::uint64_t index, outcome result);
    // The route does not have this message any more, or will never get it.
    virtual void forget(std::uint64_t index) noexcept = 0;
    virtual std::vector<sdk::message_id> unsettled_ids() const = 0;
    // One slice of deferred work. False if it needs another before any other exchange gets one.
    virtual bool work() = 0;
    void finish(response answer);
    // The client has been told of a failure or has gone, so messages that are still queued need not be delivered.
    bool is_withdrawn() const noexcept { return is_finished() && !has_succeeded_; }

protected:
    static constexpr std::size_t slice_bytes = 256 << 10;  // how much is decompressed before other requests get a turn

    virtual void add_data(std::string_view data) = 0;
    virtual void complete() = 0;
    virtual void add_outcome(std::uint64_t index, outcome result) = 0;
    virtual bool is_waiting_for_route() const noexcept = 0;
    virtual void release_memory() noexcept = 0;

    bool is_finished() const noexcept { return to_ == nullptr; }
    // Sets this request's share of the memory budget. False if the budget is used up: the request is then answered.
    bool reserve(std::size_t bytes);
    // Appends to a body that is kept whole, or answers the request if that exceeds a limit.
    void collect(std::string& body, std::string_view data, std::uint64_t announced_bytes);
    void resume_reading();
    void restart_timeout();

    const std::shared_ptr<service> owner_;
    net::incoming message_;
    const codec::compression coding_;
    net::clock::time_point deadline_;
    bool is_complete_ = false;

private:
    void end();

    responder* to_;
    const std::int32_t stream_;
    std::size_t reserved_ = 0;
    bool has_succeeded_ = false, has_departed_ = false;
};

// The body is one message.
std::shared_ptr<exchange> make_whole_request(exchange::setup with, const request_head& head);
// Each item of the body is a message.
std::shared_ptr<exchange> make_streamed_request(exchange::setup with, const request_head& head, item_format format);
// Each record of the body is a message. The format belongs to the request's service.
std::shared_ptr<exchange> make_formatted_request(exchange::setup request, const request_head& head, formats::format& format);

}  // namespace mqb::http
