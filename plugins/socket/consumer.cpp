#include "consumer.hpp"

namespace mqb::sockets {

// A client is not drained at a stop, because the host would wait for a server that is down.
sdk::promises consumer::promise(const config& settings) {
    sdk::promises promised;
    promised.takes(MQB_ACK);
    if (settings.bind) promised.emptied_at_stop();
    return promised;
}

void consumer::open() {
    source_ = config_.address().has_datagrams ? open_datagram_source(host(), config_) : open_stream_source(host(), config_);
}

void consumer::serve() {
    if (!stop_deadline_ || clock::now() < *stop_deadline_ || source_->is_finished()) return;
    source_->report_unread();
    source_->finish();
}

// A route that is paused or has failed ends without reading.
void consumer::close() noexcept {
    if (source_ && config_.bind && !config_.is_check && !source_->is_finished()) source_->report_unread();
    source_.reset();
}

pollfd consumer::watched() {
    if (is_asked() && source_->has_backlog()) hurry();
    return {is_asked() && !source_->is_finished() ? source_->descriptor() : -1, POLLIN, 0};
}

clock::time_point consumer::next_idle_turn() noexcept { return clock::now() + (config_.record_start ? tick : 10 * tick); }

void consumer::take(sdk::batch& batch, std::vector<no_receipt>& receipts, const sdk::receive_call& call) {
    source_->take(batch, call);
    receipts.resize(batch.size());
}

// A client's data ends when the server closes. A listener has no end, so a pause stands for it.
bool consumer::is_drained() {
    if (source_->has_backlog()) return false;
    if (config_.bind && source_->idle_time() >= (stop_deadline_ ? tick : 10 * tick)) source_->finish();
    return source_->is_finished() && !source_->has_backlog();
}

}  // namespace mqb::sockets
