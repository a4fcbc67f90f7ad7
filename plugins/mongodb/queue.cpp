#include "queue.hpp"

#include "content_id.hpp"

namespace mqb::mongodb {

namespace {

constexpr std::size_t most_id_bytes = 4 << 20;  // in one command

template <class Documents, class Command>
void in_commands(const Documents& all, Command run) {
    for (auto at = all.begin(); at != all.end();) {
        document ids = document::array();
        for (; at != all.end() && ids.get()->len < most_id_bytes; ++at) ids.push(at->second["_id"]);
        run(ids);
    }
}

}  // namespace

// Earlier claims are released by id: no index holds the token, and a scan of a long queue would exceed the socket timeout.
// A claim that the server applies after this has the old token, and so expires like a competitor's.
void queue::open(const client& with) {
    client_ = &with;
    in_commands(unflushed_, [&](const document& ids) { release(ids); });
    if (!claimed_.is_empty()) release(claimed_);
    unflushed_.clear();
    claimed_.clear();
    token_ = broker::unique_name();
    try {
        with.create_index(config_.collection, order_);
    } catch (const server_error& failed) {
        if (failed.answer == sdk::status::disconnected) throw;
        host_.warning("without an index of insert_order and _id each batch sorts the collection: ", failed.what());
    }
}

document queue::not_ours() const { return {{"$and", document::array({filter_})}, {"claim_token", document{{"$ne", token_}}}}; }

document queue::free_ones() const { return std::move(not_ours().add("locked_until", document{{"$not", document{{"$gte", now()}}}})); }

void queue::release(const document& ids) {
    client_->update_all(config_.collection, ours_among(ids), {{"$unset", document{{"locked_until", 1}, {"claim_token", 1}}}});
}

void queue::serve() {
    if (!renewed_.is_due(std::chrono::milliseconds(config_.lease) / 3)) return;
    in_commands(held_, [&](const document& ids) { client_->update_all(config_.collection, ours_among(ids), lease()); });
}

document queue::candidates() const {
    if (!keeps_order_) return free_ones();
    const document claimed{{"claim_token", document{{"$type", "string"}}}};
    return std::move(not_ours().add("$or", document::array({claimed, free_ones()})));
}

bool queue::must_wait_for(value candidate) {
    if (!keeps_order_ || candidate["locked_until"].number() < now()) return false;
    if (!std::exchange(has_reported_wait_, true))
        host_.info("to keep the order, the input waits for documents that an earlier run or another input has claimed; the claim ends in ",
                   candidate["locked_until"].number() - now() + 1, " s (lease)", broker::pending_first_advice);
    return true;
}

void queue::claim(std::uint32_t count) {
    claimed_.clear();
    const document fields{{"_id", 1}, {"locked_until", 1}};
    cursor found =
        client_->find(config_.collection, candidates(),
                      {{"sort", order_}, {"projection", fields}, {"limit", std::int64_t{count}}, {"batchSize", std::int64_t{count} + 1}});
    while (claimed_.get()->len < most_id_bytes) {
        const value candidate = found.next();
        if (!candidate.exists() || must_wait_for(candidate)) break;
        claimed_.push(candidate["_id"]);
    }
    try {
        if (!claimed_.is_empty()) client_->update_all(config_.collection, free_ones().add("_id", document{{"$in", claimed_}}), lease());
    } catch (const server_error& failed) {
        if (failed.answer != sdk::status::rejected) throw;
        host_.warning("a batch is read without a claim, so a competing input may repeat it: ", failed.what());
        has_unclaimed_ = true;
    }
}

std::chrono::milliseconds queue::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    const std::chrono::milliseconds interval(config_.poll_interval_ms);
    if ((has_unclaimed_ = has_unclaimed_ && !held_.empty())) return interval;  // they would be found again
    if (was_empty_ && !polled_.is_due(interval)) return interval;
    claim(std::min(call.max_messages(), 2 * fitting_));
    if ((was_empty_ = claimed_.is_empty())) return polled_.restart(), interval;
    cursor claimed =
        client_->find(config_.collection, taken_among(claimed_),
                      {{"sort", order_}, {"hint", document{{"_id", 1}}}, {"batchSize", std::int64_t{call.max_messages()} + 1}});
    std::vector<std::uint32_t> without_id;
    for (value one; (one = claimed.next()).exists();) {
        if (returned_.is_empty()) reader_.read(one);
        if (!returned_.is_empty() || !to.takes(call, reader_.payload.size())) {
            returned_.push(one["_id"]);
            continue;
        }
        if (!reader_.head.id) without_id.push_back(to.size());
        if (config_.source_metadata) reader_.head.text("mqb.src.mongodb_namespace", config_.name());
        reader_.head.add_to(to, reader_.payload);
        held_.emplace(receipts.emplace_back(next_++), document{{"_id", one["_id"]}});
    }
    set_content_ids(config_.name(), to, without_id);
    fitting_ = returned_.is_empty() ? std::max(fitting_, to.size()) : to.size();
    flush();
    return {};
}

// What others hold is either deleted by them, or ours when their leases end.
bool queue::is_drained() {
    return !client_->find(config_.collection, not_ours(), {{"limit", 1}, {"projection", document{{"_id", 1}}}}).next().exists();
}

void queue::flush() {
    if (!settled_.is_empty()) client_->delete_all(config_.collection, taken_among(settled_));
    if (!returned_.is_empty()) release(returned_), was_empty_ = false;
    settled_.clear();
    returned_.clear();
    unflushed_.clear();
}

// From the statistics of the collection: counting by a filter would read all of it.
std::optional<std::uint64_t> queue::lag() {
    if (config_.receive_query) return {};
    return std::max<std::int64_t>(0, client_->read({{"count", config_.collection}})["n"].number() - std::ssize(held_));
}

}  // namespace mqb::mongodb
