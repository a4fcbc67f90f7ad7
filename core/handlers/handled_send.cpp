#include "core/handlers/handled_send.hpp"

#include "core/types_entry.hpp"

#include <mqb/base/hex.hpp>

#include <array>
#include <span>
#include <string>

namespace mqb::core {

namespace {

std::uint64_t mixed(std::uint64_t x) noexcept {
    x = (x ^ x >> 30) * 0xbf58476d1ce4e5b9;
    x = (x ^ x >> 27) * 0x94d049bb133111eb;
    return x ^ x >> 31;
}

// Of the answers to one message the first has its id, the others one that is made of it: the same ones each time that it comes.
std::array<std::uint8_t, 16> id_of_answer(const std::array<std::uint8_t, 16>& of, std::uint32_t which) noexcept {
    if (which == 0) return of;
    std::uint64_t half[2];
    std::memcpy(half, of.data(), sizeof half);
    half[0] = mixed(half[0] + which * 0x9e3779b97f4a7c15);
    half[1] = mixed(half[1] ^ half[0]);
    std::array<std::uint8_t, 16> out;
    std::memcpy(out.data(), half, sizeof half);
    out[6] = static_cast<std::uint8_t>((out[6] & 0x0f) | 0x80);  // a UUID of version 8: made as its maker likes
    out[8] = static_cast<std::uint8_t>((out[8] & 0x3f) | 0x80);
    return out;
}

std::string_view plainly(send_result r) noexcept {
    switch (r) {
        case send_result::refused: return "rejected the message";
        case send_result::uncertain: return "may or may not have processed the message";
        case send_result::give_back: return "requeued the message";
        default: return "failed";
    }
}

bool goes_through(send_result r) noexcept { return r == send_result::done || r == send_result::refused; }

// What counts of several messages that come from one.
int weight(send_result r) noexcept {
    switch (r) {
        case send_result::done: return 0;
        case send_result::refused: return 1;
        case send_result::unsent: return 2;
        default: return r == send_result::uncertain ? 4 : 3;
    }
}

}  // namespace

void handled_send::take(send_call& c) {
    upper = &c;
    at = stage::waits;
    handled_.assign(c.messages.count, outcome{});
    asked.messages = c.messages;
    asked.outcomes = list<outcome>{std::span<outcome>{handled_}};
    asked.texts.clear();
    onward.messages = {};
    onward.outcomes = {};
    onward.texts.clear();
}

void handled_send::forget() noexcept {
    upper = nullptr;
    at = stage::free;
    is_cancelled = false;
    handler_said = status::ok;
    broken.clear();
    answers_.clear();
    edited_.clear();
    messages_.clear();
    index_.clear();
    came_.clear();
}

void handled_send::add_answer(std::uint32_t index, const message& response) {
    if (index < asked.messages.count) answers_.push_back({index, owned_message{response}});
}

message handled_send::outgoing(const published& from, std::uint32_t which) {
    const message in = asked.messages.copy(from.index);
    message out = from.what.get();
    out.id = id_of_answer(in.id, which);
    out.lane = in.lane;
    out.delivery_count = in.delivery_count;
    if (has_stale_types(in, out)) {
        const text_edit removal{types_entry_key};
        out.metadata = edited_.emplace_back(edited(out.metadata, std::span{&removal, 1})).get();
    }
    if (has_key(out.metadata, "correlation_id")) return out;
    std::string_view asked_with = text_of(in.metadata, "correlation_id");
    const std::string own = asked_with.empty() ? base::to_hex(in.id) : std::string{};
    if (asked_with.empty()) asked_with = own;
    const text_edit edit{"correlation_id", asked_with};
    counted_block block = edited(out.metadata, std::span{&edit, 1});
    if (block.get().is_null()) return out;  // at the bound of metadata
    out.metadata = block.get();
    edited_.push_back(std::move(block));
    return out;
}

void handled_send::publish(bool keeps_order, bool goes_on) {
    if (!std::ranges::is_sorted(answers_, {}, &published::index)) std::ranges::stable_sort(answers_, {}, &published::index);
    std::size_t next = 0;
    for (std::uint32_t i = 0; i < upper->messages.count; ++i) {
        const std::size_t first = next;
        while (next < answers_.size() && answers_[next].index == i) ++next;
        const std::uint64_t lane = upper->messages[i].lane;
        if (keeps_order && std::ranges::find(broken, lane) != broken.end()) continue;  // unsent, which is the zero
        outcome o = handled_[i];
        if (o.sent() != send_result::done) {
            const std::string_view text = asked.texts.best(i);
            if (o.sent() != send_result::unsent || !text.empty())
                upper->texts.set(i, "handler: " + std::string{text.empty() ? plainly(o.sent()) : text});
        } else if (first == next) {
            if (o.number == 0) o.number = static_cast<std::uint64_t>(became::filtered);
        } else if (!goes_on) {
            o = {};
        } else {
            for (std::size_t a = first; a < next; ++a) {
                messages_.push_back(outgoing(answers_[a], static_cast<std::uint32_t>(a - first)));
                index_.push_back(i);
            }
        }
        upper->outcomes[i] = o;
        if (!goes_through(o.sent())) add_broken(lane);
    }
    came_.assign(messages_.size(), outcome{});
    has_response_.assign(upper->messages.count, false);
    onward.messages = message_list{std::span<const message>{messages_}};
    onward.outcomes = list<outcome>{std::span<outcome>{came_}};
}

void handled_send::collect() {
    std::string_view whole = onward.texts.of(whole_call);
    if (!whole.empty()) upper->texts.set(whole_call, whole);
    for (std::uint32_t k = 0; k < came_.size();) {
        const std::uint32_t i = index_[k];
        std::uint32_t counts = k, done = 0;
        std::uint32_t end = k;
        for (; end < came_.size() && index_[end] == i; ++end) {
            const outcome& one = came_[end];
            done += one.sent() == send_result::done ? 1 : 0;
            const bool is_worse = weight(one.sent()) > weight(came_[counts].sent());
            if (is_worse || one.delivered()) counts = came_[counts].sent() == send_result::done || is_worse ? end : counts;
        }
        outcome o = came_[counts];
        if (end - k > 1) o.flags &= exhausted | was_uncertain;                     // other flags describe only one of its results
        if (o.sent() != send_result::done && done != 0) o.flags |= was_uncertain;  // of what comes again a part is there
        if (const auto text = onward.texts.of(counts); !text.empty()) upper->texts.set(i, text);
        upper->outcomes[i] = o;
        if (!goes_through(o.sent())) add_broken(upper->messages[i].lane);
        k = end;
    }
}

void handled_send::pass_up_response(std::uint32_t k, const message& response) {
    if (k >= index_.size() || has_response_[index_[k]]) return;
    has_response_[index_[k]] = true;
    upper->answer(*upper, index_[k], response);
}

}  // namespace mqb::core
