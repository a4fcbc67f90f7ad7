// connection: one handle of a queue manager, with its unit of work. Objects that are opened stay so until its end.
#pragma once

#include "user_exit.hpp"

namespace mqb::ibmmq {

MQOD queue_named(std::string_view name, std::string_view manager = {});
// Under syncpoint.
MQPMO put_options(MQLONG more = 0);

// Threads: the one that made it; the MQI takes no other. Every call blocks. Errors: as failure_of, where no completion is returned.
class connection {
public:
    connection(sdk::host_ref host, const config& with);
    connection(const connection&) = delete;
    // Backs out first: MQDISC would commit.
    ~connection();

    completion open(MQOD& what, MQLONG options, MQHOBJ& handle);
    // The managed queue of the topic of the configuration.
    completion subscribe(MQHOBJ& queue);
    // None: the object has no such attribute.
    std::optional<MQLONG> number_of(MQHOBJ object, MQLONG selector);
    std::optional<std::string> name_of(MQHOBJ object, MQLONG selector);

    // The descriptor of `to` says what to match. Its data are valid until the next get. One that is longer than `most` stays where it is, with 2080.
    completion get(MQHOBJ from, MQGMO& options, wire_message& to, user_exit& exits, std::size_t most = largest_message);
    completion put(MQHOBJ to, wire_message& message, MQPMO options) { return put_by(mqi_.put, to, message, options); }
    completion put_one(MQOD to, wire_message& message, MQPMO options) { return put_by(mqi_.put_one, &to, message, options); }
    void commit();
    void back_out();

private:
    completion put_by(auto* function, auto to, wire_message& message, MQPMO& options) {
        std::optional<message_handle> properties;
        if (!message.properties.empty())
            properties.emplace(handle_).write(message.properties, left_out_), options.OriginalMsgHandle = properties->get();
        return call_mqi(function, handle_, to, &message.descriptor, &options, static_cast<MQLONG>(message.data.size()),
                        message.data.data());
    }

    static constexpr std::size_t first_buffer = 64 << 10;
    const library& mqi_ = library::get();
    const config& config_;
    broker::omissions left_out_;
    MQHCONN handle_ = MQHC_UNUSABLE_HCONN;
    std::optional<message_handle> got_;
    std::vector<char> buffer_;
};

}  // namespace mqb::ibmmq
