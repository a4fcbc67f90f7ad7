#include "publisher.hpp"

#include <mqb/sdk/broker/association.hpp>

namespace mqb::amqp1 {

void publisher::open() {
    if (!config_.persistent) guarantee_.weakened("persistent is false, so a broker restart loses messages");
    is_connect_check_ ? client_.open_with_unique_id() : client_.open();
    if (names_.is_templated())
        namespace_claim_ = client_.try_authorize_namespace();
    else
        open_destination();
    if (config_.request_reply) open_responses();
    client_.transport().write();
}

void publisher::open_destination() try {
    if (rabbitmq* const rabbit = client_.rabbit(); rabbit != nullptr && config_.queue.is_set()) {
        const std::string description = "the queue " + broker::quoted(config_.queue);
        if (client_.ensure_queue(config_.queue)) report_created(description);
        const auto queue = rabbit->describe(rabbitmq::queue_address(config_.queue));
        if (queue && queue->exists && !queue->is_durable) guarantee_.weakened(description + " is transient or deleted automatically");
        if (queue && std::exchange(reports_limits_, false)) support::warn_of_queue_limits(host(), config_.queue, queue->arguments);
    }
    senders_.get({.name = std::string(std::string_view(config_.destination())), .type = configured_type()});
} catch (const target_failure& failure) {
    if (failure.answer == sdk::status::rejected) throw sdk::bad_config(failure.what());
    throw;
}

void publisher::open_responses() {
    if (config_.reply_queue) {
        const link_settings settings = client_.settings_for(*config_.reply_queue, destination_type::queue);
        if (client_.ensure_queue(*config_.reply_queue)) report_created("the queue " + broker::quoted(*config_.reply_queue));
        responses_claim_ = client_.authorize(settings.address);
        responses_.emplace(client_.transport(), settings).attach();
        reply_address_ = settings.address;
        return;
    }
    responses_.emplace(client_.transport(), link_settings{}).request_temporary_queue();
    if (!responses_->try_attach())
        throw sdk::failure(responses_->refusal().answer,
                           sdk::join("cannot create a temporary queue for responses: ", responses_->error().text(), "; set reply_queue"));
    reply_address_ = view_of(pn_terminus_get_address(responses_->remote_node()));
}

void publisher::close() noexcept {
    senders_.clear();
    responses_.reset();
    client_.close();
    has_reported_no_credit_ = false;
}

void publisher::serve() {
    client_.serve();
    collect_outcomes();
    if (responses_ && !is_connect_check_) read_responses();  // those in a reply_queue belong to the running route
    turn_.restart();
}

// Attaching a link reads the socket, so outcomes and responses can have arrived since serve().
void publisher::flush() {
    if (client_.transport().take_has_waited()) hurry();
    const bool was_congested = client_.transport().is_congested();
    client_.transport().write();
    if (was_congested && !client_.transport().is_congested()) hurry();
}

void publisher::read_responses() {
    responses_->require_attached();
    broker::arrival arrival;
    while (const auto response = responses_->next()) {
        const decoded_message decoded = reader_.read(response->bytes, arrival);
        answered(arrival, decoded.payload);
        receiver::settle(response->delivery, PN_ACCEPTED);
    }
    responses_->allow(256);
}

void publisher::choose_target(sdk::message_view message) {
    target_.name = names_.of(message);
    target_.type = configured_type();
    if (!names_.is_templated()) return;
    target_.is_requester = broker::association::is_for_requester(message);
    if (!target_.is_requester) {
        used_names_.get(target_.name, [] { return true; });
        return;
    }
    if (const auto origin = requester::of_reply(message); origin && origin->reply_to_type) target_.type = *origin->reply_to_type;
}

bool publisher::publish(broker::ticket number, sdk::message_view message) try {
    if (turn_.is_due(tick)) {
        hurry();
        return false;
    }
    choose_target(message);
    sender* const output = senders_.get(target_);
    if (output == nullptr) return false;
    if (!output->has_room()) return handle_no_room(number, *output);
    if (std::exchange(has_reported_no_credit_, false)) host().connected();
    send_context context;
    if (!config_.is_azure()) context.to = output->address();
    context.to_type = target_.type;
    broker::addressing addressing;
    if (config_.request_reply) {
        addressing = {reply_address_, correlation_of(number)};
        context.addressing = &addressing;
        context.reply_to_type = config_.reply_queue ? destination_type::queue : destination_type::temporary_queue;
    }
    output->send(number, writer_.write(message, context));
    return true;
} catch (const target_failure& failure) {
    client_.require_valid_login(failure.cause);
    const bool is_permanent = failure.answer == sdk::status::rejected || (target_.is_requester && !failure.cause.is_transient());
    if (is_permanent && refuse_if_unreachable(number, failure.cause, failure.what())) return true;
    if (!names_.is_templated()) throw sdk::disconnected(failure.what());
    put_off(number, failure.what());
    return true;
}

// Returns whether the message has its result. One full destination of a template must not stop the others.
bool publisher::handle_no_room(broker::ticket number, const sender& output) {
    if (output.time_without_credit() < std::chrono::milliseconds(target_.is_requester ? config_.connect_timeout_ms : 1000)) return false;
    const std::string reason = sdk::join("the server grants no credit for ", broker::quoted(output.address()), ": is it full?");
    if (!names_.is_templated()) {
        if (output.is_idle() && !std::exchange(has_reported_no_credit_, true)) host().reconnecting(reason);
        return false;
    }
    if (target_.is_requester)
        refused(number, reason);
    else
        put_off(number, reason);
    return true;
}

// For a destination that is missing or forbidden. Returns false if that concerns the whole output, which then waits for a repair.
bool publisher::refuse_if_unreachable(broker::ticket number, const error_condition& cause, const std::string& reason) {
    const auto message = message_of(number);
    if (!message) return true;
    // A token that had expired looks like one without the right for this entity.
    if (config_.is_azure() && cause.is_forbidden() && !broker::association::is_for_requester(*message)) return false;
    const bool has_no_service = cause.is_missing() && broker::association::is_request(*message);
    if (!has_no_service && !names_.is_templated()) return false;
    refused(number, has_no_service ? sdk::join(broker::association::no_target, reason) : reason);
    return true;
}

void publisher::collect_outcomes() {
    senders_.collect([this](const target& destination, sender& output) {
        while (const auto outcome = output.take_outcome()) decide(destination, *outcome);
        if (output.has_ended()) decide_interrupted(destination, output);
    });
}

void publisher::decide(const target& destination, const send_outcome& outcome) {
    const broker::ticket number = outcome.ticket;
    if (outcome.state == PN_ACCEPTED) return confirmed(number);
    const bool is_unroutable = outcome.state == PN_RELEASED && client_.rabbit() != nullptr;
    const bool has_no_subscriber = is_unroutable && destination.type == destination_type::topic && !rabbitmq::is_address(destination.name);
    if (has_no_subscriber && !destination.is_requester) return confirmed(number);

    const std::string reason = sdk::join(broker::quoted(destination.name), ": ", outcome.reason());
    const error_condition& error = outcome.error;
    client_.require_valid_login(error);
    const bool is_throttled = error.name == "com.microsoft:server-busy";
    if (is_throttled) return back_off(number, reason);
    if (error.is_transient()) return uncertain(number, reason);
    const bool exceeds_artemis_journal = error.description.find("AMQ149005") != std::string::npos;
    if (destination.is_requester || error.is_invalid() || exceeds_artemis_journal) return refused(number, reason);
    if (is_unroutable || error.is_missing() || error.is_forbidden()) {
        if (refuse_if_unreachable(number, is_unroutable ? error_condition{"amqp:not-found", {}} : error, reason)) return;
        if (!is_unroutable) throw sdk::disconnected(reason);
    }
    if (outcome.state < PN_REJECTED || outcome.state > PN_MODIFIED) return uncertain(number, reason);
    const bool concerns_destination = error.is_overload() || error.name.empty();
    if (concerns_destination && !names_.is_templated()) return back_off(number, reason);
    put_off(number, reason);
}

// A server that ends the link for a bad message does not say which one. Resending begins with one message at a time, which finds it.
void publisher::decide_interrupted(const target& destination, const sender& output) {
    const error_condition error = output.error();
    const std::string reason = output.refusal().what();
    for (const broker::ticket number : output.in_flight()) {
        const bool is_culprit = error.is_invalid() && output.in_flight().size() == 1;
        if (is_culprit || (destination.is_requester && error.is_missing()))
            refused(number, reason);
        else if (error.is_invalid() && !config_.request_reply)
            resend(number);
        else if (names_.is_templated())
            uncertain(number, reason);
        else
            throw sdk::disconnected(reason);
    }
}

}  // namespace mqb::amqp1
