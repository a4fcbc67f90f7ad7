#include "replier.hpp"

namespace mqb::amqp1 {

void replier::send(sdk::message_view request, sdk::message_view reply) {
    target destination{.name = broker::reply_address(request), .type = destination_type::queue, .is_requester = true};
    if (const auto origin = requester::of_request(request); origin && origin->reply_to_type) destination.type = *origin->reply_to_type;
    sender& replies = link_with_room(destination);
    send_context context;
    if (!config_.is_azure()) context.to = replies.address();
    context.to_type = destination.type;
    context.request = request;
    replies.send(sent_, writer_.write(reply, context));
    ++sent_;
}

// A full reply queue delays the other requesters once, and its further replies are dropped at once.
sender& replier::link_with_room(const target& destination) try {
    const std::chrono::milliseconds timeout(config_.connect_timeout_ms);
    sender* replies = senders_.get(destination);
    if (replies == nullptr) {
        await_outcomes();
        replies = senders_.get(destination);
    }
    if (replies == nullptr) throw sdk::rejected("the server closed the link to ", broker::quoted(destination.name));
    client_.transport().wait_for(2 * timeout,
                                 [&] { return replies->has_room() || replies->has_ended() || replies->time_without_credit() >= timeout; });
    if (replies->has_room()) return *replies;
    if (replies->has_ended()) throw sdk::rejected(replies->refusal().what());
    if (replies->time_without_credit() >= timeout) throw sdk::rejected(broker::quoted(destination.name), " is full");
    throw sdk::disconnected(client_.transport().address(), " takes no replies");
} catch (const target_failure& failure) {
    client_.require_valid_login(failure.cause);
    if (failure.cause.is_transient()) throw sdk::disconnected(failure.what());
    throw sdk::rejected(failure.what());
}

void replier::collect(sender& replies) {
    while (const auto next = replies.take_outcome()) {
        const send_outcome& outcome = *next;
        ++decided_;
        if (outcome.state == PN_ACCEPTED) continue;
        client_.require_valid_login(outcome.error);
        if (outcome.error.is_transient()) throw sdk::disconnected(outcome.reason());
        dropped_.push_back(sdk::join(broker::quoted(replies.address()), ": ", outcome.reason()));
    }
    if (!replies.has_ended() || replies.in_flight().empty()) return;
    const sdk::failure refusal = replies.refusal();
    if (refusal.answer == sdk::status::retry || (config_.is_azure() && replies.error().is_forbidden()))
        throw sdk::disconnected(refusal.what());
    decided_ += replies.in_flight().size();
    dropped_.insert(dropped_.end(), replies.in_flight().size(), refusal.what());
}

void replier::await_outcomes() {
    client_.transport().await("confirm a reply", [this] {
        senders_.collect([this](const target&, sender& replies) { collect(replies); });
        return decided_ == sent_;
    });
}

std::vector<std::string> replier::flush() {
    await_outcomes();
    return std::exchange(dropped_, {});
}

void replier::clear() noexcept {
    senders_.clear();
    dropped_.clear();
    decided_ = sent_;
}

}  // namespace mqb::amqp1
