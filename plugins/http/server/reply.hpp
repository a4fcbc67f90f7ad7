// Turns the route's settlement of a message into the response to its request.
#pragma once

#include "content_coding.hpp"
#include "mapping.hpp"
#include "server/service.hpp"

namespace mqb::http {

// Threads: one at a time.
class reply_writer {
public:
    reply_writer(sdk::host_ref host, const service& of) : host_(host), service_(of), left_out_(host) {}

    outcome of(const sdk::settle_entry& entry, sdk::message_view request, codec::compression accepted);

private:
    response without_id(const sdk::settle_entry& entry, sdk::message_view request, codec::compression accepted);
    response reply(sdk::message_view message, sdk::message_view request, codec::compression accepted);
    void add_metadata(response& to, sdk::metadata_view metadata, sdk::metadata_view of_request);
    int status_of(const sdk::metadata_entry& entry);

    const sdk::host_ref host_;
    const service& service_;
    sdk::broker::omissions left_out_;
    body_encoder encoder_;
    bool has_warned_of_status_ = false;
};

}  // namespace mqb::http
