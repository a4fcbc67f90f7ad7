// How far an input has read a RabbitMQ stream. The broker stores no position for AMQP clients, so it is kept in the state directory.
#pragma once

#include "config.hpp"
#include "field.hpp"

#include <mqb/sdk/unique_fd.hpp>

namespace mqb::amqp {

// The file has one line of 32 bytes, overwritten in place: `offset N`, or `time SECONDS` before the first message.
// Threads: one. Errors: bad_config.
class stream_position {
public:
    stream_position(const sdk::context& made, const config& with) : host_(made.host()), config_(with), directory_(made.directory()) {}

    bool is_persistent() const noexcept { return !directory_.empty(); }
    // The value of x-stream-offset for a new consumer. Deliveries of earlier consumers are forgotten.
    amqp_field_value_t resume();
    // Throws disconnected if the stream has been recreated and must be read from its beginning.
    void delivered(std::uint64_t tag, std::int64_t offset);
    void settled(std::uint64_t tag) { unsettled_.erase(tag); }
    // Stores the offset of the oldest unsettled message, or of the next one.
    void save();

private:
    void load();
    void write(std::string line);

    const sdk::host_ref host_;
    const config& config_;
    const std::string directory_;
    std::string path_;
    sdk::unique_fd file_;
    std::optional<broker::start_position> saved_;
    std::map<std::uint64_t, std::int64_t> unsettled_;  // offsets, by delivery tag
    std::optional<std::int64_t> next_;                 // after the last delivery of this consumer
    bool is_stored_offset_ = false;                    // and not one that the route file asks for
};

}  // namespace mqb::amqp
