#include "consumer.hpp"

#include "trial.hpp"

#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::mqtt {

namespace {

std::string hash_of_filters(const config& options) {
    std::vector<std::string> filters = options.topic.names();
    std::ranges::sort(filters);
    std::string text;
    for (const std::string& filter : filters) text += filter + '\n';
    return broker::hex_of(sdk::id_from_text(text).data());
}

}  // namespace

sdk::promises consumer::promise(const config& with) {
    sdk::promises all;
    all.acknowledges(sdk::settles::batch).takes(MQB_REPLY).unsettled(0, 1);
    if (with.overlap_requests) all.takes(MQB_REPLY_MORE).unsettled(0, 0);
    const bool is_kept = with.qos != 0 && with.resume && (!with.is_v5() || with.session_expiry_seconds() != 0);
    // A broker may pass the unacknowledged messages of a shared subscription to another member, or keep them for the first one.
    if (is_kept && with.has_shared_subscription()) all.redelivers_late();
    return is_kept ? all.keeps_position() : all.clear(MQB_ACKNOWLEDGES);
}

namespace {

support::origin_log::fields describe_origin(const support::origin_log::origin& from) { return {{"mqtt_topic", std::string{from.topic}}}; }

}  // namespace

void consumer::free_batch(void* raw) {
    origins_.forget(raw);
    broker::consumer<receipt>::free_batch(raw);
}

sdk::status consumer::control(sdk::control_call& call) {
    if (call.name() == support::origin_log::control_name) return origins_.control(call, describe_origin);
    if (call.name() == sdk::checkpoint_control::name && promise(config_).has(MQB_KEEPS_POSITION)) return record_.control(call);
    return broker::consumer<receipt>::control(call);
}

void consumer::open() {
    broker::reread_secrets(config_);
    const std::string& id = id_.claim();
    if (is_check_) return failover_.connect(config_.servers(), [this](const broker::url& server) { try_filters(server); });
    const bool keeps_session = promise(config_).has(MQB_KEEPS_POSITION);
    if (keeps_session && !had_session_) load_record();
    failover_.connect(config_.servers(), [&](const broker::url& server) {
        if (config_.resume) removed_filters_ = filter_record_.open(id, config_.identity_of(server));
        const subscriptions wanted{.filters = config_.topic.names(),
                                   .removed = removed_filters_,
                                   .former = filter_record_.former(),
                                   .inspects_first = !had_session_,
                                   .has_had_retained = has_had_retained_};
        session_.emplace(config_, server, id, wanted, left_out_, [this] { return is_stopping(); });
    });
    if (!session_->is_resumed()) has_had_retained_ = false;
    if (keeps_session) check_session();
    retained_.restart();
    quiet_.restart();
}

void consumer::load_record() {
    had_session_ = record_.load();
    has_had_retained_ = config_.skips_repeated_retained() && record_.text("retained") == hash_of_filters(config_);
}

void consumer::save_record() {
    record_.save(has_had_retained_ ? sdk::join(R"({"has_session":true,"retained":")", hash_of_filters(config_), "\"}")
                                   : std::string(R"({"has_session":true})"));
}

void consumer::try_filters(const broker::url& server) {
    const auto stops = [this] { return is_stopping(); };
    open_trial(session_, config_, server, id_.text(), left_out_, stops);
    std::vector<std::string> filters;
    for (const std::string& filter : config_.topic.names()) {
        session_->announced().check_filter(filter, server.address());
        filters.push_back(filter_set::for_trial(filter));
    }
    session_->probe_subscriptions(std::move(filters), stops);
}

void consumer::check_session() {
    const std::string address = session_->server().address();
    if (config_.is_v5()) check_expiry(address);
    if (std::exchange(had_session_, true) && !session_->is_resumed())
        broker::report_gap(host(), address + " does not have the session: messages that were queued in it or published meanwhile are lost");
    if (!session_->is_resumed()) report_created(sdk::join("the session \"", id_.text(), '"'));
    save_record();
}

// Many brokers have a limit, so it is worth a warning only if the route has asked for more.
void consumer::check_expiry(const std::string& address) {
    const std::uint32_t wanted = config_.session_expiry_seconds();
    const std::uint32_t granted = session_->announced().session_expiry.value_or(wanted);
    if (granted == 0) return guarantee_.weakened(address + " discards the session when the connection ends");
    if (granted >= wanted || std::exchange(has_reported_expiry_, true)) return;
    const std::string text = sdk::join(address, " keeps the session for only ", granted, " seconds, so a longer outage loses messages; ",
                                       "raise the broker's limit, or set session_expiry: ", granted, 's');
    if (config_.session_expiry || requires_at_least_once_)
        host().warn(text);
    else
        host().info(text);
}

void consumer::finish_retained() {
    if (!awaits_retained()) return;
    if (!session_->is_subscribed()) return retained_.restart();
    if (!may_write() || !retained_.has_ended()) return;
    has_had_retained_ = true;
    if (had_session_) save_record();
}

void consumer::finish_unsubscribing() {
    filter_record_.forget_removed();
    for (const std::string& filter : std::exchange(removed_filters_, {}))
        if (session_->is_resumed()) host().info("unsubscribed from \"", filter, "\", which the route no longer reads");
}

void consumer::close() noexcept {
    if (replies_ && is_stopping()) replies_->part(true);
    if (session_ && is_stopping() && !session_->part(may_write(), shutdown_timeout_ / 2))
        host().warning(
            "the broker has not confirmed the last acknowledgements within half of shutdown_timeout: delivered messages may be "
            "redelivered");
    if (session_ && !is_stopping() && is_given_back_) session_->part(false);
    session_.reset();
    replies_.reset();
    unconfirmed_replies_ = 0;
    unsettled_ = unacknowledged_ = 0;
    window_check_ = {};
    is_given_back_ = has_asked_for_end_ = false;
}

void consumer::serve() {
    await_replies();
    // MQTT has no other way to have a message again.
    if (is_given_back_ && is_asked() && unsettled_ == 0) close(), open();
    expects_receive_ = false;
    session_->confirmations.clear();
    if (!removed_filters_.empty() && !session_->is_in_round_trip()) finish_unsubscribing();
    try {
        while (replies_ && replies_->read()) {}
        if (replies_) replies_->write();
    } catch (const sdk::failure&) { replies_.reset(); }  // it is idle, and the next reply connects again
    // The library expects the answer to its ping, which nobody would read in time while the route is busy or has a backlog.
    flush();
    if (may_write() && is_asked() && is_caught_up_)
        session_->write();
    else if (may_read())
        session_->keep_alive();
}

broker::clock::time_point consumer::next_idle_turn() noexcept {
    if (!may_write() || !is_caught_up_ || awaits_retained()) return {};
    return replies_ ? std::min(session_->next_ping(), replies_->next_ping()) : session_->next_ping();
}

void consumer::flush() {
    if (unsettled_ == 0) await_replies();  // otherwise serve() awaits those of several calls together
    if (!may_write()) return;
    window_check_.note_acknowledgement(session_->socket());
    session_->write_queued();
    unacknowledged_ = 0;
    retained_.note_acknowledgement();
}

void consumer::check_window() {
    if (!config_.is_v5() || config_.qos == 0 || has_warned_of_window_) return;
    has_warned_of_window_ = window_check_.count_message(session_->socket(), config_.window());
    if (has_warned_of_window_)
        host().warn(sdk::join("the broker sends more unacknowledged messages than max_in_flight allows (", config_.window(),
                              "), as Mosquitto 2.0.11 does: a crash may repeat many of them"));
}

void consumer::add(const incoming& message, std::string_view payload, sdk::batch& to) {
    origins_.add(to, {.topic = message.topic});
    message.head.add_to(to, payload);
    if (config_.overlap_requests) overlap_.add_message(message.head.metadata().get(broker::keys::reply_to).has_value());
    if (message.needs_acknowledgement) check_window();
    if (message.is_retained) retained_.note_retained();
    if (message.is_outside_filters) host().count("messages_outside_filters", 1);
}

void consumer::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    if (!may_read() || !may_take()) return;
    if (unacknowledged_ == 0) overlap_.start_unit();
    // A message that was read and did not fit holds up the acknowledgements of the batch before it: no more is read until they have left.
    const bool reads = unacknowledged_ == 0 || unsettled_ != 0;
    const auto try_adding = [&](const incoming& message, std::string_view payload) {
        if (!to.takes(call, payload.size())) return false;
        add(message, payload, to);
        return true;
    };
    const session::receiver receiver = std::cref(try_adding);
    std::deque<incoming>& queued = session_->messages;
    while (!queued.empty() && try_adding(queued.front(), queued.front().payload)) queued.pop_front();
    while (reads && queued.empty() && to.takes(call) && session_->read(receiver)) {}
    is_caught_up_ = to.size() == 0;
    if (is_caught_up_) finish_retained();
    expects_receive_ = to.size() <= max_inline_messages;
    receipts.resize(to.size());
    origins_.keep(to);
    unsettled_ += to.size();
    unacknowledged_ += to.size();
    const std::uint32_t skipped = std::exchange(session_->skipped_retained, 0U);
    if (skipped != 0) host().count("retained_skipped", skipped);
    if (to.size() != 0 || skipped != 0) quiet_.restart(), has_asked_for_end_ = false;
}

// A broker does not tell how much it has: it is quiet, and answers something else.
bool consumer::is_drained() {
    if (awaits_retained() && may_write()) return false;
    if (has_asked_for_end_) return !session_->is_in_round_trip() && std::exchange(has_asked_for_end_, false);
    has_asked_for_end_ = may_write() && quiet_.is_due(3 * tick);
    if (has_asked_for_end_) session_->start_round_trip();
    return false;
}

void consumer::reply(const receipt&, sdk::message_view question, sdk::message_view answer) {
    const std::string topic = broker::reply_address(question);
    // Under $ a broker takes orders, which a sender must not give in our name.
    if (!is_topic(topic) || topic.starts_with('$')) throw sdk::rejected("its reply_to is not a valid response topic");
    const auto address = broker::addressing::of_answer_to(question);
    session& replying = reply_session();
    replying.publish(topic, std::min(1, replying.announced().max_qos), false, answer, &address);
    if (replies_) ++unconfirmed_replies_;
}

session& consumer::reply_session() {
    if (replies_ || shares_session_) return replies_ ? *replies_ : *session_;
    try {
        return replies_.emplace(config_.without_traces(), session_->server(), id_.claim() + "-replies", subscriptions{}, left_out_,
                                [] { return false; });
    } catch (const sdk::failure& refused) {
        if (refused.answer != sdk::status::bad_config) throw;
        shares_session_ = true;
        host().warn(sdk::join("requests are acknowledged before their replies are confirmed, because a second client is refused: ",
                              refused.what()));
        return *session_;
    }
}

void consumer::await_replies() {
    if (unconfirmed_replies_ == 0) return;
    try {
        replies_->wait_until([this] { return replies_->confirmations.size() >= unconfirmed_replies_; }, [] { return false; });
        for (const auto& confirmation : std::exchange(replies_->confirmations, {}))
            if (confirmation.reason != MQTT_RC_SUCCESS) drop_reply(mosquitto_reason_string(confirmation.reason));
    } catch (const protocol_error& refused) {
        drop_reply(refused.what());  // redelivering the request would produce the same reply
        replies_.reset();
    }
    unconfirmed_replies_ = 0;
}

}  // namespace mqb::mqtt
