#include "core/stateful/deduplication_consumer.hpp"

#include "core/reconnect/connection.hpp"
#include "core/stateful/store_batch.hpp"
#include "core/table_marker.hpp"
#include "core/tombstone.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

constexpr std::uint64_t lease_ns = 5'000'000'000, renewal_ns = 1'000'000'000;
constexpr std::string_view leased = "leased";

// reply := size of the metadata, in digits  (":" | "-")  metadata  payload          "-": there is no payload
std::string stored_reply(const message& reply) {
    return (std::to_string(reply.metadata.size) + (reply.payload.is_null() ? '-' : ':'))
        .append(reply.metadata.text())
        .append(reply.payload.text());
}

std::optional<owned_message> reply_to(const message& request, std::string_view stored) {
    std::size_t size = 0;
    const auto [end, failed] = std::from_chars(stored.data(), stored.data() + stored.size(), size);
    stored.remove_prefix(static_cast<std::size_t>(end - stored.data()));
    if (failed != std::errc{} || size >= stored.size()) return {};
    const text_edit whose[] = {{"correlation_id", text_of(request.metadata, "correlation_id")}};
    const counted_block metadata = edited(buffer_of(stored.substr(1, size)), whose);
    return owned_message{message{request.id, 0, 0, 0, stored[0] == ':' ? buffer_of(stored.substr(1 + size)) : buffer{}, metadata.get()}};
}

// Release 0.1.0 derived the id of a log record from its position alone. An id now has a hash of the record's time in bytes 8 to 10
// (position_ids in the SDK). Returns the key under which that release stored the same record; empty for any other key.
std::string former_key(std::string_view key) {
    constexpr std::size_t hash_at = 9;
    constexpr std::string_view no_hash{"\0\0\0", 3};
    if (key.size() != 17 || !key.starts_with("\xffmq") || key.substr(hash_at, no_hash.size()) == no_hash) return {};
    return std::string{key}.replace(hash_at, no_hash.size(), no_hash);
}

bool has_succeeded(const settle_entry& e) noexcept {
    return e.what != disposition::nack && e.what != disposition::reject && std::string_view{e.reason} != "dead_lettered";
}

}  // namespace

deduplication_consumer::deduplication_consumer(consumer& inner, const instance_context& context, attachments with, rules how)
    : holding_consumer(inner, context, "deduplication", std::move(with)), rules_(std::move(how)) {}

errand deduplication_consumer::fill(receive_call& c) {
    std::optional<backoff> pauses;
    for (;;) {
        if (!next_ && !promoted_.empty()) next_ = std::move(promoted_.front()), promoted_.pop_front();
        if (!next_) {
            taken_ptr from;
            is_taking_ = true;
            const status answer = co_await take(c, from);
            is_taking_ = false;
            if (!from && !promoted_.empty()) continue;
            if (!from) co_return answer;
            admit(std::move(from));
        }
        status answer = co_await drop_by_former_keys();
        if (answer == status::ok) answer = co_await reserve();
        if (answer == status::retry) {
            co_await make_way();
            if (!pauses) pauses.emplace(2'000'000, 200'000'000);
            co_await pause_.after(pauses->next(), &reading_);
            if (reading_.is_requested) co_return status::cancelled;
            continue;
        }
        if (answer != status::ok) co_return status::cancelled;  // the connection has told the route why
        next_->messages.reserve(next_->claims.size());
        for (const keyed_claim* one : next_->claims) next_->messages.push_back(next_->from->messages.copy(one->second.index));
        if (!next_->claims.empty()) co_return give(c, std::move(next_));
        next_.reset();
        pauses.reset();
    }
}

std::expected<std::string, std::string> deduplication_consumer::key_of(const message& m) {
    std::string key;
    // A repair sends rows again on purpose, and deletes those that do not arrive.
    if (rules_.key && !is_table_marker(m) && !has_key(m.metadata, "cdc.pass")) {
        const templates::rendering made = renderer_.append(key, *rules_.key, m);
        if (const auto* warning = renderer_.take_warning()) log_.warn(warning->text);
        if (made.is_whole() && !key.empty()) {
            shorten_key(key);
            return key;
        }
        // A tombstone has no fields from which it could get a key.
        if (!is_tombstone(m.payload, m.metadata))
            return std::unexpected{
                "deduplication: the message has no key: " + (made.is_whole() ? "the key is empty" : templates::why_not(*rules_.key, made)) +
                "; correct the key, or give it a default, as in ${expr:order_id ?? $id}"};
    }
    key.assign(1, '\xff').append(reinterpret_cast<const char*>(m.id.data()), m.id.size());  // no text begins so
    return key;
}

void deduplication_consumer::admit(taken_ptr from) {
    next_ = std::make_unique<claimed_batch>();
    settlements keyless;
    for (std::uint32_t i = 0; i < from->messages.count; ++i) {
        auto key = key_of(from->messages[i]);
        if (!key) {
            keyless.add(from, i, disposition::reject, key.error());
            continue;
        }
        const auto [at, is_first] = claims_.try_emplace(std::move(*key));
        if (is_first)
            at->second.index = i, next_->claims.push_back(&*at);
        else
            at->second.copies.push_back({from, i});
    }
    next_->from = std::move(from);
    pass_on(std::move(keyless));
    if (!renewing_ || renewing_->has_ended()) renewing_.emplace(renew());
}

errand deduplication_consumer::drop_by_former_keys() {
    std::deque<std::string> keys;
    std::vector<keyed_claim**> asked;
    store_batch values;
    for (keyed_claim*& one : next_->claims)
        if (std::string key = one->second.lease == 0 ? former_key(one->first) : ""; !key.empty())
            values.get(keys.emplace_back(std::move(key))), asked.push_back(&one);
    if (asked.empty()) co_return status::ok;
    const status answer = co_await values.apply(*with_.store, reading_);
    if (answer != status::ok) co_return answer;
    settlements duplicates;
    for (std::size_t i = 0; i < asked.size(); ++i)
        if (values.is_ok(i) && values.value(i) != leased) drop_known(*asked[i], std::move(values.value(i)), duplicates);
    std::erase(next_->claims, nullptr);
    pass_on(std::move(duplicates));
    co_return status::ok;
}

void deduplication_consumer::drop_known(keyed_claim*& known, std::string stored, settlements& into) {
    keyed_claim& one = *std::exchange(known, nullptr);
    one.second.value = std::move(stored);
    one.second.copies.push_back({next_->from, one.second.index});
    drop_copies(one, into);
}

errand deduplication_consumer::reserve() {
    std::vector<keyed_claim**> asked, known;
    store_batch leases, values;
    for (keyed_claim*& one : next_->claims) {
        if (one->second.lease != 0) continue;
        store_entry& entry = leases.replace(one->first, 0, leased);
        entry.expiry_ns = lease_ns;
        entry.flags = store_entry::lease;
        asked.push_back(&one);
    }
    const std::uint64_t now = clock_.now_steady();
    status answer = co_await leases.apply(*with_.store, reading_);
    for (std::size_t i = 0; i < asked.size(); ++i) {
        keyed_claim& one = **asked[i];
        one.second.lease = leases.version(i);
        one.second.renewed_ns = now;
        if (!leases.is_ok(i)) values.get(one.first), known.push_back(asked[i]);
    }
    if (answer == status::ok) answer = co_await values.apply(*with_.store, reading_);
    if (answer != status::ok) co_return answer;
    settlements duplicates;
    for (std::size_t i = 0; i < known.size(); ++i) {
        if (!values.is_ok(i) || values.value(i) == leased) {
            answer = status::retry;
            continue;
        }
        drop_known(*known[i], std::move(values.value(i)), duplicates);
    }
    std::erase(next_->claims, nullptr);
    pass_on(std::move(duplicates));
    co_return answer;
}

// Who waits keeps no lease on a key behind the first one that it waits for: so no two hosts wait for each other.
errand deduplication_consumer::make_way() {
    const auto waited_for = std::ranges::min(next_->claims, {}, [](const keyed_claim* one) {
        return std::pair<bool, std::string_view>{one->second.lease != 0, one->first};
    });
    store_batch leases;
    for (keyed_claim* one : next_->claims)
        if (one->second.lease != 0 && one->first > waited_for->first) leases.remove(one->first, std::exchange(one->second.lease, 0));
    const status answer = co_await leases.apply(*with_.store, reading_);
    co_return answer;
}

// Ends the claim.
void deduplication_consumer::drop_copies(keyed_claim& of, settlements& into) {
    for (const taken_message& copy : of.second.copies) {
        if (const auto reply = rules_.replays ? reply_to(copy.get(), of.second.value) : std::nullopt)
            into.add(copy.in, copy.index, {0, disposition::reply, 0, &reply->get(), {}});
        else
            into.add(copy.in, copy.index, disposition::ack, "duplicate");
    }
    claims_.erase(claims_.find(of.first));
}

void deduplication_consumer::settled(given_batch& given, std::span<const settle_entry> entries) {
    auto& of = static_cast<claimed_batch&>(given);
    claim_list delivered, failed;
    settlements below;
    for (const settle_entry& e : entries) {
        claim& one = of.claims[e.index]->second;
        below.add(of.from, one.index, e);
        if (e.what == disposition::reply_more) continue;
        one.is_refused = !has_succeeded(e) && e.what != disposition::nack;
        (has_succeeded(e) ? delivered : failed).push_back(std::exchange(of.claims[e.index], nullptr));
        if (!rules_.replays || !e.reply) continue;
        if (e.reply->payload.size + e.reply->metadata.size <= largest_stored_value)
            one.value = stored_reply(*e.reply);
        else
            log_.warn("a reply larger than 1 MiB is not stored, so a duplicate of its request will get no reply");
    }
    settle_later(conclude(std::move(delivered), std::move(failed), std::move(below)));
}

// It is handed on from here. Were it given back, a packed message with both would come again for ever.
void deduplication_consumer::promote_copy(keyed_claim& of) {
    const taken_message next = of.second.copies.front();
    of.second.copies.erase(of.second.copies.begin());
    of.second.index = next.index;
    of.second.lease = 0;
    of.second.is_refused = false;
    if (promoted_.empty() || promoted_.back()->from != next.in) promoted_.emplace_back(std::make_unique<claimed_batch>())->from = next.in;
    promoted_.back()->claims.push_back(&of);
}

// What was delivered is acknowledged also where the store has not taken its key by the end of the route.
errand deduplication_consumer::conclude(claim_list delivered, claim_list failed, settlements entries) {
    store_batch changes;
    for (const keyed_claim* one : delivered) changes.put(one->first, one->second.value).expiry_ns = rules_.ttl_ns;
    for (const keyed_claim* one : failed)
        if (one->second.lease != 0) changes.remove(one->first, one->second.lease);
    const status answer = co_await changes.apply(*with_.store);
    if (answer != status::ok) with_.count("deduplication.unconfirmed", delivered.size());
    for (keyed_claim* one : delivered) drop_copies(*one, entries);
    for (keyed_claim* one : failed) {
        if (one->second.is_refused && !one->second.copies.empty() && !has_given_back_) {
            promote_copy(*one);
            continue;
        }
        for (const taken_message& copy : one->second.copies) entries.add(copy.in, copy.index, disposition::nack, put_off);
        claims_.erase(claims_.find(one->first));
    }
    pass_on(std::move(entries));
    if (is_taking_ && !promoted_.empty()) reading_.interrupt();
    co_return answer;
}

void deduplication_consumer::freed(given_batch& given) {
    claim_list& left = static_cast<claimed_batch&>(given).claims;
    std::erase(left, nullptr);
    if (!left.empty()) settle_later(conclude({}, std::move(left), {}));
}

void deduplication_consumer::give_back() {
    has_given_back_ = true;
    if (next_) freed(*std::exchange(next_, nullptr));
    for (const auto& one : std::exchange(promoted_, {})) freed(*one);
}

// By version: the renewal of a lease never shortens the life of a key that was confirmed meanwhile.
errand deduplication_consumer::renew() {
    while (!claims_.empty()) {
        co_await renewal_.after(renewal_ns);
        const std::uint64_t now = clock_.now_steady();
        std::vector<std::string> keys;  // a claim may end while the store works
        keys.reserve(claims_.size());
        store_batch leases;
        for (keyed_claim& one : claims_) {
            if (one.second.lease == 0 || now - one.second.renewed_ns < renewal_ns) continue;
            one.second.renewed_ns = now;
            leases.renew(keys.emplace_back(one.first), one.second.lease, lease_ns);
        }
        co_await leases.apply(*with_.store);
    }
    co_return status::ok;
}

errand deduplication_consumer::finish() {
    if (!renewing_) co_return status::ok;
    errand last = std::move(*renewing_);
    renewal_.ring();
    const status answer = co_await last;
    co_return answer;
}

}  // namespace mqb::core
