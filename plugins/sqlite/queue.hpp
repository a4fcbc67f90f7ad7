// The sled endpoint: durable queues in an SQLite file, which the processes of one machine can share.
#pragma once

#include "disk_space.hpp"

#include <mqb/sdk/blocking_publisher.hpp>
#include <mqb/sdk/blocking_publisher_edge.hpp>
#include <mqb/sdk/broker/consumer.hpp>
#include <mqb/sdk/promises.hpp>

namespace mqb::sqlite {

inline constexpr std::chrono::milliseconds queue_poll_interval{20};

class queue_publisher : public sdk::blocking_publisher {
public:
    queue_publisher(const sdk::context& made, const queue_config& with) : blocking_publisher(made), config_(with) {
        keep_order_of_retries();
    }
    static sdk::promises promise(const queue_config& /*with*/) { return sdk::promises().ordered().ordered_retry(); }

    void connect();
    void send(sdk::send_call& call);
    void disconnect() { file_.reset(); }

private:
    void write(const sdk::send_call& call, std::uint32_t begin, std::uint32_t end);

    const queue_config config_;
    std::unique_ptr<queue_file> file_;
    transaction_sizer sizer_;
};

struct queue_receipt {
    std::uint64_t number, rewinds;  // of the message in the file, and before it was read
};

class queue_consumer : public sdk::broker::consumer<queue_receipt> {
public:
    queue_consumer(const sdk::context& made, const queue_config& with);
    ~queue_consumer() override { stop(); }
    static sdk::promises promise(const queue_config& with);

protected:
    [[nodiscard]] queue_file& file() const noexcept { return *file_; }
    [[nodiscard]] std::uint64_t last_read() const noexcept { return read_; }
    void close() noexcept override { file_.reset(); }
    virtual void read(sdk::batch& to, std::vector<queue_receipt>& receipts, const sdk::receive_call& call);

private:
    virtual std::unique_ptr<queue_file> open_file();
    // In a transaction.
    virtual void remove_through(std::uint64_t number);
    // For the message that was added last.
    virtual void add_metadata(sdk::added_message /*message*/, std::uint64_t /*number*/) {}
    // Runs in each turn.
    virtual void maintain() {}
    virtual std::uint64_t count_unread();

    void open() override;
    void serve() final;
    void take(sdk::batch& to, std::vector<queue_receipt>& receipts, const sdk::receive_call& call) final;
    pollfd watched() override { return {-1, 0, 0}; }
    bool is_drained() override { return true; }
    bool record(const queue_receipt& of, const sdk::settle_entry& entry) override;
    void reply(const queue_receipt& /*of*/, sdk::message_view /*question*/, sdk::message_view /*answer*/) override {}
    void give_back(const queue_receipt& of) override;
    void flush() override;
    std::optional<std::uint64_t> lag() final;
    void reopen_file();
    void despite_damage(const std::function<void()>& work);
    void delete_or_defer(std::uint64_t settled);
    void delete_settled(std::uint64_t settled);
    void start_over();
    [[noreturn]] void leave_replaced_file();

    const queue_config config_;
    const bool is_main_reader_;  // a peek leaves a loss for the route to report too
    bool has_reported_losses_ = false;
    std::unique_ptr<queue_file> file_;
    transaction_sizer sizer_;
    std::optional<std::uint64_t> settled_;  // unknown before the first connection
    std::uint64_t read_ = 0, deleted_ = 0, rewinds_ = 0;
};

}  // namespace mqb::sqlite
