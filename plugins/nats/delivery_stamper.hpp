// Stamps the messages of a durable consumer for exactly-once delivery.
#pragma once

#include "jetstream.hpp"

#include <mqb/sdk/log_source.hpp>
#include <mqb/sdk/positions_control.hpp>

namespace mqb::nats {

// A position is a stream sequence. The incarnation is the stream's pinned identity with the consumer's filters, because a floor also
// covers the messages that those leave out.
//
// The floor follows this input's acknowledgements, and the server's where other clients leave gaps. The server's floor also passes
// messages that the stream has discarded, so it counts only up to the first one that this input holds.
// Threads: one. Errors: disconnected if the stream was recreated, and as for jetstream.
class delivery_stamper {
public:
    explicit delivery_stamper(const config& options);

    void attach(const stream_info& stream, const consumer_info& reader, std::string_view pinned_identity);
    void note_arrival(const delivery& delivered);
    // `is_final`: it will not be redelivered.
    void note_release(const delivery& delivered, bool is_final);

    // Whether verify() must precede the next stamp.
    [[nodiscard]] bool is_due() const;
    // `reader` must be older than `stream`, and the messages that arrived before it must have been noted.
    void verify(const consumer_info& reader, const stream_info& stream);
    void stamp(const delivery& delivered, sdk::added_message added);
    // Throws rejected if the gap is in another log.
    void require_own(const sdk::position_gap& gap) const;

private:
    std::string source_;
    const std::uint16_t flags_ = sdk::reader_flags(source_) | sdk::selection_flag;
    std::string log_;
    std::string stream_identity_;
    std::string incarnation_;
    std::map<std::uint64_t, std::uint64_t> begins_;  // of the messages that this input holds, by sequence
    sdk::floor_tracker floor_;
    delivery previous_;
    broker::clock::time_point trusted_until_;
    std::size_t settled_above_floor_ = 0;  // since the last verification
    sdk::stamp_writer writer_;
};

}  // namespace mqb::nats
