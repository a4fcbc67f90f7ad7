#include "publisher.hpp"

#include "stream_setup.hpp"

#include <mqb/sdk/broker/association.hpp>
#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::nats {

namespace {

constexpr std::size_t most_unconfirmed = 8192;
constexpr int ttl_disabled = 10166;  // an err_code that nats.c 3.4 has no name for
constexpr const char* ttl_header = "Nats-TTL";
constexpr std::chrono::seconds confirmation_time{5};

// No stream confirms such a message.
bool is_for_inbox(const config& options, sdk::message_view reply, std::string_view subject) {
    return options.is_inbox(subject) && broker::association::is_for_requester(reply);
}

// Why a request cannot have a reply subject, or empty.
std::string_view obstacle_of(stream_lookup::storage subject) {
    if (subject == stream_lookup::storage::none) return {};
    if (subject == stream_lookup::storage::stream)
        return "a stream stores the subject, and its acknowledgement would be taken for the reply";
    return "the request to $JS.API.STREAM.NAMES was denied or failed; if no stream stores the subject, set reply_subject: always to let "
           "services respond";
}

}  // namespace

// Core NATS drops what nobody is subscribed to. The window of `deduplicate` is minutes: that is no promise of idempotence.
sdk::promises publisher::promise(const config& with) {
    sdk::promises all = broker::publisher::promise(with);
    if (!with.request_reply && (!with.jetstream || (with.stream && with.pipeline_ordered))) all.orders_on_request();
    return !with.jetstream && !with.request_reply ? all.unconfirmed() : all;
}

void publisher::open() {
    broker::reread_secrets(config_);
    connection_.emplace(config_, connector_);
    if (config_.stream && config_.jetstream && !config_.request_reply) open_stream();
    if (expects_replies()) connection_->subscribe(config_.inbox(sdk::join(name(), ".*")));
    denial_.clear();
    permissions_.forget_connection();
    if (learns_permissions())
        connection_->on_denied_reply = [this](const std::string& reason) {
            permissions_.note_denial(reason);
            host().warning(reason, "; that message is dead-lettered, and others of its batch may be sent again");
        };
    if (subjects_.is_templated() && config_.jetstream && !config_.request_reply)
        connection_->on_denied_reply = [this](const std::string& reason) { take_denial(reason); };
}

void publisher::open_stream() {
    jetstream server(*connection_, config_);
    const std::optional<stream_info> found = open_stream_of(server, host(), config_, MQB_SIDE_PUBLISHER);
    const std::string name = sdk::join("the stream \"", *config_.stream, '"');
    if (!found && subjects_.is_templated())
        throw sdk::bad_config("cannot read the subjects of ", name, ", to which a template is limited: ", server.refusal(),
                              "; grant that, or remove the option stream");
    if (!found) {
        if (std::exchange(has_reported_unknown_stream_, true)) return;
        return host().warn(sdk::join("cannot check that ", name, " stores the subject and keeps its messages: ", server.refusal()));
    }
    const stream_info& stream = *found;
    if (stream.omits_confirmations)
        throw sdk::bad_config(name, " has no_ack, so it confirms no message; remove that setting, or publish with `jetstream: false`");
    if (stream.is_in_memory) guarantee_.weakened(name + " is stored in memory");
    if (stream.discards_unread) guarantee_.weakened(name + " has interest retention and no consumer, so it discards every message");
    if (stream.is_new) report_created(sdk::join("the stream '", *config_.stream, '\''));
    limits_.report(config_, stream);
    stream_max_bytes_ = stream.max_bytes;
    stream_subjects_ = stream.subjects;
}

void publisher::try_permissions() {
    if (config_.stream || !config_.jetstream || config_.request_reply || subjects_.is_templated()) return;
    if (!jetstream(*connection_, config_).may_store(config_.subject))
        throw sdk::bad_config("no stream stores the subject ", broker::quoted(config_.subject),
                              "; set stream to create one, or jetstream: false to publish without storing");
}

const std::string& publisher::subject_of(sdk::message_view from) {
    const std::string& subject = subjects_.of(from);
    if (!subjects_.is_templated()) return subject;
    if (!is_subject(subject, false))
        subjects_.reject("is not a valid subject: it has a space, a wildcard or an empty token, or is too long");
    const auto is_in_stream = [&] {
        return stream_subjects_.empty() ||
               std::ranges::any_of(stream_subjects_, [&](const std::string& one) { return overlap(one, subject); });
    };
    if (is_in_stream() || is_for_inbox(config_, from, subject)) return subject;
    if (stream_checked_.is_due(std::chrono::seconds(1))) open_stream();  // subjects may have been added
    if (!is_in_stream())
        subjects_.reject(sdk::join("is not in the stream \"", *config_.stream,
                                   "\"; add it to the stream's subjects on the server, or set stream_subjects for a new stream"));
    return subject;
}

std::string publisher::subject_text(broker::ticket number) try {
    const auto from = message_of(number);
    return broker::quoted(from ? subjects_.of(*from) : config_.subject);
} catch (const sdk::failure&) { return "from the template"; }

void publisher::close() noexcept {
    replies_.clear();
    unconfirmed_.clear();
    receivers_.clear();
    streams_ = {};
    connection_.reset();
}

// For core NATS. Empty: the message gets none.
std::string publisher::reply_subject_of(sdk::message_view from, const std::string& subject) {
    const auto reply_to = from.metadata().get(broker::keys::reply_to);
    if (!reply_to || reply_to->value().empty() || config_.reply_subject == reply_subject_policy::never) return {};
    const bool is_forced = config_.reply_subject == reply_subject_policy::always;
    const bool is_wanted = is_forced || broker::association::is_request(from);
    if (!is_wanted && config_.reply_subject) return {};
    constexpr std::size_t max_size = 1024;  // with the subject, it must fit the server's line of 4096 bytes
    const std::string_view address = reply_to->value();
    std::string_view obstacle;
    if (!is_wanted)
        obstacle = "set reply_subject: always to let subscribers respond, or never to keep this";
    else if (address.size() > max_size || address.starts_with('$') || !is_subject(address, false))
        obstacle = "it is not a valid reply subject";
    else if (!is_forced)
        obstacle = obstacle_of(streams_.find(*connection_, subject, config_));
    if (obstacle.empty()) return std::string(address);
    if (!std::exchange(has_warned_of_header_, true)) host().warning("reply_to is sent only as a header: ", obstacle);
    return {};
}

// The reply subject only serves to learn that the requester has gone. Outside an inbox, a subscriber might take it for a request.
bool publisher::publish_to_requester(broker::ticket number, sdk::message_view from, const std::string& subject) {
    const bool is_watched = config_.is_inbox(subject) && config_.reply_subject != reply_subject_policy::never;
    return publish_checked(number, from, subject, is_watched ? config_.inbox(correlation_of(number) + ".status") : "");
}

bool publisher::publish_checked(broker::ticket number, sdk::message_view from, const std::string& subject, const std::string& reply) {
    const message outgoing = write_message(from, subject, reply.empty() ? nullptr : reply.c_str(), config_, left_out_);
    if (!receivers_.add(*connection_, number, subject, reply)) return false;
    try {
        connection_->publish(outgoing);
    } catch (const sdk::failure&) {
        receivers_.remove_last();
        hurry();
        throw;
    }
    return true;
}

void publisher::take_result(const receiver_check::result& result) {
    using outcome = receiver_check::outcome;
    hurry();
    if (!connection_->watch_obstacle().empty() && !std::exchange(has_warned_of_watch_, true))
        host().warning("a request or reply without a receiver is not noticed: ", connection_->watch_obstacle());
    if (result.kind == outcome::received) return confirmed(result.number);
    if (result.kind == outcome::maybe_denied) return resend(result.number);
    const std::string subject = subject_text(result.number);
    if (result.kind == outcome::denied) return refused(result.number, "the user may not publish to the subject " + subject);
    if (result.kind == outcome::unknown) {
        const std::string why = "some requests found no responder on the subject " + subject;
        if (is_order_required()) throw sdk::disconnected(why);
        return uncertain(result.number, why);
    }
    const auto sent = message_of(result.number);
    if (sent && broker::association::is_request(*sent))
        return refused(result.number, sdk::join(broker::association::no_target, "no responder listens on the subject ", subject));
    refused(result.number, "the requester has gone: the subject " + subject + " has no subscriber");
}

bool publisher::publish(broker::ticket number, sdk::message_view from) {
    if (unconfirmed_.size() >= most_unconfirmed || connection_->is_congested() || !denial_.empty()) return false;
    const std::string& subject = subject_of(from);
    const bool is_core_reply = config_.jetstream ? is_for_inbox(config_, from, subject) : broker::association::is_for_requester(from);
    if (is_core_reply && !config_.request_reply) return publish_to_requester(number, from, subject);
    const std::string reply = expects_replies() ? config_.inbox(correlation_of(number)) : reply_subject_of(from, subject);
    if (!expects_replies() && !reply.empty() && broker::association::is_request(from)) return publish_checked(number, from, subject, reply);
    if (learns_permissions() && !may_publish_to(subject)) return false;
    // A bucket's own subjects do not cross into another domain or account.
    const bool is_for_remote_bucket = (config_.domain || config_.api_prefix) && subject.starts_with("$KV.");
    const std::string remote_subject = is_for_remote_bucket ? config_.api_subject(subject) : "";
    message made =
        write_message(from, is_for_remote_bucket ? remote_subject : subject, reply.empty() ? nullptr : reply.c_str(), config_, left_out_);
    if (!forwards_ttl_ && natsMsgHeader_Delete(made.get(), ttl_header) == NATS_OK)
        left_out_.add(ttl_header, "the stream does not allow message TTLs");
    if (is_order_required() && config_.jetstream && !chain_.link(made, unconfirmed_.empty())) return false;
    connection_->publish(made);
    if (learns_permissions()) permissions_.add(subject);
    has_published_ = true;
    if (unconfirmed_.empty()) progress_.restart();
    if (!config_.request_reply) unconfirmed_.push_back(number);
    return true;
}

// A template can make publish() query the stream, and a reply to an inbox makes flush() wait for the server.
bool publisher::can_run_inline(broker::inline_call /*call*/) noexcept {
    return connection_->is_driven() && !subjects_.is_templated() && !config_.is_inbox(config_.subject);
}

sdk::failure publisher::missing_stream(broker::ticket number) {
    return sdk::disconnected("no stream stores the subject ", subject_text(number), ": the stream \"", config_.stream.value_or(""),
                             "\" was deleted or is unavailable");
}

void publisher::flush() {
    constexpr std::size_t loaded = 256;
    const bool writes_now = connection_->is_driven() ? !connection_->is_congested() : unconfirmed_.size() <= loaded;
    if (std::exchange(has_published_, false) && expects_replies() && writes_now) connection_->write_now();
    for (const receiver_check::result& result : receivers_.finish(*connection_)) take_result(result);
    if (expects_replies() || unconfirmed_.empty()) return;
    connection_->round_trip();
    settle_core_messages();
    hurry();
}

// False: the message has to wait for the next turn or connection.
bool publisher::may_publish_to(const std::string& subject) {
    if (!permissions_.is_denied(subject)) return permissions_.admits(subject);
    const std::string reason = "the user may not publish to the subject " + broker::quoted(subject);
    if (!permissions_.is_outdated()) throw sdk::rejected(reason);
    denial_ = reason + "; reconnecting to check that again";
    hurry();
    return false;
}

void publisher::settle_core_messages() {
    using verdict = subject_permissions::verdict;
    const std::vector<verdict> verdicts = permissions_.finish(*connection_);
    for (std::size_t index = 0; index < unconfirmed_.size(); ++index) {
        const broker::ticket number = unconfirmed_[index];
        switch (verdicts.empty() ? verdict::allowed : verdicts.at(index)) {
            case verdict::allowed: confirmed(number); break;
            case verdict::denied: refused(number, "the user may not publish to the subject " + subject_text(number)); break;
            case verdict::unknown: resend(number); break;
        }
    }
    unconfirmed_.clear();
}

// The convention of NATS services. Their codes are usually those of HTTP, and no proxy sends a 4xx in place of the service.
bool publisher::fail_by_service_error(broker::ticket number, sdk::metadata_view response) {
    const auto text = response.get("Nats-Service-Error");
    const auto code = response.get("Nats-Service-Error-Code");
    if (!text && !code) return false;
    const std::string reason = sdk::join("the service has responded with an error", code ? sdk::join(" (", code->value(), ")") : "",
                                         text ? sdk::join(": ", text->value()) : "");
    const int status = code ? broker::number_in<int>(code->value()).value_or(0) : 0;
    const bool concerns_client = status == 401 || status == 403 || status == 407 || status == 408 || status == 429;
    if (status >= 400 && status < 500 && !concerns_client) {
        refused(number, reason);
    } else {
        mark_suspect(number, MQB_SUSPECT);
        put_off(number, reason);
    }
    return true;
}

void publisher::serve() {
    for (connection_->collect(replies_); !replies_.empty(); replies_.pop_front()) {
        const message& reply = replies_.front();
        const auto number = ticket_of(natsMsg_GetSubject(reply.get()) + config_.inbox_prefix.size() + 1);
        if (!number) continue;
        if (natsMsg_IsNoResponders(reply.get())) {
            if (config_.stream && !config_.request_reply) throw missing_stream(*number);
            const auto sent = message_of(*number);
            if (sent && subjects_.is_templated() && broker::association::is_for_requester(*sent)) {
                refused(*number, "the requester has gone: no stream stores the subject " + subject_text(*number));
                continue;
            }
            if (config_.request_reply) mark_suspect(*number, MQB_SUSPECT);
            put_off(*number, sdk::join(config_.request_reply ? "no responder listens on" : "no stream stores", " the subject ",
                                       subject_text(*number)));
        } else if (config_.request_reply) {
            broker::arrival answer;
            read_message(reply, answer, left_out_);
            if (!fail_by_service_error(*number, answer.metadata())) answered(*number, answer, payload_of(reply));
        } else {
            take_confirmation(*number, payload_of(reply));
        }
    }
    connection_->check();
    const auto waiting = std::ranges::find_if(unconfirmed_, [&](broker::ticket number) { return message_of(number).has_value(); });
    if (waiting != unconfirmed_.begin()) progress_.restart();
    unconfirmed_.erase(unconfirmed_.begin(), waiting);
    if (!denial_.empty() && unconfirmed_.empty()) throw sdk::disconnected(denial_);
    if (connection_->lacks_responders()) throw missing_stream(unconfirmed_.empty() ? 0 : unconfirmed_.front());
    if (!unconfirmed_.empty() && progress_.is_due(confirmation_time))
        throw sdk::disconnected("no stream has confirmed the subject ", subject_text(unconfirmed_.front()), " for ",
                                confirmation_time.count(), " s, as happens if its stream is unavailable or has no_ack");
}

// Whoever else is subscribed to the subject may answer too: that confirms nothing.
void publisher::take_confirmation(broker::ticket number, std::string_view json) try {
    if (json.starts_with(R"({"stream":)") && json.find(R"("seq":)") != json.npos && std::ranges::count(json, ':') == 2)
        return confirmed(number);
    const sdk::json_value answer = sdk::parse_json(json);
    const sdk::json_value* const error = answer.find("error");
    if (!error && answer.find("stream") && answer.find("seq"))
        return confirmed(number, answer.find("duplicate") && answer.find("duplicate")->boolean ? MQB_DUPLICATE : MQB_DELIVERED);
    if (error && error->find("err_code") && error->find("description")) take_error(number, *error);
} catch (const sdk::json_error&) {}

void publisher::take_error(broker::ticket number, const sdk::json_value& error) {
    const auto sent = message_of(number);
    if (!sent) return;
    const int code = error.find("err_code")->as_integer<int>().value_or(0);
    if (code == JSStreamWrongLastMsgIDErr && is_order_required()) return resend(number);
    const std::string& description = error.find("description")->text;
    const std::string why = sdk::join("subject ", subject_text(number), ": ", description);
    if (code == ttl_disabled) {
        forwards_ttl_ = false;
        return back_off(number, why);
    }
    // Class 400 blames the message, such as its size or one of its headers, except where the stream is sealed or the account is full.
    const bool is_bad_request = error.find("code") && error.find("code")->as_integer<int>() == 400;
    const bool is_about_stream = code == JSStreamSealedErr || code == JSAccountResourcesExceededErr;
    const bool never_fits = description == "maximum bytes exceeded" && stream_max_bytes_ > 0 &&
                            std::cmp_greater_equal(sent->payload().size() + sent->metadata().raw().size, stream_max_bytes_);
    if (code == JSStreamRollupFailedErr || never_fits || (is_bad_request && !is_about_stream)) return refused(number, why);
    const bool others_can_pass = subjects_.is_templated() && (!config_.stream || description.find("per subject") != std::string::npos);
    const bool is_outage = code == JSInsufficientResourcesErr || code == JSAccountResourcesExceededErr || code == JSClusterNotAvailErr;
    if (!others_can_pass || (is_outage && is_order_required())) return back_off(number, why);
    put_off(number, why);
    if (is_order_required()) throw sdk::disconnected(why);  // returns the later messages, which the chain has kept out of the stream
}

// The library keeps only its last error, so a further denial of this subject would go unnoticed on this connection.
void publisher::take_denial(const std::string& reason) {
    denial_ = reason;
    for (const broker::ticket number : unconfirmed_) {
        const auto sent = message_of(number);
        if (sent && reason.find(sdk::join('"', subjects_.of(*sent), '"')) != std::string::npos) refused(number, reason);
    }
}

}  // namespace mqb::nats
