// endpoints: both sides of a stream_buffer, as the host has them.
#pragma once

#include "stream_sink.hpp"
#include "stream_source.hpp"

namespace mqb::memory {

class stream_consumer : public sdk::consumer {
public:
    stream_consumer(const sdk::context& made, const stream_config& with) : sdk::consumer(made), source_(host(), with) {}
    static sdk::promises promise(const stream_config&) {
        sdk::promises all;
        all.acknowledges(sdk::settles::message).takes(MQB_NACK).stable_identity().emptied_at_stop();
        return all;
    }

    void connect() { source_.connect(); }
    sdk::status receive(sdk::receive_call& call) { return source_.receive(call); }
    void settle(sdk::settle_call& call) { source_.settle(call); }
    void free_batch(void* batch) { source_.free_batch(batch); }
    sdk::status control(sdk::control_call& call) { return source_.control(call); }
    void cancel(std::uint64_t operation) { source_.cancel(operation); }

private:
    stream_source source_;
};

class stream_publisher : public sdk::publisher {
public:
    stream_publisher(const sdk::context& made, const stream_config& with) : sdk::publisher(made), sink_(host(), with) {}
    static sdk::promises promise(const stream_config&) {
        sdk::promises all;
        all.ordered().concurrent().unconfirmed();
        return all;
    }

    void connect() { sink_.connect(); }
    sdk::status send(sdk::send_call& call) { return sink_.send(call); }
    void cancel(std::uint64_t operation) { sink_.cancel(operation); }

private:
    stream_sink sink_;
};

}  // namespace mqb::memory
