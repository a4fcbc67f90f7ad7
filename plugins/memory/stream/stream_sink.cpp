#include "stream_sink.hpp"

#include "../channel/names.hpp"

#include <mqb/sdk/metadata_text.hpp>

namespace mqb::memory {

namespace {

// Empty: it has none.
std::string correlation_id_of(const sdk::message_view& message) {
    const auto entry = message.metadata().get("correlation_id");
    return entry ? sdk::text_form(*entry) : std::string();
}

// The partitions that one send goes to, held until all of it is on its way.
class held_partitions {
public:
    explicit held_partitions(stream& of) : of_(of) {}
    held_partitions(const held_partitions&) = delete;
    ~held_partitions() {
        for (const auto& [id, queue] : all_) of_.let_go(id);
    }
    // Null: there is none, and no more may be.
    channel* get(const std::string& id) {
        const auto known = all_.find(id);
        if (known != all_.end()) return known->second.get();
        auto entry = all_.try_emplace(id).first;  // first: nothing may fail once it is held
        entry->second = of_.hold(id);
        if (entry->second) return entry->second.get();
        all_.erase(entry);
        return nullptr;
    }
    std::vector<std::shared_ptr<channel>> queues() const {
        std::vector<std::shared_ptr<channel>> out;
        for (const auto& [id, queue] : all_) out.push_back(queue);
        return out;
    }

private:
    stream& of_;
    std::map<std::string, std::shared_ptr<channel>> all_;
};

struct addressed {
    counted_parcel what;
    channel* to;
};

}  // namespace

stream::limits limits_of(const stream_config& with) {
    const auto idle_ns = static_cast<std::uint64_t>(std::chrono::nanoseconds(with.idle_ttl).count());
    return {with.capacity, with.capacity_bytes, with.max_partitions, idle_ns};
}

stream_sink::stream_sink(const sdk::host_ref& host, const stream_config& with) : host_(host), config_(with) {
    if (config_.correlation_id)
        host_.warning("correlation_id: is ignored on an output: the metadata of each message selects its partition");
}

stream_sink::~stream_sink() {
    if (stream_) stream_->detach_sender();
    names::tell_of_rest(host_, config_.topic, stream::close(stream_));
}

void stream_sink::connect() {
    if (stream_) return;
    stream_ = stream::open(config_.topic, limits_of(config_));
    stream_->attach_sender();
    watch_.start(host_, *stream_, config_.topic);
}

sdk::status stream_sink::send(sdk::send_call& call) {
    if (call.flushes()) return sdk::status::done;  // nothing is held here
    held_partitions held(*stream_);
    std::vector<addressed> parts;
    std::vector<bool> turned_away(call.size());
    for (std::uint32_t i = 0; i < call.size(); ++i) {
        const std::string id = correlation_id_of(call[i]);
        channel* to = id.empty() || id.size() > longest_correlation_id ? nullptr : held.get(id);
        if (to) {
            const mqb_list& all = call.raw().messages;
            parts.push_back({counted_parcel(parcel::make(mqb_list_of(mqb_at(&all, i), 1, all.size))), to});
            parts.back().what->set_told_first(i);
            continue;
        }
        turned_away[i] = true;
        if (id.empty())
            call.refused(i, "has no correlation_id in its metadata, which is needed to select its partition");
        else if (id.size() > longest_correlation_id)
            call.refused(i, sdk::join("its correlation_id has ", id.size(), " bytes; the limit is ", longest_correlation_id));
        else
            call.again(i, sdk::join("all max_partitions (", stream_->most().partitions, ") partitions are in use"));
    }
    const auto enters = std::make_shared<partition_send>(call, std::move(turned_away), static_cast<std::uint32_t>(parts.size()));
    const waiting mine{enters, held.queues()};
    remember(mine);
    for (addressed& part : parts) {
        part.what->told = enters;
        part.to->send(part.what.release());
    }
    const sdk::status answer = enters->start(call);
    if (answer == sdk::status::cancelled) enters->tell_ended(call, withdraw(mine), {});
    return answer;
}

void stream_sink::remember(waiting one) {
    std::lock_guard lock(mutex_);
    std::erase_if(waiting_, [](const waiting& old) { return old.what->is_over(); });
    waiting_.push_back(std::move(one));
}

// Takes back what waits for room, and what no reader has: which messages of the send that were.
std::vector<bool> stream_sink::withdraw(const waiting& one) const {
    std::vector<bool> unread(one.what->size());
    for (const auto& from : one.into) {
        const std::vector<bool> here = from->withdraw(*one.what, one.what->size());
        for (std::size_t i = 0; i < here.size(); ++i) unread[i] = unread[i] || here[i];
    }
    for (const auto& from : one.into) from->serve_waiting();
    stream_->tidy();
    return unread;
}

void stream_sink::cancel(std::uint64_t operation) {
    waiting found;
    {
        std::lock_guard lock(mutex_);
        for (const waiting& one : waiting_)
            if (one.what->id() == operation) found = one;
    }
    if (found.what && found.what->claim_end()) found.what->end(withdraw(found), {});
}

}  // namespace mqb::memory
