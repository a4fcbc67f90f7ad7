#include "bridge/subscriber_set.hpp"

#include <algorithm>
#include <utility>

namespace mqb::grpc::bridge {

subscriber_set::held_message::held_message(std::size_t& total_bytes, std::uint64_t position, std::string serialized, std::string message_id)
    : total(total_bytes), number(position), bytes(std::move(serialized)), id(std::move(message_id)) {
    total += cost();
}

std::size_t subscriber_set::held_message::cost() const noexcept {
    constexpr std::size_t overhead = 1024;  // includes the subscribers' references
    return bytes.size() + id.size() + overhead;
}

void subscriber_set::subscriber::send() {
    constexpr std::size_t max_queued_bytes = 256 << 10;
    while (!unsent.empty() && !is_absent() && stream->queued_bytes() < max_queued_bytes) {
        const message_ptr& message = unsent.begin()->second;
        if (!name.empty() && !sent.try_emplace(message->id, message).second) return;
        stream->send(message->bytes);
        unsent.erase(unsent.begin());
    }
}

bool subscriber_set::is_settled() const noexcept {
    const auto is_done = [](const subscriber& receiver) { return receiver.is_absent() || receiver.backlog() == 0; };
    return unconfirmed_.empty() && std::ranges::all_of(subscribers_, is_done);
}

bool subscriber_set::contains(std::string_view name) const { return std::ranges::count(subscribers_, name, &subscriber::name) > 0; }

bool subscriber_set::has_discarded(std::string_view name) const { return std::ranges::count(discarded_names_, name) > 0; }

subscriber_set::durable_set subscriber_set::durable_bits(std::string_view name) const {
    durable_set bits;
    for (std::size_t i = 0; i < durable_names_.size(); ++i) bits.set(i, durable_names_[i] == name);
    return bits;
}

std::string subscriber_set::awaited_names() const {
    std::string names;
    if (unconfirmed_.empty()) return names;
    const held_message& oldest = *unconfirmed_.begin()->second;
    for (std::size_t i = 0; i < durable_names_.size(); ++i) {
        if (oldest.acknowledged_by.test(i)) continue;
        if (!names.empty()) names += ", ";
        names += sdk::join('"', printable(durable_names_[i]), '"');
    }
    return names;
}

subscriber_set::subscriber* subscriber_set::find(std::string_view name) {
    const auto position = std::ranges::find(subscribers_, name, &subscriber::name);
    return name.empty() || position == subscribers_.end() ? nullptr : &*position;
}

void subscriber_set::subscribe(const call_ptr& stream, std::string_view name) {
    subscriber* receiver = find(name);
    if (receiver != nullptr) {
        receiver->stream->finish({status_code::aborted, "another subscriber has connected with this consumer_id"});
        receiver->unsent.merge(receiver->deferred);
        for (const auto& [id, message] : receiver->sent) receiver->unsent.emplace(message->number, message);
        receiver->sent.clear();
    } else if (subscribers_.size() < max_subscribers || is_durable(name) || remove_absent_subscriber()) {
        receiver = &subscribers_.emplace_back();
        receiver->name = name;
        discarded_names_.remove(receiver->name);
        receiver->unsent = unconfirmed_;
    } else {
        return stream->finish({status_code::resource_exhausted, sdk::join("the topic already has ", max_subscribers, " subscribers")});
    }
    host_.info("the subscriber \"", printable(name), "\" has connected");
    receiver->stream = stream;
    receiver->is_absence_reported = false;
    receiver->send();
}

void subscriber_set::add(std::string bytes, std::string id, confirmation on_response) {
    const auto message = std::make_shared<held_message>(bytes_, ++last_number_, std::move(bytes), std::move(id));
    message->on_response = std::move(on_response);
    if (message->on_response) unconfirmed_.emplace(message->number, message);
    for (subscriber& receiver : subscribers_) {
        receiver.unsent.emplace(message->number, message);
        receiver.send();
    }
    while (is_backlogged())
        if (!remove_absent_subscriber()) break;
}

bool subscriber_set::acknowledge(const acknowledgement& ack) {
    subscriber* const receiver = find(ack.consumer);
    if (receiver == nullptr) return false;
    const auto node = receiver->sent.extract(ack.id);
    if (!node) return false;
    const message_ptr& message = node.mapped();
    if (ack.is_positive) message->acknowledged_by |= durable_bits(ack.consumer);
    if (decides(*message, ack)) {
        unconfirmed_.erase(message->number);
        if (ack.is_positive)
            report_absences();
        else
            withdraw(*message);
        message->on_response(ack);
    } else if (!ack.is_positive) {
        receiver->deferred.emplace(message->number, message);
    }
    receiver->send();
    return true;
}

bool subscriber_set::decides(const held_message& message, const acknowledgement& ack) const {
    if (!unconfirmed_.contains(message.number)) return false;
    if (ack.is_positive) return message.acknowledged_by.count() == durable_names_.size();
    return durable_names_.empty() || is_durable(ack.consumer);
}

void subscriber_set::report_absences() {
    for (subscriber& receiver : subscribers_) {
        const bool is_missing_messages = receiver.is_absent() && receiver.backlog() > 0;
        if (!is_missing_messages || receiver.name.empty() || is_durable(receiver.name)) continue;
        if (std::exchange(receiver.is_absence_reported, true)) continue;
        host_.warning("the route continues without the disconnected subscriber \"", printable(receiver.name),
                      "\", whose copies are kept only in memory and are lost in a restart; to wait for it, list it in `subscribers`");
    }
}

void subscriber_set::withdraw(const held_message& message) {
    for (subscriber& receiver : subscribers_) {
        receiver.unsent.erase(message.number);
        receiver.deferred.erase(message.number);
        const auto entry = receiver.sent.find(message.id);
        if (entry != receiver.sent.end() && entry->second->number == message.number) receiver.sent.erase(entry);
    }
}

void subscriber_set::withdraw_unconfirmed() {
    for (const auto& [number, message] : unconfirmed_) withdraw(*message);
    unconfirmed_.clear();
}

void subscriber_set::send_all() {
    for (subscriber& receiver : subscribers_) receiver.send();
}

void subscriber_set::tick(std::chrono::steady_clock::time_point now) {
    subscribers_.remove_if([this](const subscriber& receiver) {
        const bool has_left = receiver.name.empty() && receiver.is_absent();
        if (has_left) report_loss(receiver, "it has disconnected and has no consumer_id");
        return has_left;
    });
    if (is_backlogged()) remove_absent_subscriber();
    if (now >= next_redelivery_) {
        next_redelivery_ = now + std::chrono::seconds(1);
        for (subscriber& receiver : subscribers_) receiver.unsent.merge(receiver.deferred);
    }
    send_all();
}

bool subscriber_set::remove_absent_subscriber() {
    const auto is_removable = [this](const subscriber& receiver) { return receiver.is_absent() && !is_durable(receiver.name); };
    const auto absent = std::ranges::find_if(subscribers_, is_removable);
    if (absent == subscribers_.end()) return false;
    report_loss(*absent, "it is disconnected and the topic needs the room");
    discarded_names_.push_back(absent->name);
    if (discarded_names_.size() > max_discarded_names) discarded_names_.pop_front();
    subscribers_.erase(absent);
    return true;
}

void subscriber_set::close(std::string_view reason) {
    for (const subscriber& receiver : subscribers_) {
        report_loss(receiver, "the route stops");
        receiver.stream->finish({status_code::unavailable, std::string(reason)});
    }
    subscribers_.clear();
}

void subscriber_set::report_loss(const subscriber& receiver, std::string_view cause) const {
    if (receiver.backlog() == 0 || is_durable(receiver.name)) return;
    host_.count("subscriber_copies_discarded", static_cast<std::int64_t>(receiver.backlog()));
    host_.warning(receiver.backlog(), " unacknowledged messages are no longer kept for the subscriber \"", printable(receiver.name),
                  "\", because ", cause, "; only this subscriber's copies are affected");
}

}  // namespace mqb::grpc::bridge
