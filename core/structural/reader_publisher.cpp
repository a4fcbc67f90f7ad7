#include "core/structural/reader_publisher.hpp"

#include "core/broken_record.hpp"
#include "core/middlewares/config_fields.hpp"
#include "core/text/encoding.hpp"
#include "core/text/quotations.hpp"

#include <algorithm>
#include <utility>

namespace mqb::core {

namespace {

constexpr std::uint64_t pause_ns = 10'000'000;  // until an input that has nothing now is asked again

bool caller_waits(const outcome& result) { return result.sent() == send_result::unsent; }

std::uint32_t waiting_callers(const send_call& requests) {
    std::uint32_t count = 0;
    for (std::uint32_t i = 0; i < requests.outcomes.count; ++i)
        if (caller_waits(requests.outcomes[i])) ++count;
    return count;
}

// Returns whether the send has a waiting request with this id.
bool discard_request(send_call& requests, const departed_senders::message_id& id) {
    for (std::uint32_t i = 0; i < requests.messages.count; ++i) {
        if (requests.messages[i].id != id || !caller_waits(requests.outcomes[i])) continue;
        requests.outcomes[i].set(send_result::done);
        requests.outcomes[i].number = static_cast<std::uint64_t>(became::discarded);
        return true;
    }
    return false;
}

}  // namespace

reader_publisher::reader_publisher(std::unique_ptr<consumer> input, settings how, mailbox& box, timers& clock, stage_log log,
                                   chain_links* links)
    : input_(std::move(input)), how_(std::move(how)), box_(box), clock_(clock), log_(std::move(log)), membership_(links, *this) {
    read_.self = this;
    read_.done = [](call& c, status answer) noexcept {
        reader_publisher& self = *static_cast<reading&>(c).self;
        const status now = self.came(answer);
        if (now == status::pending) return;
        self.end_first(now);
        self.serve();
    };
    input_->listen(this);
}

status reader_publisher::send(send_call& c) {
    for (const auto& id : std::exchange(departed_, {})) discard_request(c, id);
    if (waiting_callers(c) == 0) return status::ok;
    if (!c.answer) {  // nothing is read that nobody would get
        for (std::uint32_t i = 0; i < c.outcomes.count; ++i) {
            c.outcomes[i].set(send_result::done);
            c.outcomes[i].number = static_cast<std::uint64_t>(became::discarded);
        }
        return status::ok;
    }
    if (hurries_) return status::cancelled;
    line_.push_back({&c, false, how_.wait_ns == 0 ? UINT64_MAX : later(clock_.now_steady(), how_.wait_ns)});
    if (line_.size() != 1 || is_busy()) return status::pending;
    const status now = read();
    if (now != status::pending) line_.pop_front();
    return now;
}

status reader_publisher::control(control_call& c) {
    if (c.id != sender_gone_control) return status::unsupported;
    const auto fields = config_fields::read(c.request);
    const auto id = fields ? departed_senders::parse_id(fields->text("id", "")) : std::nullopt;
    if (!id) return status::rejected;
    for (const one_send& waiting : line_) {
        if (!discard_request(*waiting.upper, *id)) continue;
        if (&waiting == &line_.front() && read_.is_pending) {
            read_.is_outdated = true;
            input_->cancel(read_);
        }
        turn_.post();
        return status::ok;
    }
    departed_.push_back(*id);
    return status::ok;
}

status reader_publisher::read() {
    read_.max_messages = waiting_callers(*line_.front().upper);
    read_.is_outdated = false;
    if (read_.max_messages == 0) return status::ok;
    if (has_ended_) return came(status::end);
    if (clock_.now_steady() >= line_.front().due_ns) {
        respond_empty(*line_.front().upper);
        return status::ok;
    }
    watch_deadline();
    read_.max_bytes = how_.most_bytes;
    read_.messages = {};
    read_.batch = nullptr;
    read_.texts.clear();
    read_.is_pending = true;
    const status answer = input_->receive(read_);
    return answer == status::pending ? answer : came(answer);
}

status reader_publisher::came(status answer) {
    read_.is_pending = false;
    const one_send first = line_.front();
    const std::string_view text = read_.texts.best(whole_call);
    has_ended_ = has_ended_ || answer == status::end;
    if (first.is_cancelled) {
        if (answer == status::ok && read_.batch) input_->free_batch(std::exchange(read_.batch, nullptr));
        return status::cancelled;
    }
    if (read_.is_outdated) {
        const bool has_surplus = answer == status::ok && read_.messages.count > waiting_callers(*first.upper);
        if (has_surplus) input_->free_batch(std::exchange(read_.batch, nullptr));
        if (has_surplus || answer == status::cancelled) return read();
    }
    switch (answer) {
        case status::ok:
            if (read_.batch) return give(*first.upper), status::ok;
            pause_.start_after(pause_ns);
            return status::pending;
        case status::end: return fail_all(*first.upper, send_result::refused, "the input has ended");
        case status::retry:
        case status::disconnected:
            return fail_all(*first.upper, send_result::again, text.empty() ? "the input is temporarily unavailable" : text);
        default: break;
    }
    if (!text.empty()) first.upper->texts.set(whole_call, placed(text));
    return answer;
}

status reader_publisher::fail_all(send_call& to, send_result how, std::string_view why) const {
    for (std::uint32_t i = 0; i < to.outcomes.count; ++i)
        if (caller_waits(to.outcomes[i])) to.outcomes[i].set(how);
    to.texts.set(whole_call, placed(why));
    return status::ok;
}

void reader_publisher::on_timer() {
    serve();
    end_close();
}

// One timer serves the whole line, whose first send is due first.
void reader_publisher::watch_deadline() {
    if (how_.wait_ns != 0 && !line_.empty() && !closing_ && !deadline_.is_pending()) deadline_.start_at(line_.front().due_ns);
}

void reader_publisher::on_deadline() {
    if (line_.empty() || clock_.now_steady() < line_.front().due_ns) {
        watch_deadline();
    } else if (read_.is_pending) {
        read_.is_outdated = true;
        input_->cancel(read_);
    }
    end_close();
}

void reader_publisher::take_turn() {
    take_out_cancelled();
    serve();
    end_close();
}

// Goes on with the line until somebody has to wait.
void reader_publisher::serve() {
    while (!line_.empty() && !is_busy()) {
        const status now = line_.front().is_cancelled ? status::cancelled : read();
        if (now == status::pending) return;
        end_first(now);
    }
}

void reader_publisher::end_first(status answer) {
    send_call& upper = *line_.front().upper;
    line_.pop_front();
    upper.done(upper, answer);
}

// Of those that wait for others before them.
void reader_publisher::take_out_cancelled() {
    for (std::size_t i = is_busy() ? 1 : 0; i < line_.size();) {
        const bool is_cancelled = line_[i].is_cancelled;
        if (!is_cancelled && waiting_callers(*line_[i].upper) != 0) {
            ++i;
            continue;
        }
        send_call& upper = *line_[i].upper;
        line_.erase(line_.begin() + static_cast<std::ptrdiff_t>(i));
        upper.done(upper, is_cancelled ? status::cancelled : status::ok);
    }
}

void reader_publisher::give(send_call& to) {
    settling& op = settles_.take([this](settling& made) {
        made.self = this;
        made.done = [](call& c, status answer) noexcept {
            auto& ended = static_cast<settling&>(c);
            ended.self->settled(ended, answer);
        };
    });
    op.batch = std::exchange(read_.batch, nullptr);
    op.all.clear();
    std::uint32_t next = 0;
    for (std::uint32_t i = 0; i < to.messages.count; ++i) {
        if (!caller_waits(to.outcomes[i])) continue;
        if (next < read_.messages.count) {
            op.all.push_back(give_one(to, i, read_.messages.copy(next)));
            op.all.back().index = next++;
        } else if (how_.wait_ns == 0) {
            to.outcomes[i].set(send_result::again);
            to.texts.set(i, placed("no message was available for this request"));
        }
    }
    respond_empty(to);  // waiting on would hold back the other responses
    settle(op);
}

// To the requests that still wait.
void reader_publisher::respond_empty(send_call& to) const {
    if (waiting_callers(to) == 0) return;
    static constexpr std::uint8_t no_bytes = 0;  // a null payload would be a tombstone
    const std::array edits{text_edit{"http_status_code", how_.empty_status}};
    const counted_block metadata = edited({}, edits);
    for (std::uint32_t i = 0; i < to.messages.count; ++i) {
        if (!caller_waits(to.outcomes[i])) continue;
        message response = to.messages.copy(i);
        response.payload = {&no_bytes, 0, nullptr};
        response.metadata = metadata.get();
        to.answer(to, i, response);
        to.outcomes[i].set(send_result::done);
    }
}

// What becomes of the message that was read.
settle_entry reader_publisher::give_one(send_call& to, std::uint32_t i, const message& m) {
    settle_entry out;
    if (is_broken_record(m)) {
        const std::string_view why = reason_of_broken_record(m);
        to.outcomes[i].set(send_result::refused);
        const std::string marked = mark_quotations(why, m.payload.text());
        to.texts.set(i, placed(marked));
        log_.warn(placed("malformed record: " + marked));
        if (how_.can_reject) out.what = disposition::reject;
        out.reason = {why.data(), why.size()};
        return out;
    }
    std::string id;
    encode_uuid(id, m.id);
    const std::array edits{text_edit{consumed_message_key, id}};
    const counted_block metadata = edited(m.metadata, edits);
    message response = to.messages.copy(i);
    response.payload = m.payload;
    response.metadata = metadata.get().owner ? metadata.get() : m.metadata;  // no room for it: the message counts
    to.answer(to, i, response);
    to.outcomes[i].set(send_result::done);
    return out;
}

void reader_publisher::settle(settling& op) {
    op.came.assign(op.all.size(), outcome{});
    op.entries = list<const settle_entry>{std::span<const settle_entry>{op.all}};
    op.outcomes = list<outcome>{std::span<outcome>{op.came}};
    op.texts.clear();
    op.is_pending = true;
    ++open_settles_;
    const status answer = input_->settle(op);
    if (answer != status::pending) settled(op, answer);
}

void reader_publisher::settled(settling& op, status answer) {
    const bool is_recorded =
        answer == status::unsupported || std::ranges::all_of(op.came, [](const outcome& o) { return o.settled() == settle_result::ok; });
    if (!is_recorded && !std::exchange(has_told_, true)) {
        const std::string_view text = op.texts.best(op.texts.first_index());
        log_.warn(placed("messages that were read could not be acknowledged and may be redelivered") +
                  (text.empty() ? std::string{} : ": " + std::string{text}));
    }
    op.is_pending = false;
    --open_settles_;
    input_->free_batch(std::exchange(op.batch, nullptr));
    settles_.give_back(op);
    if (open_settles_ == 0) tell_lanes_done();
    end_close();
}

void reader_publisher::cancel(call& c) {
    if (&c == closing_)
        return settles_.each([this](settling& op) {
            if (op.is_pending) input_->cancel(op);
        });
    const auto found = std::ranges::find_if(line_, [&](const one_send& s) { return s.upper == &c; });
    if (found == line_.end()) return input_->cancel(c);
    found->is_cancelled = true;
    if (found != line_.begin()) return turn_.post();
    if (read_.is_pending) input_->cancel(read_);
    pause_.cancel();
}

// A shutdown does not wait for a message that may never come.
void reader_publisher::end_pauses() {
    hurries_ = true;
    if (line_.empty()) return;
    for (one_send& s : line_) s.is_cancelled = true;
    if (read_.is_pending) input_->cancel(read_);
    pause_.cancel();
    turn_.post();
}

status reader_publisher::close(call& c) {
    closing_ = &c;
    pause_.cancel();
    deadline_.cancel();
    if (has_pending_work()) return status::pending;
    closing_ = nullptr;
    return input_->close(c);
}

void reader_publisher::end_close() {
    if (!closing_ || has_pending_work()) return;
    call& c = *std::exchange(closing_, nullptr);
    if (const status answer = input_->close(c); answer != status::pending) c.done(c, answer);
}

// Nothing of these lanes is here but what is being settled.
void reader_publisher::on_lanes_ending(std::span<const std::uint64_t>, std::uint64_t, std::uint64_t token) {
    endings_.push_back(token);
    if (open_settles_ == 0) tell_lanes_done();
}

void reader_publisher::tell_lanes_done() {
    for (const std::uint64_t token : std::exchange(endings_, {})) input_->lanes_done(token);
}

}  // namespace mqb::core
