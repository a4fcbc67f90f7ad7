// Follows the deliveries of a RabbitMQ stream: resumes at the saved position, and reports discarded messages and a replaced stream.
#pragma once

#include "connection.hpp"
#include "stream_position.hpp"

namespace mqb::amqp {

// A stream has no identity in AMQP, and a consumer beyond its end just waits. The reader therefore resumes at the last settled message
// and compares it with the saved fingerprint.
//
// States:
//   verifying  That message has not arrived yet.
//   suspect    It still has not, although another consumer has received an earlier one. After a further wait the stream counts as shorter.
//   empty      No other consumer has received one either. The first delivery decides.
//   reading    Each delivery should have the next offset.
// Threads: one. Errors: bad_config for the position file; disconnected if the stream must be read from its beginning.
class stream_reader {
public:
    stream_reader(const sdk::context& context, const config& options, const connection& main)
        : host_(context.host()), config_(options), main_(main), position_(context, options) {}

    stream_position& position() noexcept { return position_; }
    // The value of x-stream-offset for a new consumer. Deliveries of earlier consumers are forgotten.
    amqp_field_value_t resume();
    // Where another consumer continues, once a message has been accepted.
    amqp_field_value_t next_offset() const { return {AMQP_FIELD_KIND_I64, {.i64 = next_.value().offset}}; }
    // Returns false for a message that was settled before.
    bool accept(const incoming& delivery, std::int64_t offset);
    // Call it when the connection has nothing to read.
    void note_silence();
    bool is_verifying() const noexcept { return state_ == state::verifying || state_ == state::suspect; }
    void settled(std::uint64_t tag) { unsettled_.erase(tag); }
    // Saves the position of the oldest unsettled message, or of the next one.
    void save();

private:
    enum class state { verifying, suspect, empty, reading };

    void report_skipped(std::int64_t offset);
    [[noreturn]] void start_again();
    std::optional<std::int64_t> probe_first_offset();

    const sdk::host_ref host_;
    const config& config_;
    const connection& main_;
    stream_position position_;
    state state_ = state::reading;
    broker::pace waited_;
    std::optional<stream_offset> next_;                 // behind the last delivery
    std::map<std::uint64_t, stream_offset> unsettled_;  // by delivery tag
    std::int64_t reported_until_ = 0, largest_hole_ = 0;
};

std::optional<std::int64_t> offset_of(const incoming& delivery);

}  // namespace mqb::amqp
