#include "payload/selective_publisher.hpp"

#include "payload/markers.hpp"
#include "payload/step_failure.hpp"

#include <mqb/base/quotations.hpp>

#include <utility>

namespace mqb::payload {

struct selective_publisher::partial_send final : one_send {
    std::vector<mqb_message> valid;
    std::vector<std::uint32_t> index;  // of each valid message in the caller's batch
    std::vector<mqb_outcome> outcomes;
};

std::unique_ptr<publisher::one_send> selective_publisher::make() const { return std::make_unique<partial_send>(); }

void selective_publisher::change(one_send& s) {
    if (retrying_send_ != nullptr && !s.given.flushes())
        throw sdk::retry_later("not sent because an earlier message must be retried first");
    auto& part = static_cast<partial_send&>(s);
    part.valid.clear();
    part.index.clear();
    // Both are reported last, because examine may throw.
    std::vector<std::pair<std::uint32_t, std::string>> failed;
    std::optional<std::pair<std::uint32_t, std::string>> retried;
    for (std::uint32_t i = 0; i < s.given.size(); ++i) {
        mqb_message m;
        mqb_message_copy(&s.given.raw().messages, i, &m);
        announce_message(s.given.raw().messages, i);
        const bool is_examined = (m.payload.data || takes_null()) && !is_marker(m);
        std::optional<std::string> error;
        try {
            if (is_examined) error = examine(m, s.payloads);
        } catch (...) {
            message_failure failure = current_message_failure();
            if (!failure.is_permanent) {
                retried.emplace(i, name_ + ": " + failure.reason);
                break;
            }
            error = std::move(failure.reason);
        }
        if (!error) {
            part.valid.push_back(m);
            part.index.push_back(i);
        } else {
            failed.emplace_back(i, name_ + ": " + *error);
        }
    }
    for (const auto& [i, reason] : failed) {
        if (policy_ == on_error::fail) {
            s.given.refused(i, reason);
            continue;
        }
        s.given.done(i);
        s.given.outcome(i).number = MQB_DISCARDED;
        if (!std::exchange(has_warned_, true))
            host().warning(base::mark_quotations(reason, s.given[i].text()),
                           "; the message is discarded, and further cases are only counted");
    }
    const auto count = static_cast<std::uint32_t>(part.valid.size());
    part.outcomes.assign(count, mqb_outcome{});
    if (retried) {
        s.given.again(retried->first, retried->second);
        retrying_send_ = &s;
    }
    mqb_send& raw = s.below.raw();
    raw.messages = mqb_list_of(part.valid.data(), count, sizeof(mqb_message));
    raw.outcomes = mqb_list_of(part.outcomes.data(), count, sizeof(mqb_outcome));
    raw.answer = nullptr;
    if (s.given.raw().answer)
        raw.answer = [](mqb_send* below, std::uint32_t k, const mqb_message* response) {
            auto& of = static_cast<partial_send&>(sdk::outgoing<mqb_send>::from(*below).owner<one_send>());
            if (k < of.index.size()) of.given.answer(of.index[k], *response);
        };
}

void selective_publisher::report(one_send& s) const {
    if (retrying_send_ == &s) retrying_send_ = nullptr;
    const auto& part = static_cast<const partial_send&>(s);
    for (std::uint32_t k = 0; k < part.index.size(); ++k) {
        s.given.outcome(part.index[k]) = part.outcomes[k];
        if (const std::string& text = s.below.text(k); !text.empty()) s.given.explain(part.index[k], text);
    }
}

}  // namespace mqb::payload
