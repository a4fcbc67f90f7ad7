// consumer: the input. It turns fetched records into messages and settles them; one of the readers gets the partitions.
#pragma once

#include "readers/reader.hpp"
#include "source_retention.hpp"
#include "support/origin_log.hpp"

#include <mqb/sdk/broker/log_consumer.hpp>
#include <mqb/sdk/promises.hpp>

namespace mqb::kafka {

struct receipt {
    std::uint64_t lane;
    std::int64_t offset;
    sdk::log_position position;  // with stamps
};

class consumer final : public broker::log_consumer<receipt>, private input_thread {
public:
    consumer(const sdk::context& made, config with);
    ~consumer() override { stop(); }
    static sdk::promises promise(const config& with);
    void lanes_done(std::uint64_t token);
    void free_batch(void* raw);
    sdk::status control(sdk::control_call& call);

private:
    void open() override;
    void close() noexcept override;
    void serve() override;
    broker::clock::time_point next_idle_turn() noexcept override;
    void try_permissions() override;
    pollfd watched() override { return {bell_->descriptor(), POLLIN, 0}; }
    void take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override;
    bool record(const receipt& of, const sdk::settle_entry&) override { return feed_.settle(of.lane, of.offset, of.position); }
    void reply(const receipt&, sdk::message_view question, sdk::message_view answer) override { replies_.send(question, answer, *bell_); }
    void give_back(const receipt& of) override;
    std::optional<std::uint64_t> lag() override;
    bool can_go_back() const noexcept override { return !transaction_ && !mirror_; }
    void go_back(std::span<const sdk::position_gap> gaps) override;
    std::vector<sdk::commit_mark> exchange_marks(std::span<const sdk::commit_mark> changed) override {
        return reader_->exchange_marks(changed);
    }

    bool is_asked() const noexcept override { return broker::log_consumer<receipt>::is_asked(); }
    bool is_stopping() const noexcept override { return broker::log_consumer<receipt>::is_stopping(); }
    bool is_closed() const noexcept override { return why_closed() != nullptr; }
    void hurry(std::chrono::milliseconds within) noexcept override { broker::log_consumer<receipt>::hurry(within); }

    std::unique_ptr<reader> create_reader(const sdk::context& made);
    void require_topics();
    std::vector<std::string> topics_to_read();
    bool must_commit_start(partition& of, std::int64_t first_offset);
    sdk::added_message add(const rd_kafka_message_t& from, partition& of, sdk::batch& to);
    void note_gap(const partition& of, std::int64_t next_offset);
    void note_error(const rd_kafka_message_t& error, partition& of);

    config config_;
    const std::vector<std::string> topics_;
    const bool drains_, names_source_;
    const route_input registration_;
    bool reports_retention_;  // once
    std::optional<broker::doorbell> bell_;
    partition_feed feed_;
    reply_producer replies_{host(), config_, *this};
    std::unique_ptr<reader> reader_;
    transaction_cycle* transaction_ = nullptr;  // the reader's, if it has one
    const mirror::input* mirror_ = nullptr;     // likewise
    bool has_seen_spring_headers_ = false;
    broker::arrival arrival_;
    support::origin_log origins_;
    broker::omissions left_out_{host()};
};

}  // namespace mqb::kafka
