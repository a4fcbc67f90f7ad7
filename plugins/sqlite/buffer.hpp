// The endpoint disk_buffer: an embedded queue with limits of size and age (docs/operate/disk-buffers.md).
#pragma once

#include "buffer_file.hpp"

namespace mqb::sqlite {

class buffer_publisher : public sdk::blocking_publisher {
public:
    buffer_publisher(const sdk::context& made, buffer_config settings);
    static sdk::promises promise(const buffer_config& settings);

    void connect();
    void send(sdk::send_call& call);
    void idle();
    void disconnect() { file_.reset(); }

private:
    // Returns the end of the leading messages that it has stored, dropped or skipped as too large.
    std::uint32_t write(const sdk::send_call& call, std::uint32_t begin, std::uint32_t end);
    void warn_of_small_disk();
    [[nodiscard]] bool is_too_large(sdk::message_view message) const;

    const buffer_config settings_;
    std::unique_ptr<queue_file> file_;
    transaction_sizer writes_;
    transaction_sizer expiries_;
    bool has_checked_disk_ = false;
};

class buffer_consumer final : public queue_consumer {
public:
    buffer_consumer(const sdk::context& made, const buffer_config& settings);
    ~buffer_consumer() override { stop(); }
    static sdk::promises promise(const buffer_config& settings) { return queue_consumer::promise(queue_of_buffer(settings)); }

    sdk::status control(sdk::control_call& call);

private:
    std::unique_ptr<queue_file> open_file() override;
    void remove_through(std::uint64_t number) override;
    void maintain() override;
    void read(sdk::batch& to, std::vector<queue_receipt>& receipts, const sdk::receive_call& call) override;
    void add_metadata(sdk::added_message message, std::uint64_t number) override;
    void give_up_taken();
    void close() noexcept override;
    bool is_drained() override { return !awaits_writer_; }
    std::uint64_t count_unread() override { return buffer_rows(file()).count_after(last_read()); }

    const buffer_config settings_;
    bool awaits_writer_;
    std::uint64_t taken_ = 0;  // as in the file; the largest number if that is unknown
    sdk::broker::pace backlog_checked_;
    transaction_sizer expiries_;
    std::optional<buffer_rows::write_record> write_;  // of the last message in the batch that is being read
};

}  // namespace mqb::sqlite
