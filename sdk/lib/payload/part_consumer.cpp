#include "payload/part_consumer.hpp"

#include <mqb/base/quotations.hpp>

#include <algorithm>
#include <new>
#include <utility>

namespace mqb::payload {

namespace {

std::string with_marked_quotations(std::string_view reason, const source_batch& from, std::uint32_t index) {
    const mqb_buffer& payload = mqb_message_at(&from.messages, index)->payload;
    return base::mark_quotations(reason, {reinterpret_cast<const char*>(payload.data), payload.size});
}

}  // namespace

using sdk::status;

namespace {
constexpr int most_in_a_row = 16;  // batches of which nothing is left, before others run
constexpr std::string_view no_memory = "out of memory";

bool has_more(const std::unique_ptr<source_batch>& one) noexcept { return one->next < one->messages.count; }
}  // namespace

part_consumer::part_consumer(const sdk::context& made, std::string_view name, on_error policy)
    : consumer_middleware(made), name_(name), policy_(policy), retries_(made) {}

part_consumer::~part_consumer() {
    for (const auto& one : sources_) free_inner(one->batch);
}

std::unique_ptr<source_batch> part_consumer::open(void* batch, const mqb_list& messages) {
    return std::make_unique<source_batch>(batch, messages);
}

left_out part_consumer::refused(std::uint32_t index, std::string_view why) const {
    std::string reason = sdk::join(name_, ": ", why);
    if (policy_ == on_error::fail) return {index, MQB_REJECT, std::move(reason), {}};
    return {index, MQB_ACK, "discarded", reason + "; the message is discarded, and further ones are only counted"};
}

bool part_consumer::leave_out_failed(const source_batch& from, std::vector<left_out>& out) {
    const message_failure failure = current_message_failure();
    std::string reason = sdk::join(name_, ": ", failure.reason);
    if (failure.is_permanent) {
        out.push_back(refused(from.next, failure.reason));
    } else if (!retries_.retries_in_place()) {
        if (!retries_.passes_failures() && !std::exchange(has_warned_of_retry_, true))
            host().warning(with_marked_quotations(reason, from, from.next), "; the message is retried, as often as max_deliveries allows");
        out.push_back({from.next, MQB_NACK, std::move(reason), {}});
    } else if (retries_.allows_another_attempt(*mqb_message_at(&from.messages, from.next))) {
        retry_error_ =
            with_marked_quotations(reason, from, from.next) + "; later messages wait for this one, unless max_deliveries gives it up";
        return false;
    } else {
        out.push_back({from.next, MQB_REJECT, std::move(reason), {}});
    }
    return true;
}

status part_consumer::receive(sdk::receive_call& call) {
    if (!retry_error_.empty()) return call.fail(status::retry, std::exchange(retry_error_, {}));
    is_cancelled_ = false;
    // The rest of one batch comes before the next is read.
    const auto rest = std::ranges::find_if(sources_, has_more);
    status answer = rest == sources_.end() ? status::pending : give(call, **rest);
    if (answer == status::pending) answer = read(call);
    if (answer == status::pending) above_ = call.later();
    return answer;
}

status part_consumer::read(const sdk::receive_call& call) {
    for (int n = 0; n < most_in_a_row; ++n) {
        below_.raw().max_messages = call.max_messages();
        below_.raw().max_bytes = call.max_bytes();
        below_.raw().drain = call.raw().drain;
        below_.raw().messages = mqb_list_of(nullptr, 0, sizeof(mqb_message));
        below_.raw().batch = nullptr;
        const status answer = below_.run([this](mqb_receive* raw) { return inner()->table->receive(inner(), raw); }, came, *this);
        if (answer == status::pending) return answer;
        if (const status mine = took(call, answer); mine != status::pending) return mine;
    }
    is_waiting_ = turn_.start(
        host(), host().now(), [](void* self, bool) { static_cast<part_consumer*>(self)->go_on(status::pending); }, this);
    return is_waiting_ ? status::pending : call.fail(status::retry, "the host has no timers");
}

void part_consumer::came(part_consumer& self, status answer) { self.go_on(self.took(*self.above_, answer)); }

void part_consumer::go_on(status answer) {
    is_waiting_ = false;
    if (answer == status::pending) answer = is_cancelled_ ? status::cancelled : read(*above_);
    if (answer != status::pending) std::exchange(above_, {}).complete(answer);
}

// What the caller is answered; pending: nothing of it is left.
status part_consumer::took(const sdk::receive_call& call, status answer) {
    if (answer != status::done) {
        below_.explain_to(call);
        return answer;
    }
    if (!below_.raw().batch) return call.nothing_now();
    try {
        sources_.push_back(open(below_.raw().batch, below_.raw().messages));
    } catch (const std::bad_alloc&) {
        free_inner(below_.raw().batch);
        return call.fail(status::retry, no_memory);
    }
    return give(call, *sources_.back());
}

// This may run where an inner receive ends, above which nobody catches anything.
status part_consumer::give(const sdk::receive_call& call, source_batch& from) {
    from.mark();
    try {
        parts_.reserve(parts_.size() + 1);
        auto made = std::make_unique<part>();
        made->of = &from;
        std::vector<left_out> out;
        fill(call, from, *made, out);
        if (!out.empty()) settle_left_out(from, out);
        if (made->messages.empty()) {
            free_if_over(from);
            return retry_error_.empty() ? status::pending : call.fail(status::retry, std::exchange(retry_error_, {}));
        }
        parts_.push_back(std::move(made));
    } catch (const std::exception& thrown) {
        from.go_back();
        const auto* const failure = dynamic_cast<const sdk::failure*>(&thrown);
        if (failure && failure->answer == status::bad_config) return call.fail(status::bad_config, thrown.what());
        if (dynamic_cast<const std::bad_alloc*>(&thrown)) return call.fail(status::retry, no_memory);
        const std::string_view error = thrown.what();
        return call.fail(status::retry, error.starts_with(name_) ? std::string(error) : sdk::join(name_, ": ", error));
    }
    ++from.parts;
    part& given = *parts_.back();
    call.give(mqb_list_of(given.messages.data(), static_cast<std::uint32_t>(given.messages.size()), sizeof(mqb_message)), &given);
    return status::done;
}

void part_consumer::settle_left_out(source_batch& from, const std::vector<left_out>& out) {
    std::vector<mqb_entry> entries(out.size());
    std::vector<mqb_outcome> outcomes(out.size());
    std::string told;
    for (std::size_t k = 0; k < out.size(); ++k) {
        entries[k].index = out[k].index;
        entries[k].disposition = out[k].disposition;
        entries[k].reason = sdk::text_of(out[k].reason);
        if (told.empty() && !has_told_ && !out[k].told.empty()) told = with_marked_quotations(out[k].told, from, out[k].index);
    }
    settle_inner(from.batch, mqb_list_of(entries.data(), static_cast<std::uint32_t>(entries.size()), sizeof(mqb_entry)),
                 mqb_list_of(outcomes.data(), static_cast<std::uint32_t>(outcomes.size()), sizeof(mqb_outcome)));
    if (!told.empty() && !std::exchange(has_told_, true)) host().log(MQB_LOG_WARNING, told);
}

status part_consumer::settle_one_to_one(sdk::settle_call& call) {
    const part* const settled = known(call.batch());
    if (!settled) return status::rejected;
    std::vector<mqb_entry> entries(call.size());
    for (std::uint32_t k = 0; k < call.size(); ++k) {
        mqb_entry& e = entries[k];
        e = *mqb_entry_at(&call.raw().entries, k);
        e.index = e.index < settled->index.size() ? settled->index[e.index] : UINT32_MAX;
    }
    settle_inner(settled->of->batch, mqb_list_of(entries.data(), call.size(), sizeof(mqb_entry)), call.raw().outcomes);
    return status::done;
}

part* part_consumer::known(const void* batch) const noexcept {
    const auto at = std::ranges::find_if(parts_, [batch](const auto& p) { return p.get() == batch; });
    return at == parts_.end() ? nullptr : at->get();
}

void part_consumer::free_batch(void* batch) {
    const auto at = std::ranges::find_if(parts_, [batch](const auto& p) { return p.get() == batch; });
    if (at == parts_.end()) return;
    source_batch& of = *(*at)->of;
    parts_.erase(at);
    --of.parts;
    free_if_over(of);
}

void part_consumer::free_if_over(source_batch& of) {
    if (!of.is_over()) return;
    free_inner(of.batch);
    std::erase_if(sources_, [&of](const auto& one) { return one.get() == &of; });
}

// The rest comes again from where it goes on to be read.
void part_consumer::lanes_ending(std::span<const std::uint64_t>, std::uint64_t) {
    const auto rest = std::ranges::find_if(sources_, has_more);
    if (rest == sources_.end()) return;
    (*rest)->next = (*rest)->messages.count;
    free_if_over(**rest);
}

void part_consumer::cancel(std::uint64_t operation) {
    if (!above_ || above_.id() != operation) return;
    is_cancelled_ = true;
    if (is_waiting_)
        turn_.cancel(host());
    else
        inner()->table->cancel(inner(), below_.id());
}

}  // namespace mqb::payload
