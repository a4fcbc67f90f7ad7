// open_consumer: what stands behind a consumer of an application. Private.
#pragma once

#include "embedding/consumer.hpp"
#include "embedding/detail/caller.hpp"
#include "embedding/detail/direct_endpoint.hpp"

#include <deque>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace mqb::embedding {

class open_consumer;

// A batch that the application has.
class held_batch {
public:
    held_batch(std::shared_ptr<open_consumer> by, void* batch, std::size_t count, std::chrono::milliseconds timeout)
        : by_(std::move(by)), timeout_(timeout), batch_(batch), is_committed_(count, false) {}

    // Marks these as committed, all or none.
    [[nodiscard]] core::result<void> mark(std::size_t from, std::size_t count);
    [[nodiscard]] std::size_t first_left() const;
    [[nodiscard]] std::size_t size() const noexcept { return is_committed_.size(); }
    [[nodiscard]] const std::shared_ptr<open_consumer>& by() const noexcept { return by_; }
    [[nodiscard]] std::chrono::milliseconds timeout() const noexcept { return timeout_; }
    // The source has got back what was not committed: nothing can be committed any more.
    void give_back();
    // Indexes that the application has said nothing of; marks them.
    [[nodiscard]] std::vector<std::uint32_t> take_left();

private:
    friend class open_consumer;
    const std::shared_ptr<open_consumer> by_;
    const std::chrono::milliseconds timeout_;
    void* const batch_;
    mutable std::mutex mutex_;
    std::vector<bool> is_committed_;
    bool is_returned_ = false;
    // Of the consumer's coroutine:
    std::size_t settled_ = 0;
    std::uint32_t calls_ = 0;
    bool is_freed_ = false;
};

class receive_request final : public request {
public:
    explicit receive_request(std::size_t most) : most_(most) {}
    std::vector<message> messages;
    std::shared_ptr<held_batch> held;
    bool is_end = false;
    std::string why;  // not empty: it has failed

private:
    friend class open_consumer;
    void on_failed(const std::string& text) override { why = text; }
    const std::size_t most_;
};

// Verdicts about some messages of a batch; without any: the application has let go of the rest.
class settle_request final : public request {
public:
    settle_request(std::shared_ptr<held_batch> of, std::vector<std::pair<std::uint32_t, verdict>> all);
    std::string why;  // not empty: it has failed

private:
    friend class open_consumer;
    struct part : core::settle_call {
        settle_request* of = nullptr;
        class open_consumer* by = nullptr;
    };
    void on_failed(const std::string& text) override { why = text; }

    const std::shared_ptr<held_batch> held_;
    const std::vector<std::pair<std::uint32_t, verdict>> verdicts_;
    std::vector<core::settle_entry> entries_;
    std::vector<core::outcome> outcomes_;
    part call_;
};

class open_consumer final : public direct_endpoint {
public:
    // `timeout`: of a commit.
    open_consumer(core::route_definition definition, std::shared_ptr<const config::known_types> types, const std::shared_ptr<engine>& in,
                  std::size_t most_uncommitted, std::chrono::milliseconds timeout, bool input_resumes, const std::string& state_name);

    // Only after the application has seen the error, and not if the input would deliver its messages again.
    [[nodiscard]] bool may_reopen() const override {
        return direct_endpoint::may_reopen() && has_reported_end_ && (input_resumes_ || !has_delivered_);
    }

    // For wait_for_send, on any thread.
    void note_receiver(caller_id receiver) {
        if (receiver != sole_user_) sole_user_ = any_caller;
    }
    [[nodiscard]] bool is_only_used_by(caller_id caller) const { return caller == sole_user_; }
    void end_grace() { has_had_grace_ = true; }
    [[nodiscard]] bool has_had_grace() const { return has_had_grace_; }

private:
    struct receiving : core::receive_call {
        open_consumer* self = nullptr;
        bool pending = false;
        bool is_cancelled = false;
    };
    struct poll_timer : core::timer {
        bool pending = false;
    };

    boost::asio::awaitable<std::optional<core::failure>> make() override;
    void take(std::shared_ptr<request> what) override;
    void go_on() override;
    [[nodiscard]] bool is_idle() const override { return receives_.empty() && !receive_.pending && in_flight_.empty() && !poll_.pending; }
    void begin_closing() override;
    void cancel_in_flight() override;
    boost::asio::awaitable<void> finish_up() override;
    [[nodiscard]] bool is_at_rest() const override;
    void stop_link() override;
    void drop() override { chain_.reset(); }
    void on_lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns, std::uint64_t token) override;

    void receive();
    void received(core::status answer);
    void hand_out();
    void poll_after(std::chrono::nanoseconds pause);
    void settle(const std::shared_ptr<settle_request>& what);
    void settled(settle_request& what, core::status answer);
    void free_if_done(held_batch& held);

    const std::size_t most_uncommitted_;
    const std::chrono::milliseconds timeout_;
    const bool input_resumes_;
    std::atomic<bool> has_delivered_{false};
    std::atomic<caller_id> sole_user_{current_caller()};  // the opener, until another thread or a coroutine receives
    std::atomic<bool> has_had_grace_{false};
    std::optional<core::input_chain> chain_;
    std::deque<std::shared_ptr<receive_request>> receives_;
    receiving receive_;
    poll_timer poll_;
    std::uint32_t quiet_errors_ = 0;
    bool has_ended_ = false;
    std::size_t uncommitted_ = 0;
    std::vector<std::shared_ptr<held_batch>> batches_;
    std::vector<std::shared_ptr<settle_request>> in_flight_;  // their calls are
    std::vector<std::shared_ptr<settle_request>> accepted_;   // the ledger has them, and the source has not answered yet
};

}  // namespace mqb::embedding
