#include "queue_history.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::amqp {

queue_history::queue_history(const sdk::context& context, const config& options)
    : host_(context.host()), description_(sdk::join("the queue \"", options.queue, '"')),
      record_(context, sdk::join(description_, " on ", options.servers().front().address(), '/', options.servers().front().path)) {}

void queue_history::load() {
    if (was_read_) return;
    try {
        was_read_ = record_.load();
    } catch (const sdk::failure&) {
        // The record holds no position, and its existence is the main fact.
        host_.warning("the record of ", description_, " in the state directory is unusable, and is written again");
        was_read_ = true;
    }
    was_deleted_ = record_.number("deleted") != 0;
    is_shared_ = record_.number("shared") != 0;
}

void queue_history::note_deleted() {
    was_deleted_ = was_read_;
    save();
}

void queue_history::note_shared(bool has_competitor) {
    is_shared_ = has_competitor;
    save();
}

void queue_history::begin_reading() {
    if (std::exchange(was_deleted_, false))
        broker::report_gap(host_, description_ + " was deleted with any messages in it, and is declared again");
    was_read_ = true;
    save();
}

void queue_history::save() {
    if (was_read_) record_.save(sdk::join(R"({"deleted":)", was_deleted_ ? 1 : 0, R"(,"shared":)", is_shared_ ? 1 : 0, '}'));
}

}  // namespace mqb::amqp
