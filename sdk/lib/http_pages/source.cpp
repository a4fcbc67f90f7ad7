#include "http_pages/source.hpp"

namespace mqb::http_pages {

namespace {

listing with_page_size(listing plan, const sdk::context& context) {
    if (!plan.page_size) plan.page_size = std::max(context.batch_messages(), 1U);
    return plan;
}

}  // namespace

source::source(const sdk::context& context, listing plan, http_sink::session& session, std::function<request_pattern()> pattern)
    : plan_(with_page_size(std::move(plan), context)), session_(session), pattern_(std::move(pattern)),
      checkpoint_(make_checkpoint(context, plan_)), queue_(plan_.promises().has(MQB_ACKNOWLEDGES)),
      poller_(context, plan_, session, queue_, [this] { serve(); }) {}

template <class Call>
sdk::status source::hand_over(Call& call, void (source::*work)(sdk::operation<Call>&)) {
    session_.post([this, work, pending = std::make_shared<sdk::operation<Call>>(call.later())] {
        try {
            (this->*work)(*pending);
        } catch (const sdk::failure& error) { pending->complete(error); }
        serve();
    });
    return sdk::status::pending;
}

sdk::status source::connect(sdk::connect_call& call) {
    session_.open();
    return hand_over(call, &source::load_position);
}

sdk::status source::receive(sdk::receive_call& call) {
    permit_.renew();
    return hand_over(call, &source::begin_receive);
}

sdk::status source::settle(sdk::settle_call& call) { return hand_over(call, &source::record_settled); }

void source::free_batch(void* batch) {
    session_.post([this, released = record_queue::release(batch)] { queue_.requeue(released); });
}

sdk::status source::control(sdk::control_call& call) {
    if (call.name() == "permissions") return session_.probe(call);
    if (call.name() != sdk::checkpoint_control::name) return sdk::status::unsupported;
    return checkpoint_commands_.start(call, [this](const sdk::checkpoint_request& request) {
        return checkpoint_ ? sdk::checkpoint_reports{checkpoint_->handle(request)} : sdk::checkpoint_reports{};
    });
}

void source::cancel(std::uint64_t operation) {
    session_.cancel_probe(operation);
    session_.post([this, operation] {
        if (receiving_ && receiving_.id() == operation) receiving_.complete(sdk::status::cancelled);
    });
}

void source::load_position(sdk::operation<sdk::connect_call>& call) {
    if (!saved_) {
        const std::optional<std::string> text = checkpoint_ ? checkpoint_->load() : std::nullopt;
        saved_ = text ? plan_.parse_position(text.value()) : plan_.start();
        poller_.log_limit();
        poller_.log_start(text.has_value());
        poller_.move_to(saved_.value());
    }
    call.complete(sdk::status::done);
}

// `check --connect` has no state directory, so its absence counts only now.
void source::begin_receive(sdk::operation<sdk::receive_call>& call) {
    if (plan_.group && !checkpoint_)
        throw sdk::bad_config("group: needs checkpoint_store, or a state directory such as that of `transfer --state-dir`");
    receiving_ = std::move(call);
}

void source::record_settled(sdk::operation<sdk::settle_call>& call) {
    if (queue_.settle(*call)) {
        save_position();
        call->all_ok();
    } else {
        call->all_gone();
    }
    call.complete(sdk::status::done);
}

void source::save_position() {
    if (!checkpoint_ || saved_ == queue_.settled_position()) return;
    checkpoint_->save(queue_.settled_position().text());
    saved_ = queue_.settled_position();
}

void source::serve() {
    poller_.serve_stream();
    session_.rest_until(poller_.quiet_until());
    try {
        if (receiving_) serve_receive();
    } catch (const sdk::failure& error) { receiving_.complete(error); }
}

void source::serve_receive() {
    if (queue_.waiting_bytes() != 0) return receiving_.complete(queue_.give(*receiving_));
    save_position();
    if (const std::string* const error = poller_.fatal_error()) throw sdk::bad_config(*error);
    const bool may_poll_again = has_reported_end_ && poller_.is_due();
    if (receiving_->drains() && poller_.is_exhausted() && !may_poll_again) {
        has_reported_end_ = queue_.is_settled();
        return receiving_.complete(sdk::status::end);
    }
    if (!poller_.is_due()) return;
    if (!permit_.is_valid()) return receiving_.complete(receiving_->nothing_now());
    has_reported_end_ = false;
    poller_.start(pattern_());
}

}  // namespace mqb::http_pages
