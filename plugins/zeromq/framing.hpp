// framing: what the frames of a message on the wire mean, in each format.
#pragma once

#include "config.hpp"
#include "socket.hpp"

#include <mqb/sdk/broker/envelope.hpp>

#include <deque>

namespace mqb::zeromq {

inline constexpr std::string_view routing_id_key = "zeromq.routing_id";
// What a router with `ack` answers.
inline constexpr std::string_view ack_word = "ACK", nack_word = "NACK";

// The messages in one of the wire, one after the other. Threads: one.
class frame_reader {
public:
    explicit frame_reader(sdk::host_ref host) : left_out_(host) {}

    // The frames are borrowed until next() is false.
    void begin(framing format, frame_views body);
    // One broken record.
    void begin_broken(frame_views body, std::string why);
    bool next();

    broker::arrival head;
    std::string_view payload;

private:
    void keep_parts(frame_views parts);

    broker::omissions left_out_;
    framing format_ = framing::raw;
    frame_views rest_;
    std::vector<std::string_view> items_;  // of an array of envelopes
    std::string bytes_, broken_;
};

// Threads: one.
class frame_writer {
public:
    void clear() noexcept { views_.clear(), kept_.clear(); }
    void add(std::string bytes) { views_.push_back(kept_.emplace_back(std::move(bytes))); }
    // Borrows from the message. Throws rejected.
    void add(framing format, sdk::message_view message);
    frame_views all() const noexcept { return views_; }

private:
    std::vector<std::string_view> views_;
    std::deque<std::string> kept_;
};

// To the items of a JSON array, without its brackets.
void append_item(std::string& items, sdk::message_view message);

}  // namespace mqb::zeromq
