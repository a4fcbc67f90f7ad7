#include "core/steps/send_merger.hpp"

#include "core/call_relay.hpp"

#include <algorithm>
#include <utility>

namespace mqb::core {

std::pair<send_call*, std::uint32_t> send_merger::joined_send::locate(std::uint32_t index) const {
    const auto part = static_cast<std::size_t>(std::ranges::upper_bound(starts, index) - starts.begin()) - 1;
    return {parts[part], index - starts[part]};
}

bool send_merger::flush() {
    if (!cancelled_.empty()) {
        for (send_call* const part : std::exchange(cancelled_, {})) part->done(*part, status::ok);
        return true;
    }
    if (waiting_.empty() || (!overlaps_ && !pending_.empty())) return false;
    start_next();
    return true;
}

// An empty send asks the inner side to finish what it holds, so it goes alone.
void send_merger::start_next() {
    auto end = std::ranges::find_if(waiting_, [](const send_call* part) { return part->messages.empty(); });
    if (end == waiting_.begin()) ++end;
    joined_send& joined = pending_.emplace_back();
    joined.owner = this;
    joined.parts.assign(waiting_.begin(), end);
    waiting_.erase(waiting_.begin(), end);
    const auto on_response = [](send_call& self, std::uint32_t index, const message& response) {
        if (index >= self.messages.count) return;
        const auto [part, own_index] = static_cast<joined_send&>(self).locate(index);
        if (part->answer) part->answer(*part, own_index, response);
    };
    for (const send_call* const part : joined.parts) {
        joined.starts.push_back(static_cast<std::uint32_t>(joined.all.size()));
        for (std::uint32_t index = 0; index < part->messages.count; ++index) joined.all.push_back(part->messages.copy(index));
        if (part->answer) joined.answer = on_response;
    }
    joined.results.resize(joined.all.size());
    joined.messages = std::span<const message>{joined.all};
    joined.outcomes = std::span<outcome>{joined.results};
    joined.done = [](call& self, status answer) noexcept {
        send_merger& merger = *static_cast<joined_send&>(self).owner;
        merger.complete(static_cast<joined_send&>(self), answer);
        merger.owner_.on_completed();
    };
    const status answer = inner_.send(joined);
    if (answer != status::pending) complete(joined, answer);
}

void send_merger::complete(joined_send& joined, status answer) {
    bool is_finished = answer == status::ok;
    auto result = joined.results.begin();
    const std::string_view common_text = joined.texts.of(whole_call);
    for (send_call* const part : joined.parts) {
        for (std::uint32_t index = 0; index < part->messages.count; ++index, ++result) {
            part->outcomes[index] = *result;
            is_finished = is_finished && !is_undone(*result);
        }
        if (!common_text.empty()) part->texts.set(whole_call, common_text);
    }
    joined.texts.each([&](std::uint32_t index, std::string_view text) {
        if (index >= joined.all.size()) return;
        const auto [part, own_index] = joined.locate(index);
        part->texts.set(own_index, text);
    });
    const std::vector<send_call*> parts = std::move(joined.parts);
    pending_.erase(std::ranges::find_if(pending_, [&](const joined_send& other) { return &other == &joined; }));
    if (!is_finished) owner_.on_unfinished();
    for (send_call* const part : parts) part->done(*part, answer);
}

bool send_merger::cancel(const call& part) {
    const auto is_part = [&](const call* candidate) { return candidate == &part; };
    if (const auto found = std::ranges::find_if(waiting_, is_part); found != waiting_.end()) {
        cancelled_.insert(cancelled_.end(), found, waiting_.end());
        waiting_.erase(found, waiting_.end());
        return true;
    }
    for (joined_send& joined : pending_) {
        if (std::ranges::none_of(joined.parts, is_part)) continue;
        if (!std::exchange(joined.is_cancelled, true)) inner_.cancel(joined);
        return true;
    }
    return std::ranges::any_of(cancelled_, is_part);
}

void send_merger::cancel_waiting() {
    for (send_call* const part : std::exchange(waiting_, {})) add(*part, !part->messages.empty());
}

}  // namespace mqb::core
