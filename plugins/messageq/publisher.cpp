#include "publisher.hpp"

namespace mqb::messageq {

void publisher::open() {
    connection_.emplace(config_, is_check_ ? std::nullopt : config_.reply_queue);
    fixed_target_.reset();
    if (!names_.is_templated() && !config_.reject_if_missing) fixed_target_ = connection_->resolve(config_.queue, false);
}

pams::address publisher::target_of(sdk::message_view message) {
    if (!names_.is_templated()) {
        if (!fixed_target_) fixed_target_ = connection_->resolve(config_.queue, false);
        return *fixed_target_;
    }
    const std::string& name = names_.of(message);
    if (!is_queue_name(name)) names_.reject("is not a queue name or an address");
    try {
        return connection_->resolve(name, true);
    } catch (const sdk::failure& why) {
        if (why.answer != sdk::status::bad_config) throw;
        throw sdk::rejected(why.what());
    }
}

// A fixed target that is full holds up the route, in order. With a template, it is a failed attempt of that message.
bool publisher::publish(broker::ticket number, sdk::message_view message) {
    if (has_timed_out_) return hurry(), false;
    const wire_message made = wire_message_of(message, config_, left_out_);
    const auto role = message.metadata().get("mqb.message_type");
    if (role && role->value() == "request" && !config_.reply_queue)
        throw sdk::rejected("the replies to this request would be lost: set reply_queue on the messageq output");
    const bool is_reply = role && (role->value().ends_with("reply") || role->value() == "returned");
    try {
        has_timed_out_ = !connection_->put(target_of(message), made, is_reply);
        constexpr std::string_view timed_out = "pams_put_msg timed out; raise request_timeout if the bus is slow";
        if (has_timed_out_ && is_order_required()) throw sdk::disconnected(timed_out);
        if (has_timed_out_)
            uncertain(number, timed_out);
        else
            confirmed(number);
    } catch (const sdk::failure& why) {
        if (config_.reject_if_missing) fixed_target_.reset();  // the queue may have been removed
        if (why.answer == sdk::status::rejected && std::exchange(is_held_up_, false)) host().connected();
        if (why.answer != sdk::status::retry) throw;
        if (names_.is_templated()) {
            put_off(number, why.what());
            if (is_order_required()) throw sdk::disconnected(why.what());  // returns the later messages unsent
            has_timed_out_ = true;                                         // it may have been a locate that timed out
            return true;
        }
        if (!std::exchange(is_held_up_, true)) host().reconnecting(why.what());
        return false;
    }
    if (std::exchange(is_held_up_, false)) host().connected();
    return true;
}

}  // namespace mqb::messageq
