// Sends the items of a streamed response to the endpoint `stream_response_to`, and pauses the response while that endpoint is busy.
#pragma once

#include "client/session.hpp"
#include "http_pages/stream_decoder.hpp"
#include "item_splitter.hpp"
#include "net/inbox.hpp"

#include <mqb/publisher.h>
#include <mqb/sdk/outgoing.hpp>

namespace mqb::http {

// Threads: that of the session. It must stay in place until `on_end` is called.
class response_relay {
public:
    response_relay(session& through, authenticated_call& call, mqb_publisher& target, item_format format, sdk::metadata_block metadata,
                   std::function<void()> on_end);

    // As transfer::on_data.
    bool on_data(std::string_view data);
    // The transfer has ended. Sends the last items and the end marker, and then calls `on_end`.
    void finish();
    void cancel();

    // Why the stream is incomplete, or an empty string.
    const std::string& error() const noexcept { return error_; }
    // Some of the stream may have been delivered, or an item was rejected, so a retry would not help.
    bool is_final() const noexcept { return is_final_; }

private:
    void take_items();
    void add_item(item one, bool is_end, bool is_error = false);
    void send();
    void on_sent();
    void close_stream();

    session& session_;
    authenticated_call& call_;
    mqb_publisher& target_;
    std::optional<http_pages::stream_decoder> decoder_;
    item_splitter splitter_;
    const sdk::metadata_block metadata_;
    const std::function<void()> on_end_;
    std::deque<net::incoming> items_;  // of the next or the running send
    std::vector<mqb_message> messages_;
    std::vector<mqb_outcome> outcomes_;
    sdk::outgoing<mqb_send> sending_;
    std::uint64_t count_ = 0;
    std::string error_;
    bool is_sending_ = false, is_finished_ = false, is_closed_ = false, is_cancelled_ = false, is_final_ = false;
};

}  // namespace mqb::http
