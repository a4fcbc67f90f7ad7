#include "publisher.hpp"

#include "jetstream.hpp"

namespace mqb::nats {

namespace {

constexpr std::string_view inbox_prefix = "_INBOX.";
constexpr std::size_t most_unconfirmed = 8192;
constexpr int headers_too_large = 10097;  // an err_code that nats.c 3.4 has no name for
constexpr std::chrono::seconds confirmation_time{5};

}  // namespace

// Core NATS drops what nobody is subscribed to. The window of `deduplicate` is minutes: that is no promise of idempotence.
sdk::promises publisher::promise(const config& with) {
    sdk::promises all = broker::publisher::promise(with);
    return with.no_jetstream && !with.request_reply ? all.unconfirmed() : all;
}

void publisher::open() {
    connection_.emplace(config_);
    if (config_.stream && !config_.no_jetstream && !config_.request_reply) jetstream(*connection_, config_).require_stream();
    if (expects_replies()) connection_->subscribe(sdk::join(inbox_prefix, name(), ".*"));
}

void publisher::close() noexcept {
    replies_.clear();
    unconfirmed_.clear();
    connection_.reset();
}

bool publisher::publish(broker::ticket number, sdk::message_view from) {
    if (unconfirmed_.size() >= most_unconfirmed) return false;
    const std::string reply = expects_replies() ? sdk::join(inbox_prefix, correlation_of(number)) : "";
    connection_->publish(write_message(from, config_.subject, reply.empty() ? nullptr : reply.c_str(), config_, left_out_));
    if (unconfirmed_.empty()) progress_.restart();
    if (!config_.request_reply) unconfirmed_.push_back(number);
    return true;
}

void publisher::flush() {
    if (expects_replies() || unconfirmed_.empty()) return;
    connection_->round_trip();
    for (const broker::ticket number : std::exchange(unconfirmed_, {})) confirmed(number);
    hurry();
}

void publisher::serve() {
    for (connection_->collect(replies_); !replies_.empty(); replies_.pop_front()) {
        const message& reply = replies_.front();
        const auto number = ticket_of(natsMsg_GetSubject(reply.get()) + inbox_prefix.size());
        if (!number) continue;
        if (natsMsg_IsNoResponders(reply.get())) {
            put_off(*number,
                    sdk::join(config_.request_reply ? "nobody answers" : "no stream takes", " the subject \"", config_.subject, '"'));
        } else if (config_.request_reply) {
            broker::arrival answer;
            read_message(reply, answer, left_out_);
            answered(*number, answer, payload_of(reply));
        } else {
            take_confirmation(*number, payload_of(reply));
        }
    }
    connection_->check();
    const auto waiting = std::ranges::find_if(unconfirmed_, [&](broker::ticket number) { return message_of(number).has_value(); });
    if (waiting != unconfirmed_.begin()) progress_.restart();
    unconfirmed_.erase(unconfirmed_.begin(), waiting);
    if (!unconfirmed_.empty() && progress_.is_due(confirmation_time))
        throw sdk::disconnected("no stream has confirmed the subject \"", config_.subject, "\" for ", confirmation_time.count(), " s");
}

// Whoever else is subscribed to the subject may answer too: that confirms nothing.
void publisher::take_confirmation(broker::ticket number, std::string_view json) try {
    if (json.starts_with(R"({"stream":)") && json.find(R"("seq":)") != json.npos && std::ranges::count(json, ':') == 2)
        return confirmed(number);
    const sdk::json_value answer = sdk::parse_json(json);
    const sdk::json_value* const error = answer.find("error");
    if (!error && answer.find("stream") && answer.find("seq"))
        return confirmed(number, answer.find("duplicate") && answer.find("duplicate")->boolean ? MQB_DUPLICATE : MQB_DELIVERED);
    if (!error || !error->find("err_code") || !error->find("description")) return;
    const int code = error->find("err_code")->as_integer<int>().value_or(0);
    const std::string why = sdk::join("subject \"", config_.subject, "\": ", error->find("description")->text);
    const bool is_final = code == JSStreamMessageExceedsMaximumErr || code == headers_too_large || code == JSStreamRollupFailedErr;
    is_final ? refused(number, why) : put_off(number, why);
} catch (const sdk::json_error&) {}

}  // namespace mqb::nats
