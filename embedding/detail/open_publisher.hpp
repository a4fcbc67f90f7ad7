// open_publisher: what stands behind a publisher of an application. Private.
#pragma once

#include "embedding/detail/direct_endpoint.hpp"
#include "embedding/publisher.hpp"

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace mqb::embedding {

// One send. Its messages stay in place until the output has answered, whoever has been told something else before.
class send_request final : public request {
public:
    explicit send_request(std::vector<message> all);
    std::vector<sent> result;                // when it is done
    std::atomic<bool> has_timed_out{false};  // set before the cancellation that it causes

private:
    friend class open_publisher;
    struct part : core::send_call {
        send_request* of = nullptr;
        class open_publisher* by = nullptr;
    };
    void on_failed(const std::string& why) override;

    const std::vector<message> messages_;
    std::vector<core::message> raw_;
    std::vector<core::outcome> outcomes_;
    std::vector<std::optional<message>> answers_;
    part call_;
    std::atomic<bool> is_in_flight_{false};
    bool is_cancel_passed_on_ = false;
    std::string blocked_channel_;  // from a blocked_notice that the output has yet to get
};

// Says that a send's thread is the only reader of a channel to which the send leads. Nobody waits for this request.
class blocked_notice final : public request {
public:
    blocked_notice(std::shared_ptr<send_request> send, std::string channel) : send_(std::move(send)), channel_(std::move(channel)) {}

private:
    friend class open_publisher;
    void on_failed(const std::string& /*why*/) override {}

    const std::shared_ptr<send_request> send_;
    const std::string channel_;
};

class open_publisher final : public direct_endpoint {
public:
    open_publisher(core::route_definition definition, std::shared_ptr<const config::known_types> types, const std::shared_ptr<engine>& in,
                   bool has_own_ack)
        : direct_endpoint(std::move(definition), std::move(types), in), has_own_ack_(has_own_ack) {}

    // Whether the output is a channel that waits for its reader although the application has not asked for that. Any thread.
    [[nodiscard]] bool waits_by_default() const noexcept { return !has_own_ack_ && !channels().awaited.empty(); }

private:
    struct blocked_control : core::control_call {
        bool is_pending = false;
    };

    boost::asio::awaitable<std::optional<core::failure>> make() override;
    void take(std::shared_ptr<request> what) override;
    void go_on() override;
    [[nodiscard]] bool is_idle() const override { return waiting_.empty() && in_flight_.empty(); }
    void begin_closing() override {}
    void cancel_in_flight() override;
    boost::asio::awaitable<void> finish_up() override;
    [[nodiscard]] bool is_at_rest() const override { return !chain_ || !chain_->link || chain_->link->is_at_rest(); }
    void stop_link() override;
    void drop() override { chain_.reset(); }

    void start_one(const std::shared_ptr<send_request>& what);
    void pass_on_blocked_notice();
    void ended(send_request& what, core::status answer);
    void unsent(const std::shared_ptr<send_request>& what);
    [[nodiscard]] std::string failure_text(const send_request& what, std::uint32_t index, core::status answer) const;

    const bool has_own_ack_;
    blocked_control blocked_;
    std::optional<core::output_chain> chain_;
    std::deque<std::shared_ptr<send_request>> waiting_;
    std::vector<std::shared_ptr<send_request>> in_flight_;
};

}  // namespace mqb::embedding
