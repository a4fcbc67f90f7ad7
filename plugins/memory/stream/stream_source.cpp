#include "stream_source.hpp"

#include "../channel/names.hpp"
#include "stream_sink.hpp"

namespace mqb::memory {

namespace {

config as_channel(const stream_config& with) {
    config out{};
    out.topic = with.topic;
    out.capacity = with.capacity;
    out.capacity_bytes = with.capacity_bytes;
    return out;
}

}  // namespace

stream_source::stream_source(const sdk::host_ref& host, const stream_config& with)
    : channel_source(host, as_channel(with)), config_(with) {}

stream_source::~stream_source() {
    if (stream_) stream_->detach_reader(*config_.correlation_id);
    names::tell_of_rest(host(), config_.topic, stream::close(stream_));
}

void stream_source::connect() {
    if (stream_) return;
    stream_ = stream::open(config_.topic, limits_of(config_));
    use(stream_->attach_reader(*config_.correlation_id));
    watch_.start(host(), *stream_, config_.topic);
}

}  // namespace mqb::memory
