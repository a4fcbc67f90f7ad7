#include "publisher.hpp"

#include "sns.hpp"

#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::aws {

namespace {

bool is_fifo(std::string_view address) noexcept { return address.ends_with(".fifo"); }

// As opposed to wrong credentials, which are no fault of the message.
bool is_missing_destination(const sdk::failure& failed) {
    const auto* const error = dynamic_cast<const service_error*>(&failed);
    if (error == nullptr || error->answer != sdk::status::bad_config) return false;
    return error->is_access_denied() || error->http_status == 404 || error->code.starts_with("InvalidParameter") ||
           error->code.ends_with("DoesNotExist") || error->code.ends_with("NonExistentQueue");
}

// Status 500 may be caused by one message, so it ends the connection, and the host searches for that message.
bool is_overloaded(const sdk::failure& failed) {
    const auto* const error = dynamic_cast<const service_error*>(&failed);
    return error != nullptr && error->answer == sdk::status::retry && (error->http_status != 500 || is_throttling(error->code));
}

}  // namespace

publisher::publisher(const sdk::context& made, const config& with) : broker::publisher(made, with), config_(with) {
    order_on_request(made, promise(with));
    state_.drains = made.drains();
    with.warn_of_service_risks(host(), "the service");
    if (with.deduplication_id && !destination_.is_templated() && !is_fifo(with.destination()))
        host().warning("deduplication_id has no effect, because the destination is not FIFO");
}

sdk::promises publisher::promise(const config& with) {
    sdk::promises all = broker::publisher::promise(with);
    return is_fifo(with.destination()) ? all.orders_on_request() : all.clear(MQB_ORDERED);
}

void publisher::open() {
    broker::reread_secrets(config_);
    service_ = connect_service(host(), config_, state_);
    if (!destination_.is_templated()) fixed_address_ = resolve(config_.destination());
}

void publisher::close() noexcept {
    service_.reset();
    batches_.clear();
    addresses_.clear();
    failure_.reset();
    blamed_.clear();
}

std::string publisher::resolve(const std::string& name) {
    if (config_.is_sns()) return require_topic(*service_, name), name;
    if (!config_.queue_url) return url_of_queue(*service_, name);
    queue_attributes(*service_, name, {"QueueArn"});
    return name;
}

const std::string& publisher::address_of(sdk::message_view message) {
    if (!destination_.is_templated()) return fixed_address_;
    const std::string& name = destination_.of(message);
    if (name.size() > 512 ||
        name.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.:") != std::string::npos)
        destination_.reject("is not a valid name");
    try {
        return addresses_.get(name, [&] { return resolve(name); });
    } catch (const sdk::failure& failed) {
        if (!is_missing_destination(failed)) throw;
        throw sdk::rejected(failed.what());
    }
}

bool publisher::publish(broker::ticket number, sdk::message_view message) {
    constexpr std::size_t max_entries = 10, max_batch_bytes = 256 << 10;
    if (failure_ || batches_.size() > 2 * std::size_t{config_.concurrency}) return false;
    const std::string& address = address_of(message);
    entry one(number, message, config_, is_fifo(address), host(), left_out_);
    const auto last = std::find_if(batches_.rbegin(), batches_.rend(), [&](const batch& other) { return other.address == address; });
    const bool fits =
        last != batches_.rend() && !last->is_closed && last->entries.size() < max_entries && last->bytes + one.bytes <= max_batch_bytes;
    std::pair group(message.lane(), one.group);
    const bool has_group = config_.message_group() || message.metadata().get(broker::keys::key);
    if (is_order_required() && !has_group && !std::exchange(has_warned_of_group_, true))
        host().warn("messages without a key share one group, so an ordered route sends one per request; set key");
    batch& to = fits && !last->groups.contains(group) ? *last : batches_.emplace_back(batch{address});
    if (is_order_required()) to.groups.insert(std::move(group));
    to.bytes += one.bytes;
    to.entries.push_back(std::move(one));
    return true;
}

void publisher::flush() {
    auto running = std::ranges::count_if(batches_, [](const batch& one) { return one.call.has_value(); });
    std::set<std::string_view> busy;
    for (batch& one : batches_) {
        const bool must_wait = is_fifo(one.address) && !busy.insert(one.address).second;
        if (one.call || must_wait || failure_ || running >= config_.concurrency) continue;
        one.call =
            service_->start(config_.is_sns() ? publish_batch(one.address, one.entries) : send_message_batch(one.address, one.entries));
        one.is_closed = true;
        ++running;
    }
    if (!failure_ || running > 0) return;
    // Ending the connection in the same step keeps the sends that the route has already started behind these messages.
    for (const broker::ticket number : blamed_) put_off(number, failure_->what());
    throw sdk::failure(*failure_);
}

void publisher::serve() {
    service_->network().rearm();
    for (auto at = batches_.begin(); at != batches_.end();) {
        const bool is_done = at->call && at->call->is_done();
        if (is_done) finish(at);
        at = is_done ? batches_.erase(at) : std::next(at);
    }
}

// A FIFO destination recognizes a repeat by its deduplication id, but only for five minutes.
void publisher::report_repeats(const batch& done) {
    const http_client::response& response = done.call->exchange->response;
    if (!response.was_repeated && response.failure != http_client::fault::interrupted) return;
    host().count("possible_duplicates", std::ssize(done.entries));
    if (std::exchange(has_reported_repeats_, true)) return;
    host().info("a request without a complete response is sent again. Such messages are counted as possible_duplicates");
}

void publisher::finish(std::list<batch>::iterator done) {
    report_repeats(*done);
    try {
        const http_client::response& response = service_->finish(done->call.value());
        take_results(*done, config_.is_sns() ? sns_results(response) : sqs_results(response));
    } catch (const sdk::failure& failed) {
        const bool is_rejected = failed.answer == sdk::status::rejected || (destination_.is_templated() && is_missing_destination(failed));
        if (!is_rejected && !is_overloaded(failed)) failure_ = failed;
        for (entry& one : done->entries) {
            if (is_overloaded(failed))
                throttle(one.ticket, failed.what());
            else if (is_rejected && done->entries.size() == 1)
                refused(one.ticket, failed.what());
            else if (is_rejected)  // one entry can fail the whole request, so each is sent alone
                batches_.insert(done, batch{done->address, {std::move(one)}, 0, true});
        }
    }
}

// The batches that have not started wait too, so that they neither add load nor overtake this message.
void publisher::throttle(broker::ticket number, std::string_view reason) {
    back_off(number, reason);
    return_waiting_batches();
}

// In an ordered route, the message is first sent again alone. Only if that fails is it returned to the route, with all later ones.
void publisher::retry(const batch& failed, broker::ticket number, std::string_view reason) {
    if (!is_order_required()) return put_off(number, reason);
    if (failed.entries.size() > 1) return throttle(number, reason);
    return_waiting_batches();
    blamed_.push_back(number);
    failure_ = sdk::disconnected(reason);
}

void publisher::return_waiting_batches() {
    for (const batch& waiting : batches_) {
        if (waiting.call) continue;
        for (const entry& message : waiting.entries) resend(message.ticket);
    }
    std::erase_if(batches_, [](const batch& waiting) { return !waiting.call; });
}

void publisher::take_results(const batch& done, const std::vector<entry_result>& results) {
    for (std::size_t i = 0; i < done.entries.size(); ++i) {
        const broker::ticket number = done.entries[i].ticket;
        const auto result = std::ranges::find(results, std::to_string(i), &entry_result::id);
        if (result == results.end()) {
            constexpr std::string_view reason = "the service's response does not mention the message";
            if (is_order_required())
                retry(done, number, reason);
            else
                uncertain(number, reason);
        } else if (result->code.empty()) {
            confirmed(number);
        } else {
            std::string reason;
            sdk::append_as_utf8(sdk::join(result->code, ": ", result->message).substr(0, 400), reason);
            if (is_throttling(result->code))
                throttle(number, reason);
            else if (result->is_sender_fault && class_of_entry_error(result->code) == sdk::status::rejected)
                refused(number, reason);
            else
                retry(done, number, reason);
        }
    }
}

}  // namespace mqb::aws
