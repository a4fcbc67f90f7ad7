// The base of an input middleware whose receive waits for its inner input, a store and a timer.
#pragma once

#include <mqb/sdk/middleware.hpp>
#include <mqb/sdk/timer.hpp>

namespace mqb::stateful {

// The settlement of a message of the inner input.
struct settlement {
    std::uint32_t index;
    std::int32_t disposition;
    std::string reason;
    std::uint64_t delay_ns = 0;  // of a NACK
};

// advance() runs at the start of a receive and after each event, until it returns a status other than pending. It must do so only
// while no inner receive is running, because the host cancels only the outer one. After an exception, the state is in doubt, so every
// later receive fails with the same error. Threads: as a middleware.
class input_middleware : public sdk::consumer_middleware {
public:
    // `name` precedes each error.
    input_middleware(const sdk::context& context, std::string_view name) : consumer_middleware(context), name_(name) {}
    virtual ~input_middleware() = default;

    sdk::status receive(sdk::receive_call& call);
    void cancel(std::uint64_t operation);

protected:
    static constexpr int max_reads_per_turn = 16;  // before other work gets the thread

    bool is_receiving() const noexcept { return static_cast<bool>(outer_); }
    bool is_cancelled() const noexcept { return is_cancelled_; }
    bool has_failed() const noexcept { return !error_.empty(); }
    void fail(std::string_view error);

    // Both have no effect unless a receive is pending by then.
    void wake();
    void wake_at(std::uint64_t steady_ns);

    void start_read(const sdk::receive_call& call);
    bool is_reading() const noexcept { return read_.is_running(); }
    void cancel_read();
    // Returns, once, the status of an inner receive that ended without a batch. Its error text goes to `call`.
    std::optional<sdk::status> take_read_status(const sdk::receive_call& call);
    void settle_messages(void* batch, const std::vector<settlement>& settlements);

private:
    virtual sdk::status advance(const sdk::receive_call& call) = 0;
    // Takes ownership of an inner batch.
    virtual void on_batch(void* batch, const mqb_list& messages) = 0;

    sdk::status try_advance(const sdk::receive_call& call);
    void finish_read(sdk::status result);

    const std::string name_;
    std::string error_;
    sdk::operation<sdk::receive_call> outer_;
    bool is_cancelled_ = false;
    sdk::outgoing<mqb_receive> read_;
    bool has_cancelled_read_ = false;
    std::optional<sdk::status> read_status_;
    sdk::timer timer_;
    std::optional<std::uint64_t> timer_due_;
};

}  // namespace mqb::stateful
