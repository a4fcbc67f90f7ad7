#include "core/route/stalls/message_skipper.hpp"

#include "core/text/lenient_json.hpp"
#include "core/text/quotations.hpp"
#include "core/waiting/waiting_room.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/base/text.hpp>

#include <boost/json/serialize.hpp>

namespace mqb::core {

namespace {

constexpr std::chrono::seconds skip_time_limit{20};

// `dlq` prints ids without dashes.
bool names_message(std::string id, const message& subject) {
    std::erase(id, '-');
    return base::equals_ignoring_case(id, base::to_hex(subject.id));
}

std::string skip_response(const route_stall& stall, const message& subject, bool is_skipped) {
    constexpr std::size_t max_bytes = 8 << 10;
    boost::json::object response{{"skipped", is_skipped},
                                 {"waits_for", std::string{to_text(stall.waits_for)}},
                                 {"error", hide_quotations(stall.error)},
                                 {"message_id", stall.message_id},
                                 {"message_size", stall.message_size},
                                 {"remedy", stall.remedy},
                                 {"can_skip", stall.can_skip},
                                 {"metadata", base::to_hex(subject.metadata.text().substr(0, max_bytes))}};
    if (!subject.payload.is_null()) response["payload"] = base::to_hex(subject.payload.text().substr(0, max_bytes));
    return boost::json::serialize(response);
}

status refuse_skip(control_call& request, const std::string& reason) {
    request.texts.set(whole_call, reason);
    return status::rejected;
}

}  // namespace

message_skipper::message_skipper(route_context& context, route_health& health, route_tasks& tasks, stall_watch& stalls,
                                 route_reader& reader, flight_sender& sender, const input_chain& input, waiting_room* room)
    : context_(context), health_(health), tasks_(tasks), stalls_(stalls), reader_(reader), sender_(sender), input_(input), room_(room),
      deadline_(*context.clock, [this] {
          if (!deadline_.was_cancelled) give_up("the route could not take the message out within 20 seconds");
      }) {
    context.requests.set_skip_handler([this](control_call& request) { return start(request); });
}

std::optional<front_message> message_skipper::front_in_memory() const {
    const auto front = room_ != nullptr ? room_->in_memory().front() : std::nullopt;
    if (!front || front->note->attempts == 0) return std::nullopt;
    const failure_note& note = *front->note;
    const setback failure{wait_reason::message, note.endpoint, mark_quotations(note.error, front->subject.payload.text()), note.attempts};
    return front_message{.held_in = front_message::place::ledger, .subject = front->subject, .failure = failure};
}

route_stall message_skipper::describe_wait(const front_message& front) const {
    route_stall wait{.waits_for = wait_reason::message, .error = front.failure.error, .message_id = id_text(front.subject)};
    const std::string refusal = stalls_.skip_refusal(front);
    wait.message_size = front.subject.payload.size;
    wait.can_skip = refusal.empty();
    wait.remedy = "it waits in memory for its next attempt" +
                  (wait.can_skip ? "; to give it up, repeat the command with its id" : ", and cannot be skipped, because " + refusal);
    return wait;
}

status message_skipper::start(control_call& request) {
    if (deadline_.is_pending()) return status::retry;
    std::optional<front_message> front = stalls_.stalled_front();
    is_in_room_ = !front;
    if (is_in_room_) front = front_in_memory();
    if (!front && !health_.outage_cause().empty())
        return refuse_skip(request, "no message is known to block the route, which is not connected: " + health_.outage_cause());
    if (!front) return refuse_skip(request, "no message blocks the route; one counts as blocking after it has failed for 10 seconds");
    const std::string id = lenient::text(lenient::parse(request.request), "id");
    request.answer = skip_response(is_in_room_ ? describe_wait(*front) : stalls_.describe(*front), front->subject, !id.empty());
    if (id.empty()) return status::ok;
    if (!names_message(id, front->subject))
        return refuse_skip(request, "nothing was skipped, because the message in front has another id: " + id_text(front->subject));
    if (const std::string refusal = stalls_.skip_refusal(*front); !refusal.empty())
        return refuse_skip(request, "nothing was skipped, because " + refusal);

    request_ = &request;
    target_ = *front;
    metadata_ = front->subject.metadata.text();
    target_.subject.payload = target_.subject.metadata = {};
    if (target_.failure.error.empty()) target_.failure.error = "the output had not responded";
    phase_ = phase::recalling;
    deadline_.start_after(to_ns(skip_time_limit));
    // In a shared transaction, a failed send has aborted everything, so the ledger waits for the message's next delivery.
    flight* const sent = is_in_room_ || context_.definition.requires_exactly_once ? nullptr : stalls_.finder().flight_of(front->subject);
    is_in_flight_ = sent != nullptr;
    book_ = is_in_flight_ ? &sender_.ledger_of(*sent) : input_.book.get();
    batch_index_.reset();
    if (is_in_flight_) sender_.recall(*sent);
    return status::pending;
}

void message_skipper::advance() {
    if (context_.shutdown.is_stopping()) return stop();
    if (phase_ == phase::recalling && is_recalled()) {
        phase_ = phase::announcing;
        tasks_.announce_skip({reinterpret_cast<const std::uint8_t*>(metadata_.data()), metadata_.size()});  // NOLINT(*-reinterpret-cast)
    }
    const bool is_in_use = target_.held_in == front_message::place::step && reader_.is_receiving();
    if (phase_ == phase::announcing && !tasks_.is_announcing_skip() && !is_in_use) order_dead_letter();
    if (phase_ == phase::storing && book_->has_missed_skip()) give_up("it has been delivered or returned meanwhile");
}

bool message_skipper::is_recalled() {
    if (!is_in_flight_) return true;
    const flight* const held = sender_.held();
    if (held == nullptr) return false;
    for (std::uint32_t position = 0; position < held->send.messages.count && !batch_index_; ++position) {
        const bool is_undelivered = held->outcomes[position].sent() != send_result::done;
        if (is_undelivered && held->send.messages[position].id == target_.subject.id) batch_index_ = held->batch_index(position);
    }
    if (!batch_index_) give_up("the output has delivered it; if the route stalls again, `mqbridge skip` shows the message in front");
    return batch_index_.has_value();
}

void message_skipper::order_dead_letter() {
    ledger& book = *book_;
    if (is_in_room_) {
        const std::optional<front_message> front = front_in_memory();
        if (!front || front->subject.id != target_.subject.id) return give_up("it is no longer the message in front");
    }
    phase_ = phase::storing;
    if (target_.held_in == front_message::place::step) {
        book.take_back([this] {
            for (const auto& step : input_.middlewares) step->lanes_ending({&target_.subject.lane, 1}, context_.clock->now_steady());
            context_.links.drop_read_ahead();
        });
        reader_.cancel_delay();
    }
    health_.forget_trouble();
    book.skip(target_.subject, target_.failure);
    if (is_in_room_) room_->in_memory().give_up_front();
    sender_.release(batch_index_);
    // The output is keeping it. Its return aborts the transaction, which brings the next delivery.
    if (context_.definition.requires_exactly_once && target_.held_in == front_message::place::pending_send) sender_.cancel_sends();
}

void message_skipper::on_skipped(std::string_view problem) {
    if (phase_ == phase::idle && context_.shutdown.empties_source()) return;  // the stop has given up a waiting message
    if (problem.empty()) {
        context_.log.write_uncollapsed(log_level::warning, context_.definition.name, {},
                                       "skipped the message " + id_text(target_.subject) + " on request");
        stalls_.forget();
    }
    complete(problem.empty() ? "" : "the message stays unacknowledged, because " + std::string{problem});
}

void message_skipper::give_up(const std::string& reason) {
    if (phase_ == phase::idle) return;
    const bool is_under_way = !book_->withdraw_skip() && phase_ == phase::storing;
    tasks_.withdraw_skip();
    sender_.release();
    complete(is_under_way ? "its dead letter has not been stored yet; the message is acknowledged when it is"
                          : "nothing was skipped, because " + reason);
}

void message_skipper::complete(std::string_view refusal) {
    control_call* const request = std::exchange(request_, nullptr);
    if (request == nullptr) return;
    phase_ = phase::idle;
    deadline_.cancel();
    if (!refusal.empty()) request->texts.set(whole_call, refusal);
    request->done(*request, refusal.empty() ? status::ok : status::rejected);
}

}  // namespace mqb::core
