// Reads a message as a change of a table, in two steps, because the table that it names can decide how its values are decoded.
#pragma once

#include "change.hpp"

#include <mqb/sdk/message.hpp>

#include <memory>

namespace mqb::changes {

// Results are valid until the next `read`, and while the message is. Errors: rejected. Threads: one.
class reader {
public:
    // `warn` is told once about each kind of value that was decoded on an assumption.
    explicit reader(format expected, std::function<void(const std::string&)> warn = {}, event_settings settings = {});
    ~reader();

    // In the row format, this looks only at the metadata.
    const change& read(sdk::message_view message);
    // The values of the message that was read last. A further call, as after the table was altered, replaces the result.
    const row_values& values(const target& table = {});
    // The key that a tombstone for that message would have, with a single value under the name `column`. Empty if there is none.
    std::string_view tombstone_key(std::string_view column);

private:
    class state;
    std::unique_ptr<state> state_;
};

}  // namespace mqb::changes
