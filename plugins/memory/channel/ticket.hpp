// ticket: a send that ends when the reader has settled its messages, or answered them.
#pragma once

#include "waiting_send.hpp"

#include <mqb/sdk/send_call.hpp>
#include <mqb/sdk/timer.hpp>

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

namespace mqb::memory {

// States: open -> over, or open -> ending -> over. One that is ending is not released, because its messages are being withdrawn.
// Threads: [any]; whoever makes it over completes the call, with no lock held.
class ticket final : public waiting_send, public std::enable_shared_from_this<ticket> {
public:
    // Takes the end of the call. A message is done when it is settled `copies` times; `asks`: its sender wants answers.
    ticket(sdk::send_call& call, bool asks, std::uint32_t copies = 1);

    std::uint64_t id() const noexcept override { return id_; }
    std::uint32_t size() const noexcept override { return static_cast<std::uint32_t>(left_.size()); }
    bool is_over() const override;
    bool claim_end() override;
    bool release() override;
    // Calls `rang(self)` after `ns`, unless it is over by then.
    void end_after(std::uint64_t ns, std::function<void(ticket&)> rang);

    void entered() override { --full_channels_; }
    void acknowledged(std::uint32_t index) override { all_acknowledged(index, 1); }
    void all_acknowledged(std::uint32_t first, std::uint32_t count) override;
    void watch(const departure_listener& listener, std::uint32_t first, std::uint32_t count) override;
    void unwatch(const departure_listener& listener) noexcept override;
    bool wants_responses() const noexcept override { return asks_; }
    bool note_departure(std::string_view message_uuid) override;
    void repeat_departures() override;
    void buried(std::uint32_t index) override;
    answer_fate answered(std::uint32_t index, const mqb_message& asked, const mqb_message& reply) override;
    void end(const std::vector<bool>& unread, std::string_view text) override;

private:
    static void rang(void* self, bool on_time);
    void finish(sdk::status answer);
    std::string_view cause_of_wait() const;
    // With the lock held, before the call is completed.
    void mark_departed(std::uint32_t index);

    mutable std::mutex mutex_;
    sdk::operation<sdk::send_call> call_;
    const std::uint64_t id_;
    const bool asks_;
    sdk::host_ref host_;
    std::vector<std::uint32_t> left_;  // of each message: settlements to come
    std::vector<bool> is_answered_;
    std::vector<const departure_listener*> listeners_;  // of each message, if the send asks; null: it is with no reader
    std::map<std::uint32_t, std::string> departed_;     // by index, the ids of the requests whose responses have no recipient
    std::uint32_t open_;
    std::atomic<std::uint32_t> full_channels_;  // that have not taken their copy yet
    bool is_ending_ = false;
    bool is_over_ = false;
    bool has_timer_ = false;
    sdk::timer timer_;
    std::function<void(ticket&)> rang_;
    std::shared_ptr<ticket> until_rang_;  // itself, while the timer is set
};

}  // namespace mqb::memory
