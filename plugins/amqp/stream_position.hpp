// How far an input has read a RabbitMQ stream. The broker stores no position for AMQP clients, so it is kept in the state directory.
#pragma once

#include "config.hpp"
#include "field.hpp"

#include <mqb/sdk/checkpoint_control.hpp>
#include <mqb/sdk/unique_fd.hpp>

namespace mqb::amqp {

struct stream_offset {
    std::int64_t offset = 0;
    std::optional<std::uint32_t> predecessor;  // the fingerprint of the message at `offset - 1`
    bool operator==(const stream_offset&) const = default;
};

// The file has lines of 32 bytes, overwritten in place. The first is `offset N`, or `time SECONDS` before the first message. The second
// is optional: `N FINGERPRINT`, which counts only if N is that offset. Threads: one. Errors: bad_config.
class stream_position {
public:
    stream_position(const sdk::context& made, const config& with);

    bool is_persistent() const noexcept { return !path_.empty(); }
    // The stored position, or else the option `start`, as a value of x-stream-offset.
    amqp_field_value_t resume();
    const std::optional<stream_offset>& stored_offset() const noexcept { return stored_offset_; }
    void save(const stream_offset& next);
    // To the beginning of the stream.
    void rewind() { save_time(0); }
    // For `mqbridge checkpoint`.
    sdk::checkpoint_reports handle(const sdk::checkpoint_request& request);

private:
    std::string read() const;
    void load();
    void log_start() const;
    void save_time(std::int64_t seconds);
    void write(std::string lines, std::string_view second_line = {});

    const sdk::host_ref host_;
    const config& config_;
    const std::string route_;
    std::string path_;
    sdk::unique_fd file_;
    std::optional<broker::start_position> saved_;
    std::optional<stream_offset> stored_offset_;  // and not one that the route file asks for
    bool has_logged_start_ = false;
};

}  // namespace mqb::amqp
