#include "step/consumer.hpp"

#include <mqb/base/quotations.hpp>

#include <algorithm>
#include <utility>

namespace mqb::step {

consumer::consumer(const sdk::context& context, setup step)
    : input_middleware(context, step.name), runner_(
                                                context, std::move(step), [this] { wake(); },
                                                [this] {
                                                    save();
                                                    wake();
                                                }),
      retries_(context) {}

// ---- Receiving ----

void consumer::on_batch(void* batch, const mqb_list& messages) {
    batch_.reset(batch, [this](void* finished) { free_inner(finished); });
    messages_ = messages;
    next_ = 0;
    runner_.begin_group();
}

sdk::status consumer::advance(const sdk::receive_call& call) {
    for (int turn = 0; turn < max_reads_per_turn; ++turn) {
        if (is_save_cancelled_ && !is_cancelled()) save();  // no settle may follow that would resume it
        if (has_failed()) break;
        if (is_cancelled()) cancel_read();
        if (is_reading()) return sdk::status::pending;
        if (const auto read_status = take_read_status(call)) return *read_status;
        if (group_) return give(call);
        if (!retry_error_.empty()) return call.fail(sdk::status::retry, std::exchange(retry_error_, {}));
        if (batch_) {
            if (const sdk::status processed = process(call); processed != sdk::status::done) return processed;
        } else if (is_saving_) {  // this bounds the dropped messages that wait for the store, and delays the end of a drain
            if (is_cancelled()) runner_.cancel_save();
            return sdk::status::pending;
        } else if (is_cancelled()) {
            return sdk::status::cancelled;
        } else {
            start_read(call);
        }
    }
    wake_at(0);
    return sdk::status::pending;
}

sdk::status consumer::process(const sdk::receive_call& call) {
    std::vector<result> results;
    try {
        const sdk::status outcome = runner_.run(messages_, next_, results);
        if (outcome == sdk::status::pending && is_cancelled()) runner_.cancel_load();
        if (outcome != sdk::status::done) return outcome;
    } catch (const sdk::failure& error) {
        const sdk::status answer = error.answer == sdk::status::bad_config ? error.answer : sdk::status::retry;
        return call.fail(answer, sdk::join(runner_.name(), ": ", std::string_view(error.what())));
    } catch (const std::bad_alloc&) { return call.fail(sdk::status::retry, "out of memory"); }
    if (results.back().outcome == verdict::retry) prepare_retry(results);
    next_ += static_cast<std::uint32_t>(results.size());
    begin_group(std::move(results));
    if (next_ == messages_.count) batch_.reset();
    save();
    return sdk::status::done;
}

// For the last result. The host retries the message, unless later ones must wait for it.
void consumer::prepare_retry(std::vector<result>& results) {
    result& failed = results.back();
    const mqb_message& original = *mqb_message_at(&messages_, failed.index);
    const std::string error = base::mark_quotations(failed.error, sdk::view(original.payload));
    if (!retries_.retries_in_place()) {
        if (!retries_.passes_failures() && !std::exchange(has_warned_of_retry_, true))
            host().warning(error, "; the message is retried, as often as max_deliveries allows");
    } else if (retries_.allows_another_attempt(original)) {
        retry_error_ = error + "; later messages wait for this one, unless max_deliveries gives it up";
        results.pop_back();
    } else {
        failed.outcome = verdict::reject;
    }
}

void consumer::begin_group(std::vector<result> results) {
    auto made = std::make_shared<group>();
    made->inner_batch = batch_;
    made->results = std::move(results);
    made->tallies.resize(made->results.size());
    made->messages.reserve(made->results.size());
    std::vector<stateful::settlement> removed;
    for (std::size_t owner = 0; owner < made->results.size(); ++owner) {
        const result& current = made->results[owner];
        current.append_messages(messages_, made->messages);
        made->tallies[owner].count = made->messages.size() - made->owners.size();
        made->tallies[owner].left = made->tallies[owner].count;
        made->owners.resize(made->messages.size(), owner);
        if (current.outcome == verdict::reject) removed.push_back({current.index, MQB_REJECT, current.error});
        if (current.outcome == verdict::retry) removed.push_back({current.index, MQB_NACK, current.error});
        if (current.outcome != verdict::drop) continue;
        if (current.effect) {
            current.effect->finish(true);
            held_.push_back({batch_, current.index, "filtered", current.effect});
        } else {
            removed.push_back({current.index, MQB_ACK, "filtered"});
        }
    }
    settle_messages(batch_.get(), removed);
    if (!made->messages.empty()) group_ = std::move(made);
}

sdk::status consumer::give(const sdk::receive_call& call) {
    const std::span<mqb_message> rest = std::span(group_->messages).subspan(group_->given);
    std::uint32_t count = 0;
    for (std::uint64_t bytes = 0; count < rest.size() && call.fits(count, bytes, rest[count].payload.size); ++count)
        bytes += rest[count].payload.size;
    auto part = std::make_unique<slice>(group_, group_->given, std::vector<bool>(count));
    group_->given += count;
    if (count == rest.size()) group_.reset();
    return call.give(mqb_list_of(rest.data(), count, sizeof(mqb_message)), part.release());
}

// ---- Settling ----

void consumer::settle(sdk::settle_call& call) {
    slice& part = *static_cast<slice*>(call.batch());
    std::vector<mqb_entry> entries;
    entries.reserve(call.size());
    for (const sdk::settle_entry entry : call) {
        entry.ok();
        if (part.is_settled.at(entry.index())) continue;
        part.is_settled[entry.index()] = entry.is_final();
        count_settlement(*part.source, part.source->owners[part.first + entry.index()], entry, entries);
    }
    const auto count = static_cast<std::uint32_t>(entries.size());
    std::vector<mqb_outcome> outcomes(count);
    if (count > 0)
        settle_inner(part.source->inner_batch.get(), mqb_list_of(entries.data(), count, sizeof(mqb_entry)),
                     mqb_list_of(outcomes.data(), count, sizeof(mqb_outcome)));
    save();
}

// Adds to `entries` what can be passed on at once.
void consumer::count_settlement(group& source, std::size_t owner, const sdk::settle_entry& entry, std::vector<mqb_entry>& entries) {
    const result& current = source.results[owner];
    payload::tally& sum = source.tallies[owner];
    mqb_entry passed{};
    passed.index = current.index;
    passed.disposition = entry.disposition();
    passed.reason = sdk::text_of(entry.reason());
    passed.reply = entry.reply();
    if (!entry.is_final()) return entries.push_back(passed);
    sum.add(entry);
    if (sum.left > 0) return;
    if (current.effect) current.effect->finish(sum.disposition == MQB_ACK);
    if (passed.reply != nullptr) return entries.push_back(passed);  // a reply is borrowed, so it cannot wait for the store
    if (current.effect && sum.disposition == MQB_ACK)
        return held_.push_back({source.inner_batch, current.index, sum.reason, current.effect});
    passed.disposition = sum.disposition;
    passed.delay_ns = sum.disposition == MQB_NACK ? sum.delay_ns : 0;
    passed.reason = sdk::text_of(sum.reason);
    entries.push_back(passed);
}

void consumer::free_batch(void* batch) {
    const std::unique_ptr<slice> part(static_cast<slice*>(batch));
    if (!std::ranges::contains(part->is_settled, false)) return;
    for (std::size_t i = 0; i < part->is_settled.size(); ++i)
        if (!part->is_settled[i]) undo(*part->source, part->first + i);
    save();
}

void consumer::undo(const group& source, std::size_t message) {
    if (const auto& effect = source.results[source.owners[message]].effect) effect->finish(false);
}

// Without lanes, the route has ended. Messages of a revoked lane need no action, because they leave with the next slice.
void consumer::lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t /*deadline_ns*/) {
    if (!lanes.empty() || is_receiving()) return;
    batch_.reset();
    if (const std::shared_ptr<group> rest = std::exchange(group_, nullptr))
        for (std::size_t message = rest->given; message < rest->messages.size(); ++message) undo(*rest, message);
    save();
}

// ---- Saving ----

void consumer::save() {
    is_saving_ = false;
    is_save_cancelled_ = false;
    try {
        const sdk::status outcome = has_failed() ? sdk::status::done : runner_.save();
        is_saving_ = outcome == sdk::status::pending;
        is_save_cancelled_ = outcome == sdk::status::cancelled;
        release_acknowledgements();
    } catch (const std::exception& error) {
        fail(error.what());
        wake_at(0);
    }
    if (has_failed()) held_.clear();  // the source redelivers them
}

void consumer::release_acknowledgements() {
    std::vector<held_acknowledgement> released;
    for (held_acknowledgement& one : held_)
        if (one.effect->is_over()) released.push_back(std::move(one));
    std::erase_if(held_, [](const held_acknowledgement& one) { return !one.effect; });
    std::vector<stateful::settlement> settlements;
    for (std::size_t i = 0; i < released.size(); ++i) {
        held_acknowledgement& one = released[i];
        if (one.effect->now == transaction::phase::saved)
            settlements.push_back({one.index, MQB_ACK, std::move(one.reason)});
        else
            settlements.push_back({one.index, MQB_NACK, runner_.name() + ": an earlier message with the same key has failed"});
        if (i + 1 == released.size() || released[i + 1].inner_batch != one.inner_batch)
            settle_messages(one.inner_batch.get(), std::exchange(settlements, {}));
    }
}

}  // namespace mqb::step
