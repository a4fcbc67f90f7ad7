// handled: what a handler in code says of one message.
#pragma once

#include "core/call.hpp"
#include "core/owned_message.hpp"
#include "core/suspect_flag.hpp"

#include <chrono>
#include <concepts>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace mqb::core {

// Owns what is to be published. Not thread-safe; may be moved between threads.
class handled {
public:
    // Done, and nothing is published.
    handled() noexcept { said_.set(send_result::done); }
    // Done: the message is acknowledged when the output has these. None: as above.
    handled(owned_message one) : handled() { messages_.push_back(std::move(one)); }
    handled(std::vector<owned_message> several) : handled() { messages_ = std::move(several); }
    template <std::same_as<owned_message>... More>
    [[nodiscard]] static handled publish(owned_message one, More... more) {
        handled out{std::move(one)};
        (out.messages_.push_back(std::move(more)), ...);
        return out;
    }
    // Done, and nothing is published; it counts as this: filtered, duplicate or discarded.
    [[nodiscard]] static handled acknowledge(became as = became::filtered) {
        handled out;
        out.said_.number = static_cast<std::uint64_t>(as == became::duplicate || as == became::discarded ? as : became::filtered);
        return out;
    }
    // It can never be handled.
    [[nodiscard]] static handled rejected(std::string why) { return {send_result::refused, std::move(why), {}}; }
    // It failed for now: it comes again, after the pause at the earliest.
    [[nodiscard]] static handled again(std::string why, std::chrono::nanoseconds pause = {}) {
        return {send_result::again, std::move(why), pause};
    }
    // As `again`, for a failure that may be an outage. It uses an attempt only if the message keeps failing while others succeed.
    [[nodiscard]] static handled unavailable(std::string why) {
        handled out = again(std::move(why));
        out.said_.flags = suspect_flag;
        return out;
    }
    // As `unavailable`, but a message that keeps failing while others succeed is rejected.
    [[nodiscard]] static handled rejected_unless_outage(std::string why) {
        handled out = unavailable(std::move(why));
        out.said_.flags |= may_be_refused_flag;
        return out;
    }
    // It was not looked at, so this is not a delivery attempt.
    [[nodiscard]] static handled untried() { return {send_result::unsent, {}, {}}; }
    // The source is to deliver it again, to anybody; where it cannot, as above.
    [[nodiscard]] static handled give_back(std::string why, std::chrono::nanoseconds pause = {}) {
        return {send_result::give_back, std::move(why), pause};
    }

    // As of a send; the number is the pause in ns, or what done means.
    [[nodiscard]] const outcome& said() const noexcept { return said_; }
    [[nodiscard]] std::span<const owned_message> published() const noexcept { return messages_; }
    [[nodiscard]] const std::string& why() const noexcept { return why_; }

private:
    handled(send_result what, std::string why, std::chrono::nanoseconds pause) : why_(std::move(why)) {
        said_.set(what);
        said_.number = pause.count() > 0 ? static_cast<std::uint64_t>(pause.count()) : 0;
    }

    outcome said_;
    std::vector<owned_message> messages_;
    std::string why_;
};

}  // namespace mqb::core
