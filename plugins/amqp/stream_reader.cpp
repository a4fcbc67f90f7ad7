#include "stream_reader.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::amqp {

namespace {

constexpr std::chrono::seconds delivery_time{1};

// FNV-1a of the size and both ends of the body. Properties are left out, because their conversion differs between broker versions.
std::uint32_t fingerprint_of(std::string_view body) noexcept {
    const std::size_t end_size = std::min<std::size_t>(body.size(), 512);
    std::uint32_t hash = 2166136261U ^ static_cast<std::uint32_t>(body.size());
    for (const std::string_view part : {body.substr(0, end_size), body.substr(body.size() - end_size)})
        for (const char byte : part) hash = (hash ^ static_cast<unsigned char>(byte)) * 16777619U;
    return hash;
}

}  // namespace

std::optional<std::int64_t> offset_of(const incoming& delivery) {
    const auto header = delivery.head.metadata().get("x-stream-offset");
    return header ? header->as_int() : std::nullopt;
}

amqp_field_value_t stream_reader::resume() {
    const amqp_field_value_t start = position_.resume();
    unsettled_.clear();
    next_ = position_.stored_offset();
    state_ = next_ && next_->offset > 0 ? state::verifying : state::reading;
    waited_.restart();
    if (state_ == state::reading) return start;
    return {AMQP_FIELD_KIND_I64, {.i64 = next_->offset - 1}};
}

bool stream_reader::accept(const incoming& delivery, std::int64_t offset) {
    const std::uint32_t fingerprint = fingerprint_of(delivery.body);
    const bool is_first = std::exchange(state_, state::reading) != state::reading;
    if (is_first && offset < next_->offset) {
        if (offset != next_->offset - 1 || next_->predecessor.value_or(fingerprint) != fingerprint) start_again();
        return false;
    }
    if (next_ && offset > next_->offset) report_skipped(offset);
    const bool is_adjacent = next_ && offset == next_->offset;
    unsettled_.emplace_hint(unsettled_.end(), delivery.tag, is_adjacent ? *next_ : stream_offset{offset, std::nullopt});
    next_ = {offset + 1, fingerprint};
    if (!is_adjacent) save();
    return true;
}

// The broker also uses offsets for its own records, so a hole is a gap only if the stream no longer reaches back before it.
void stream_reader::report_skipped(std::int64_t offset) {
    const std::int64_t from = std::max(next_->offset, reported_until_);
    if (offset - from <= largest_hole_) return;
    if (probe_first_offset().value_or(offset) < from) {
        largest_hole_ = offset - from;
        return;
    }
    reported_until_ = offset;
    broker::report_gap(
        host_,
        sdk::join("the stream \"", config_.queue, "\" discarded the offsets from ", from, " to ", offset - 1, " before they were read"),
        offset - from);
}

void stream_reader::note_silence() {
    if (state_ == state::suspect && waited_.is_due(3 * delivery_time)) start_again();
    if (state_ != state::verifying || !waited_.is_due(delivery_time)) return;
    state_ = probe_first_offset().value_or(INT64_MAX) < next_->offset ? state::suspect : state::empty;
    waited_.restart();
}

void stream_reader::start_again() {
    broker::report_gap(
        host_, sdk::join("the stream \"", config_.queue, "\" was recreated or restored, so messages that had not been read may be lost"));
    position_.rewind();
    next_.reset();
    reported_until_ = 0;
    throw sdk::disconnected("reading the stream \"", config_.queue, "\" from its beginning");
}

// Returns nothing if no message arrives in time.
std::optional<std::int64_t> stream_reader::probe_first_offset() {
    connection probe(host_, config_);
    const auto close = [](connection* opened) { opened->close(true); };
    const std::unique_ptr<connection, decltype(close)> closer(&probe, close);
    probe.open(&main_);
    probe.take_large_frames();
    probe.set_prefetch(1);
    probe.consume(config_.queue, 0, amqp_field_value_t{AMQP_FIELD_KIND_UTF8, {.bytes = bytes_of("first")}});
    for (broker::pace waited; !waited.is_due(delivery_time);) {
        if (const incoming* const delivery = probe.next()) return offset_of(*delivery);
        pollfd readable{probe.socket(), POLLIN, 0};
        ::poll(&readable, 1, 100);
    }
    return {};
}

void stream_reader::save() {
    if (next_) position_.save(unsettled_.empty() ? *next_ : unsettled_.begin()->second);
}

}  // namespace mqb::amqp
