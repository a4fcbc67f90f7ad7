#include "consumer.hpp"

#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/source_metadata.hpp>

namespace mqb::aws {

using namespace std::chrono_literals;

consumer::consumer(const sdk::context& made, const config& with)
    : broker::consumer<std::uint64_t>(made), config_(with), identity_(made, with.destination()), stamper_(made, with.id_retention) {
    reports_retention_ = made.requires_at_least_once();
    state_.drains = made.drains();
    config_.source_metadata = with.source_metadata || sdk::environment_asks_for_source();
    with.warn_of_service_risks(host(), "the service");
}

// A FIFO queue withholds a message group while one of its messages is in flight. A standard queue keeps no order.
sdk::promises consumer::promise(const config& with) {
    sdk::promises promises;
    promises.acknowledges(sdk::settles::message).takes(MQB_NACK).keeps_position().stable_identity().set(MQB_GIVES_STAMPS);
    if (!with.destination().ends_with(".fifo")) promises.redelivers_late();
    return promises;
}

sdk::status consumer::control(sdk::control_call& call) {
    if (call.name() != sdk::checkpoint_control::name) return broker::consumer<std::uint64_t>::control(call);
    return checkpoints_.start(call, [this](const sdk::checkpoint_request& request) { return identity_.handle(request); });
}

// Each receive states the timeout, so the assumed one holds even if the queue's own cannot be read.
void consumer::open() {
    broker::reread_secrets(config_);
    service_ = connect_service(host(), config_, state_);
    queue_url_ = config_.queue_url ? *config_.queue_url : url_of_queue(*service_, config_.queue);
    const json::value attributes = read_attribute("VisibilityTimeout");
    last_polled_ = broker::clock::now();
    visibility_ = std::chrono::seconds(std::max(broker::number_in<int>(text_in(attributes, "VisibilityTimeout")).value_or(30), 2));
    if (std::exchange(reports_retention_, false)) report_retention();
}

// Every queue has this limit, so only one below the default of SQS is worth a warning.
void consumer::report_retention() {
    constexpr std::chrono::seconds usual_retention = std::chrono::days(4);
    const json::value attributes = read_attribute("MessageRetentionPeriod");
    const auto seconds = broker::number_in<std::int64_t>(text_in(attributes, "MessageRetentionPeriod"));
    if (!seconds) return;
    host().log(*seconds < usual_retention.count() ? MQB_LOG_WARNING : MQB_LOG_INFO, "the queue has a MessageRetentionPeriod of ", *seconds,
               " s, after which SQS deletes a message, read or not");
}

// At a stop, what the route has not taken becomes visible at once.
void consumer::close() noexcept {
    try {
        if (service_ && is_stopping()) {
            config_.request_timeout_ms = std::min(config_.request_timeout_ms, 1000U);
            for (const auto& [receipt, message] : backlog_) release(receipt, 0);
            flush();
        }
    } catch (const std::exception& error) { host().debug("cannot release the waiting messages: ", error.what()); }
    service_.reset();
    polls_.clear();
    backlog_.clear();
    held_.clear();
    deletions_.clear();
    releases_.clear();
    is_empty_ = false;
}

// The handle is invalid, but the service checks the permission first. Receiving cannot be tested without taking a message.
void consumer::try_permissions() {
    try {
        service_->perform(sqs_request("DeleteMessage", {{"QueueUrl", queue_url_}, {"ReceiptHandle", "none"}}));
    } catch (const service_error& error) {
        if (error.is_access_denied()) throw;
    }
}

void consumer::serve() {
    service_->network().rearm();
    for (auto at = polls_.begin(); at != polls_.end();) {
        const bool is_done = at->is_done();
        if (is_done) finish_poll(*at);
        at = is_done ? polls_.erase(at) : at + 1;
    }
    if (extended_.is_due(tick)) extend_visibility();
}

// Reports a recreated queue on the way.
json::value consumer::read_attribute(const char* name) {
    json::value attributes = queue_attributes(*service_, queue_url_, {name, "CreatedTimestamp"});
    identity_.compare(std::string(text_in(attributes, "CreatedTimestamp")));
    return attributes;
}

// A deleted queue fails the next receive, unless it was created again while the route did not ask for messages.
void consumer::check_identity_after_pause() {
    try {
        if (broker::clock::now() - last_polled_ >= 1s) read_attribute("QueueArn");
    } catch (const service_error& error) { host().debug("cannot read the attributes of the queue: ", error.what()); }
    last_polled_ = broker::clock::now();
}

// A drain waits a second, because a short poll asks only some of the service's servers.
void consumer::start_polls(bool drains) {
    check_identity_after_pause();
    if (broker::clock::now() < next_poll_ || (drains && is_empty_)) return;
    const int wait = drains ? 1 : static_cast<int>(config_.wait_time.count());
    while (polls_.size() < wanted_polls_) {
        request receive = sqs_request("ReceiveMessage", {{"QueueUrl", queue_url_},
                                                         {"MaxNumberOfMessages", config_.max_messages},
                                                         {"WaitTimeSeconds", wait},
                                                         {"VisibilityTimeout", visibility_.count()},
                                                         {"AttributeNames", json::array{"All"}},
                                                         {"MessageAttributeNames", json::array{"All"}}});
        receive.extra_time = std::chrono::seconds(wait);
        polls_.push_back(service_->start(std::move(receive)));
    }
}

void consumer::finish_poll(service::call& done) {
    json::object response;
    try {
        response = parse_sqs_response(service_->finish(done));
    } catch (const service_error& error) {
        if (error.answer == sdk::status::rejected) throw sdk::bad_config("cannot receive: ", error.what());
        if (error.answer == sdk::status::bad_config || held_.empty()) throw;
        host().warning("cannot receive, and will try again: ", error.what());  // reconnecting would give up the messages in flight
        next_poll_ = broker::clock::now() + 1s;
        wanted_polls_ = 1;
        return;
    }
    const std::span<const json::value> messages = items_in(response, "Messages");
    for (const json::value& message : messages) {
        held_.emplace(received_, held_message{std::string(text_in(message, "ReceiptHandle")),
                                              broker::clock::now() + broker::clock::duration(visibility_) / 3});
        backlog_.emplace_back(received_++, message);
    }
    is_empty_ = messages.empty() && backlog_.empty();
    wanted_polls_ = messages.empty() ? 1 : std::min<std::size_t>(wanted_polls_ + 1, config_.concurrency);
    if (messages.empty() && config_.wait_time.count() == 0) next_poll_ = broker::clock::now() + tick;
}

// Messages that a crashed consumer has left invisible will return, and a FIFO queue withholds a group while one of its messages is held.
bool consumer::is_drained() {
    if (!polls_.empty() || !std::exchange(is_empty_, false)) return false;
    const json::value counts =
        queue_attributes(*service_, queue_url_, {"ApproximateNumberOfMessages", "ApproximateNumberOfMessagesNotVisible"});
    const auto count = [&](std::string_view name) { return broker::number_in<std::size_t>(text_in(counts, name)).value_or(0); };
    hurry();
    return count("ApproximateNumberOfMessages") == 0 && count("ApproximateNumberOfMessagesNotVisible") <= held_.size() &&
           (held_.empty() || !queue_url_.ends_with(".fifo"));
}

void consumer::extend_visibility() {
    const auto now = broker::clock::now();
    json::array entries;
    for (auto& [receipt, message] : held_) {
        if (message.extend_at > now) continue;
        message.extend_at = now + broker::clock::duration(visibility_) / 3;
        entries.emplace_back(json::object{{"ReceiptHandle", message.handle}, {"VisibilityTimeout", visibility_.count()}});
    }
    run_batches("ChangeMessageVisibilityBatch", std::move(entries));
}

void consumer::take(sdk::batch& to, std::vector<std::uint64_t>& receipts, const sdk::receive_call& call) {
    for (; !backlog_.empty() && to.takes(call, text_in(backlog_.front().second, "Body").size()); backlog_.pop_front()) {
        add_message(backlog_.front().second, to);
        receipts.push_back(backlog_.front().first);
    }
    if (to.size() == 0) start_polls(call.drains());
}

void consumer::add_message(const json::value& message, sdk::batch& to) {
    const json::value &system = member_of(message, "Attributes"), &attributes = member_of(message, "MessageAttributes");
    std::string_view payload = text_in(message, "Body");
    std::string decoded, bytes;
    head_.clear();
    if (text_in(member_of(attributes, binary_marker), "StringValue") == "true")
        broker::decode_base64(payload, decoded) ? void(payload = decoded) : head_.set_fault("the body is marked as base64, but is not");
    if (attributes.is_object())
        for (const auto& attribute : attributes.get_object()) {
            const std::string_view type = text_in(attribute.value(), "DataType");
            const bool is_binary = type.starts_with("Binary") && broker::decode_base64(text_in(attribute.value(), "BinaryValue"), bytes);
            if (attribute.key() == binary_marker) continue;
            head_.header(aws_dialect, attribute.key(), is_binary ? bytes : text_in(attribute.value(), "StringValue"), left_out_);
            const std::string_view name = attribute.key();
            if (type != "String" && is_attribute_name(name))
                head_.put_entry(MQB_META_PRIVATE, sdk::join(attribute_type_prefix, name), type);
        }
    if (config_.plain_headers) broker::mark_headers(head_);
    const std::string_view id = text_in(message, "MessageId"), group = text_in(system, "MessageGroupId");
    head_.id = sdk::id_from_text(id);
    if (!group.empty() && !head_.metadata().get(broker::keys::key)) head_.text(broker::keys::key, group);
    if (const auto sent = broker::number_in<std::int64_t>(text_in(system, "SentTimestamp"));
        sent && !head_.metadata().get(broker::keys::timestamp))
        head_.time(broker::keys::timestamp, sdk::time_point::from_ms(*sent));
    if (config_.source_metadata) head_.text("mqb.src.sqs_queue_url", queue_url_).text("mqb.src.sqs_message_id", id);
    if (stamper_.is_required() && !id.empty()) stamper_.write(head_, stamper_.stamp_of(id, text_in(message, "Body")));
    head_.add_to(to, payload).delivery_count(broker::number_in<std::uint32_t>(text_in(system, "ApproximateReceiveCount")).value_or(0));
}

bool consumer::record(const std::uint64_t& of, const sdk::settle_entry& entry) {
    if (entry.disposition() == MQB_NACK) return release(of, (entry.delay_ns() + 999'999'999) / 1'000'000'000), true;
    if (auto held = held_.extract(of)) deletions_.emplace_back(json::object{{"ReceiptHandle", held.mapped().handle}});
    return true;
}

// An open poll would receive the message again, and after a stop it would stay hidden. Only a drain's polls are short enough to wait for.
void consumer::give_back(const std::uint64_t& of) {
    if (state_.drains)
        for (service::call& poll : std::exchange(polls_, {})) finish_poll(poll);
    release(of, 0);
}

void consumer::release(std::uint64_t receipt, std::uint64_t delay_seconds) {
    constexpr std::uint64_t max_delay_seconds = 6 * 3600;  // all timeouts of a message may add up to 12 hours
    if (auto held = held_.extract(receipt))
        releases_.emplace_back(
            json::object{{"ReceiptHandle", held.mapped().handle}, {"VisibilityTimeout", std::min(delay_seconds, max_delay_seconds)}});
    is_empty_ = false;
}

void consumer::flush() {
    run_batches("DeleteMessageBatch", std::exchange(deletions_, {}));
    run_batches("ChangeMessageVisibilityBatch", std::exchange(releases_, {}));
}

// An entry that still fails is only counted: its message becomes visible and is redelivered.
void consumer::run_batches(std::string_view action, json::array entries) {
    constexpr std::size_t batch_size = 10, max_attempts = 3;
    for (std::size_t attempt = 1; !entries.empty(); ++attempt) {
        json::array again;
        std::deque<std::pair<std::size_t, service::call>> running;  // by first entry
        for (std::size_t next = 0; next < entries.size() || !running.empty(); running.pop_front()) {
            for (; next < entries.size() && running.size() < config_.concurrency; next += batch_size) {
                json::array some(entries.begin() + next, entries.begin() + std::min(next + batch_size, entries.size()));
                for (std::size_t i = 0; i < some.size(); ++i) some[i].as_object()["Id"] = std::to_string(i);
                running.emplace_back(next, service_->start(sqs_request(action, {{"QueueUrl", queue_url_}, {"Entries", std::move(some)}})));
            }
            const std::size_t first = running.front().first;
            const std::vector<entry_result> results = sqs_results(service_->finish_with_retries(running.front().second));
            for (std::size_t i = first; i < std::min(first + batch_size, entries.size()); ++i) {
                const auto result = std::ranges::find(results, std::to_string(i - first), &entry_result::id);
                if (result != results.end() && result->code.empty()) continue;
                if (attempt < max_attempts && (result == results.end() || !result->is_sender_fault))
                    again.push_back(entries[i]);
                else
                    report_failed_entry(action, result == results.end() ? "no result" : result->code);
            }
        }
        entries = std::move(again);
    }
}

void consumer::report_failed_entry(std::string_view action, std::string_view code) {
    host().count("receipts_refused", 1);
    if (!std::exchange(has_warned_, true))
        host().warn(sdk::join(action, " failed for a message with ", broker::quoted(code),
                              ", so it may be redelivered; further failures are only counted"));
}

std::optional<std::uint64_t> consumer::lag() {
    try {
        const json::value attributes = read_attribute("ApproximateNumberOfMessages");
        const auto waiting = broker::number_in<std::uint64_t>(text_in(attributes, "ApproximateNumberOfMessages"));
        return waiting ? std::optional(*waiting + backlog_.size()) : std::nullopt;
    } catch (const service_error&) { return {}; }
}

}  // namespace mqb::aws
