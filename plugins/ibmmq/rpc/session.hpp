// One connection of the RPC server. It serves one conversation, or any number of calls outside conversations.
#pragma once

#include "../connection.hpp"
#include "../message.hpp"
#include "protocol.hpp"

namespace mqb::ibmmq::rpc {

// Threads: one, because an MQI handle belongs to the thread that made it. Destruction backs out.
class session {
public:
    session(sdk::host_ref host, config with, const user_exit& exits) : host_(host), config_(std::move(with)), exits_(exits, config_) {}

    // Throws as failure_of.
    void connect();
    // The queue manager's code page. Needs connect(), and throws as it does.
    int inquire_ccsid();
    // Blocks. A wait for a message ends soon after `is_cancelled` is set.
    answer execute(const request& call, const std::atomic<bool>& is_cancelled);
    // False once the unit of work is lost. A conversation cannot continue then.
    bool is_connected() const noexcept { return connection_.has_value(); }

private:
    answer attempt(const request& call, const std::atomic<bool>& is_cancelled);
    answer failed(const request& call, const sdk::failure& why);
    wire_message& message_for(const request& call);
    MQMD put(const request& call);
    MQMD put_reply(const request& call);
    completion get_by_long_id(std::string_view id, MQGMO& options, wire_message& message);
    bool has_long_id(const wire_message& message, completion got, std::string_view id);
    std::string read_parameters(std::size_t received_size);
    void note_record(std::string_view utf8, std::size_t encoded_size);
    std::optional<answer> get(const request& call, const MQMD& match, const std::atomic<bool>& is_cancelled);
    answer describe(wire_message& message, const MQGMO& options, completion got);
    void commit();

    const sdk::host_ref host_;
    config config_;
    user_exit exits_;
    message_reader reader_{host_, config_};
    message_writer writer_{host_, config_};
    std::optional<connection> connection_;
    MQHOBJ input_ = MQHO_NONE, output_ = MQHO_NONE;
    std::optional<MQHOBJ> browsed_input_;  // opened on demand, because it needs another authority
    bool depends_on_length_unit_ = false;
    bool may_have_committed_ = false;  // during the current call
};

}  // namespace mqb::ibmmq::rpc
