// jetstream: what is asked of the server about streams and consumers, and what the subject for an acknowledgement tells.
#pragma once

#include "connection.hpp"

namespace mqb::nats {

using consumer_info = broker::owned<jsConsumerInfo, jsConsumerInfo_Destroy>;

// Threads: one. Each call blocks for a round trip or two. Errors: bad_config for what the server refuses, else disconnected.
class jetstream {
public:
    jetstream(connection& on, const config& with);

    // Creates it if it is missing. Answers what tells it from all others, also from an earlier one of its name.
    std::string require_stream();
    // One that is there is taken as it is.
    consumer_info require_consumer();
    consumer_info consumer(const std::string& name);

private:
    void require(natsStatus status, std::string_view what);

    connection& on_;
    const config& config_;
    broker::owned<jsCtx, jsCtx_Destroy> context_;
    jsErrCode code_{};  // of the last answer
};

struct delivery {
    std::uint64_t sequence = 0;  // in the stream
    std::uint32_t count = 0;
};
// $JS.ACK[.domain.account].stream.consumer.count.sequence.…; zeros for another subject.
delivery delivery_of(std::string_view ack_subject) noexcept;

}  // namespace mqb::nats
