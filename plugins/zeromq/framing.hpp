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
    // Unless it is strict, it reads frames that do not have the format as data.
    frame_reader(sdk::host_ref host, bool is_strict) : left_out_(host), is_strict_(is_strict) {}

    // The frames are borrowed until next() is false. `payload_index` is less than their number; the default is the last.
    void begin(framing format, frame_views body, std::optional<std::size_t> payload_index = {});
    // One broken record.
    void begin_broken(frame_views body, std::string why);
    bool next();

    broker::arrival head;
    std::string_view payload;

private:
    void read_envelope();
    bool read_metadata_frame(std::string_view frame, std::size_t later_frames);
    void keep_parts(frame_views parts, std::size_t payload_index);

    broker::omissions left_out_;
    const bool is_strict_;
    std::optional<std::size_t> payload_index_;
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
    void add_part(sdk::metadata_view metadata, std::size_t index);

    std::vector<std::string_view> views_;
    std::deque<std::string> kept_;
};

// Counts the headers and frames of the message that the format cannot carry.
void count_left_out(framing format, sdk::message_view message, broker::omissions& left_out);

// To the items of a JSON array, without its brackets.
void append_item(std::string& items, sdk::message_view message);

}  // namespace mqb::zeromq
