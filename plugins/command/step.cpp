#include "step.hpp"

#include "replacement.hpp"

#include <algorithm>
#include <utility>

namespace mqb::command {

namespace {

// A cancelled receive waits this long for the child, because a source without acknowledgements cannot repeat the batch.
constexpr std::uint64_t cancel_grace_ns = 500'000'000;
constexpr std::uint64_t look_ahead_ns = 100'000'000;
// The stall report of the host looks for these words.
constexpr const char* outage_note = "; this failure uses no attempt";

// For a result that gives no message.
std::optional<stateful::settlement> settlement_of(const result& made, std::uint32_t index) {
    if (made.origin == failure_origin::outage) return stateful::settlement{index, MQB_NACK, "put_off: " + made.error, made.backoff_ns};
    if (made.kind == verdict::again) return stateful::settlement{index, MQB_NACK, made.error};
    if (made.kind == verdict::refused) return stateful::settlement{index, MQB_REJECT, made.error};
    if (made.kind == verdict::replaced && made.records.empty()) return stateful::settlement{index, MQB_ACK, "filtered"};
    for (const record& one : made.records)
        if (!one.error.empty()) return stateful::settlement{index, MQB_REJECT, one.error};
    return std::nullopt;
}

// Outputs that name records by their id or source position must not take the parts of one message for repeats.
void number_part(sdk::added_message& target, sdk::message_view original, std::size_t number) {
    if (original.has_id()) target.id(payload::member_id(original.raw().id, number).data());
    const sdk::metadata_view metadata = original.metadata();
    for (const sdk::metadata_entry entry : metadata) {
        if (!entry.key().starts_with("mqb.src.")) continue;
        target.number("mqb.src.split_index", static_cast<std::int64_t>(number));
        return;
    }
}

}  // namespace

step::step(const sdk::context& context, const config& settings)
    : input_middleware(context, "command"), retries_(context), preview_table_(context.table_of<mqb_preview>("", MQB_PREVIEW_ID)),
      is_input_finite_(context.drains()), errand_(context, settings, [this] { wake(); }) {}

void step::promise(const config& settings, sdk::promises& /*inner*/) {
    if (!settings.guarantees.empty() || !settings.guarantees_if.empty())
        throw sdk::bad_config("guarantees: has no effect on a step, which keeps those of its route; remove it");
}

sdk::status step::advance(const sdk::receive_call& call) {
    if (!is_cancelled()) cancel_deadline_.reset();
    if (!std::exchange(has_started_, true)) errand_.start({}, 0, false);  // a wrong configuration shows before the first message
    for (int reads = 0; reads < max_reads_per_turn;) {
        if (is_reading()) {
            if (is_cancelled() || (current_ && host().now() >= look_ahead_deadline_))
                cancel_read();
            else if (current_)
                wake_at(look_ahead_deadline_);
            return sdk::status::pending;
        }
        if (const auto ended = take_read_status(call)) {
            if (*ended == sdk::status::end) is_input_finite_ = true;
            if (!current_) return *ended;
            // The batch behind a preview may have had no message for this step.
            wants_witness_ = is_previewing_ && *ended == sdk::status::done && host().now() < look_ahead_deadline_;
        }
        if (!errand_.is_idle()) {
            if (const sdk::status answer = collect(call); answer != sdk::status::done) return answer;
        } else if (!results_.empty()) {
            if (give(call)) return sdk::status::done;
        } else if (std::exchange(wants_witness_, false)) {
            look_ahead(call);
            ++reads;
        } else if (current_) {
            start_errand();
        } else if (is_cancelled()) {
            return sdk::status::cancelled;
        } else {
            is_previewing_ = false;
            start_read(call);
            ++reads;
        }
    }
    wake_at(0);
    return sdk::status::pending;
}

void step::on_batch(void* batch, const mqb_list& messages) {
    if (is_previewing_ && !current_) return free_inner(batch);
    if (is_previewing_)
        previews_.push_back(batch);
    else
        (current_ ? upcoming_.emplace_back() : current_) = std::make_shared<payload::expanding_batch>(batch, messages);
    for (std::uint32_t i = 0; i < messages.count; ++i) mqb_message_copy(&messages, i, &messages_.emplace_back());
}

void step::start_errand() {
    const std::size_t received = previews_.empty() ? messages_.size() : current_->messages.count;
    errand_.start(std::span<const mqb_message>(messages_).subspan(current_->next), received - current_->next, is_input_finite_);
}

void step::look_ahead(const sdk::receive_call& call) {
    if (!current_ || is_cancelled() || messages_.size() - current_->next >= max_batch_messages) return;
    if (host().now() >= look_ahead_deadline_) look_ahead_deadline_ = host().now() + look_ahead_ns;
    is_previewing_ = preview_table_ != nullptr;
    if (is_previewing_) preview_table_->request(host().raw());
    start_read(call);
}

sdk::status step::collect(const sdk::receive_call& call) {
    if (errand_.await()) {
        if (!is_cancelled()) return sdk::status::pending;
        if (!cancel_deadline_) cancel_deadline_ = host().now() + cancel_grace_ns;
        if (host().now() < *cancel_deadline_) {
            wake_at(*cancel_deadline_);
            return sdk::status::pending;
        }
        errand_.ignore();
        return sdk::status::cancelled;
    }
    errand::report report = errand_.take();
    if (!current_) report.results.clear();
    for (result& one : report.results) {
        // Later messages would overtake one that went back to the source, so it is retried here.
        if (one.kind == verdict::again && retries_.retries_in_place()) {
            wants_witness_ =
                one.origin == failure_origin::outage || retries_.allows_another_attempt(messages_[current_->next + results_.size()]);
            if (wants_witness_) {
                keep_later_results(report.results);
                return call.fail(sdk::status::retry, "command: " + one.error + (one.origin == failure_origin::outage ? outage_note : ""));
            }
            one.kind = verdict::refused;
        }
        results_.push_back(std::move(one));
    }
    if (report.answer == sdk::status::done) return sdk::status::done;
    wants_witness_ = true;
    has_started_ = current_ != nullptr;
    const bool is_outage = report.answer == sdk::status::retry && current_ != nullptr;
    return call.fail(report.answer, "command: " + report.error + (is_outage ? outage_note : ""));
}

// Those behind the message that is retried, so that the program does not run again for them. `results_` has those before it.
void step::keep_later_results(std::vector<result>& all) {
    for (std::size_t index = results_.size() + 1; index < all.size(); ++index)
        if (all[index].kind != verdict::again) errand_.keep_result(messages_[current_->next + index], std::move(all[index]));
}

// False: the results had no message.
bool step::give(const sdk::receive_call& call) {
    auto batch = batches_.open();
    batch->extra.indexes.clear();
    std::vector<stateful::settlement> settlements;
    while (!results_.empty() && current_->next < current_->messages.count) {
        if (auto settled = settlement_of(results_.front(), current_->next))
            settlements.push_back(std::move(*settled));
        else if (!add_replacements(call, *batch))
            break;
        results_.pop_front();
        ++current_->next;
    }
    settle_messages(current_->batch, settlements);
    const bool has_messages = batch->size() != 0;
    if (has_messages) {
        batch->extra.source = current_;
        ++current_->parts;
        batch.give(call);
    }
    if (current_->next == current_->messages.count) leave_current();
    return has_messages;
}

// False: the target is full before the first result's last record.
bool step::add_replacements(const sdk::receive_call& call, pool::batch_type& target) {
    const sdk::message_view original(&messages_[current_->next]);
    std::vector<record>& records = results_.front().records;
    if (records.empty()) records.push_back(unchanged_record(original));
    payload::tally& tally = current_->tallies[current_->next];
    if (given_ == 0) tally.count = tally.left = records.size();
    for (; given_ < records.size(); ++given_) {
        const record& made = records[given_];
        if (!target.takes(call, made.payload ? made.payload->size() : 0)) return false;
        sdk::added_message message = made.payload ? target.add(std::string_view(*made.payload)) : target.add_null();
        message.id(original.raw().id).lane(original.lane()).delivery_count(original.delivery_count());
        add_step_metadata(message, original, made);
        if (records.size() > 1) number_part(message, original, given_);
        target.extra.indexes.push_back(current_->next);
    }
    given_ = 0;
    return true;
}

void step::leave_current() {
    const auto source = std::exchange(current_, nullptr);
    messages_.erase(messages_.begin(), messages_.begin() + source->messages.count);
    if (!previews_.empty()) free_previews();
    if (!upcoming_.empty()) {
        current_ = std::move(upcoming_.front());
        upcoming_.pop_front();
    }
    given_ = 0;
    source->next = source->messages.count;
    if (source->is_over()) free_inner(source->batch);
}

void step::free_previews() {
    messages_.clear();
    for (void* const batch : std::exchange(previews_, {})) free_inner(batch);
}

// The entry of an only replacement is passed on with its reply. One reply cannot answer for several.
void step::settle(sdk::settle_call& call) {
    const origin& from = pool::of(call)->extra;
    std::vector<mqb_entry> entries;
    entries.reserve(call.size());
    for (std::uint32_t i = 0; i < call.size(); ++i) {
        mqb_entry entry = *mqb_entry_at(&call.raw().entries, i);
        entry.index = from.indexes.at(entry.index);
        payload::tally& tally = from.source->tallies[entry.index];
        if (tally.count > 1) {
            if (tally.left == 0 || !call[i].is_final()) continue;
            tally.add(call[i]);
            if (tally.left != 0) continue;
            entry.disposition = tally.disposition;
            entry.delay_ns = tally.delay_ns;
            entry.reply = nullptr;
            entry.reason = sdk::text_of(tally.reason);
        }
        entries.push_back(entry);
    }
    const auto count = static_cast<std::uint32_t>(entries.size());
    std::vector<mqb_outcome> outcomes(count);
    if (count != 0)
        settle_inner(from.source->batch, mqb_list_of(entries.data(), count, sizeof(mqb_entry)),
                     mqb_list_of(outcomes.data(), count, sizeof(mqb_outcome)));
    call.all_ok();
}

void step::free_batch(void* batch) {
    const auto source = std::exchange(pool::of(batch)->extra.source, nullptr);
    pool::recycle(batch);
    --source->parts;
    if (source->is_over()) free_inner(source->batch);
}

void step::lanes_ending(std::span<const std::uint64_t> /*lanes*/, std::uint64_t /*deadline_ns*/) {
    results_.clear();
    while (current_) leave_current();
}

}  // namespace mqb::command
