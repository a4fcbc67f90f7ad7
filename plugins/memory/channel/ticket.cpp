#include "ticket.hpp"

#include <mqb/sdk/metadata_writer.hpp>
#include <mqb/sdk/uuid.hpp>

#include <algorithm>

namespace mqb::memory {

namespace {

constexpr std::string_view correlation = "correlation_id";

// The metadata of an answer with the `correlation_id` of its question; empty: it has one, or there is none, or no room for it.
sdk::metadata_block correlated(const mqb_buffer& answer, const mqb_buffer& question) {
    sdk::metadata_block out;
    if (sdk::metadata_view(answer).get(correlation)) return out;
    const auto found = sdk::metadata_view(question).get(correlation);
    if (!found) return out;
    out.append(sdk::metadata_view(answer)).entry(*found);
    if (out.buffer().size > MQB_META_MAX_SIZE) out.clear();
    return out;
}

}  // namespace

ticket::ticket(sdk::send_call& call, bool asks, std::uint32_t copies)
    : id_(call.id()), asks_(asks), host_(call.owner()->host()), left_(call.size(), copies), is_answered_(call.size()), open_(call.size()),
      full_channels_(copies) {
    if (asks_) listeners_.resize(call.size());
    call_ = call.later();
}

bool ticket::is_over() const {
    std::lock_guard lock(mutex_);
    return is_over_;
}

bool ticket::claim_end() {
    std::lock_guard lock(mutex_);
    is_ending_ = true;
    return !is_over_;
}

bool ticket::release() {
    {
        std::lock_guard lock(mutex_);
        if (asks_ || is_over_ || is_ending_ || full_channels_ != 0) return false;
        is_over_ = true;
        call_->all_done();
    }
    finish(sdk::status::done);
    return true;
}

void ticket::end_after(std::uint64_t ns, std::function<void(ticket&)> what) {
    rang_ = std::move(what);
    until_rang_ = shared_from_this();
    has_timer_ = timer_.start(host_, host_.now() + ns, rang, this);
    if (!has_timer_) until_rang_.reset();
}

void ticket::rang(void* raw, bool on_time) {
    auto* self = static_cast<ticket*>(raw);
    const std::shared_ptr<ticket> kept = std::move(self->until_rang_);
    if (on_time && !self->is_over()) self->rang_(*self);
}

// The timer first: once the call is answered its host may be gone.
void ticket::finish(sdk::status answer) {
    if (has_timer_) timer_.cancel(host_);
    call_.complete(answer);
}

void ticket::all_acknowledged(std::uint32_t first, std::uint32_t count) {
    {
        std::lock_guard lock(mutex_);
        if (is_over_) return;
        for (std::uint32_t i = first; i < first + count; ++i) {
            if (left_[i] == 0 || --left_[i]) continue;
            if (is_answered_[i] || call_->outcome(i).result != MQB_REFUSED) call_->done(i);
            --open_;
        }
        if (open_) return;
        is_over_ = true;
    }
    finish(sdk::status::done);
}

void ticket::watch(const departure_listener& listener, std::uint32_t first, std::uint32_t count) {
    if (!asks_) return;
    std::lock_guard lock(mutex_);
    std::fill_n(listeners_.begin() + first, count, &listener);
}

void ticket::unwatch(const departure_listener& listener) noexcept {
    if (!asks_) return;
    std::lock_guard lock(mutex_);
    std::ranges::replace(listeners_, &listener, nullptr);
}

bool ticket::note_departure(std::string_view message_uuid) {
    const std::lock_guard lock(mutex_);
    if (!asks_ || is_over_) return false;
    for (std::uint32_t i = 0; i < left_.size(); ++i) {
        if (sdk::uuid_text((*call_)[i].id().data()) != message_uuid) continue;
        mark_departed(i);
        return true;
    }
    return false;
}

void ticket::mark_departed(std::uint32_t index) {
    if (left_[index] == 0 || is_answered_[index]) return;
    departed_[index] = sdk::uuid_text((*call_)[index].id().data());
    if (listeners_[index]) listeners_[index]->sender_gone(departed_[index]);
}

void ticket::repeat_departures() {
    const std::lock_guard lock(mutex_);
    for (const auto& [index, message_uuid] : departed_)
        if (listeners_[index] && left_[index] != 0) listeners_[index]->sender_gone(message_uuid);
}

// A message is safe among the dead letters of its reader; a question has failed there, which matters only to a caller that waits.
void ticket::buried(std::uint32_t index) {
    std::lock_guard lock(mutex_);
    if (asks_ && !is_over_ && left_[index] == 1 && !is_answered_[index] && !departed_.contains(index))
        call_->refused(index, "the responding route rejected the request; see its dead letters");
}

answer_fate ticket::answered(std::uint32_t index, const mqb_message& asked, const mqb_message& reply) {
    if (!asks_) return answer_fate::unwanted;
    mqb_message answer{};
    const std::size_t known = reply.struct_size ? reply.struct_size : 80;
    std::memcpy(static_cast<void*>(&answer), &reply, known < sizeof answer ? known : sizeof answer);
    std::memcpy(answer.id, asked.id, sizeof answer.id);
    const sdk::metadata_block block = correlated(answer.metadata, asked.metadata);
    if (!block.empty()) answer.metadata = block.buffer();
    std::lock_guard lock(mutex_);
    if (is_over_) return answer_fate::late;
    if (left_[index] == 0 || is_answered_[index]) return answer_fate::repeated;
    is_answered_[index] = true;
    call_->answer(index, answer);
    return answer_fate::taken;
}

std::string_view ticket::cause_of_wait() const {
    if (full_channels_ != 0) return "the channel is full";
    return asks_ ? "no response has arrived" : "no reader has settled it; to send without waiting for one, set ack: false";
}

void ticket::end(const std::vector<bool>& unread, std::string_view text) {
    {
        std::lock_guard lock(mutex_);
        if (is_over_) return;
        is_over_ = true;
        for (std::uint32_t i = 0; i < left_.size(); ++i) {
            if (left_[i] == 0) continue;
            if (asks_) mark_departed(i);
            if (!unread[i])
                call_->uncertain(i, text);
            else if (!text.empty())
                call_->again(i, text);
        }
        if (text.empty()) call_->explain(cause_of_wait());
    }
    finish(text.empty() ? sdk::status::cancelled : sdk::status::done);
}

}  // namespace mqb::memory
