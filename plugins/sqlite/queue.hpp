// The sled endpoint: durable queues in an SQLite file, which the processes of one machine can share.
#pragma once

#include "config.hpp"
#include "connection.hpp"

#include <mqb/sdk/blocking_publisher.hpp>
#include <mqb/sdk/blocking_publisher_edge.hpp>
#include <mqb/sdk/broker/consumer.hpp>
#include <mqb/sdk/promises.hpp>

namespace mqb::sqlite {

inline constexpr std::chrono::milliseconds queue_poll_interval{20};
inline constexpr const char* insert_into_queue = "INSERT INTO mqb_messages(tree, id, metadata, is_null, payload) VALUES (?, ?, ?, ?, ?)";

std::unique_ptr<connection> open_queues(const queue_config& with);
bool was_replaced(const connection& file);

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
    const queue_config config_;
    std::unique_ptr<connection> file_;
};

struct queue_receipt {
    std::uint64_t number, rewinds;  // of the message in the file, and before it was read
};

class queue_consumer : public sdk::broker::consumer<queue_receipt> {
public:
    queue_consumer(const sdk::context& made, const queue_config& with) : consumer(made), config_(with) {}
    ~queue_consumer() override { stop(); }
    static sdk::promises promise(const queue_config& with);

protected:
    [[nodiscard]] const connection& open_connection() const noexcept { return *file_; }
    [[nodiscard]] std::uint64_t last_read() const noexcept { return read_; }
    void close() noexcept override { file_.reset(); }
    void take(sdk::batch& to, std::vector<queue_receipt>& receipts, const sdk::receive_call& call) override;

private:
    virtual std::unique_ptr<connection> open_file();
    virtual void remove_through(std::uint64_t number);
    void open() override;
    void serve() override {}
    pollfd watched() override { return {-1, 0, 0}; }
    bool is_drained() override { return true; }
    bool record(const queue_receipt& of, const sdk::settle_entry& entry) override;
    void reply(const queue_receipt& /*of*/, sdk::message_view /*question*/, sdk::message_view /*answer*/) override {}
    void give_back(const queue_receipt& of) override;
    void flush() override;
    std::optional<std::uint64_t> lag() override;
    [[noreturn]] void leave_replaced_file();

    const queue_config config_;
    std::unique_ptr<connection> file_;
    std::optional<std::uint64_t> settled_;  // unknown before the first connection
    std::uint64_t read_ = 0, deleted_ = 0, rewinds_ = 0;
};

}  // namespace mqb::sqlite
