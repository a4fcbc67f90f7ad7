// The cursor input: hands rows to the route and saves the position behind those that are settled.
#pragma once

#include "query_client.hpp"
#include "support/checkpoint.hpp"
#include "table_reader.hpp"

#include <mqb/sdk/broker/consumer.hpp>
#include <mqb/sdk/promises.hpp>

namespace mqb::clickhouse {

struct row_receipt {
    row_mark mark;
    std::uint64_t lane = 0;
};

// `settled_` follows the reader at a distance of `unsettled_` rows in the route and `waiting_` rows here. A reconnect or a returned
// row begins a new lane, in which a new reader starts at `settled_`.
class consumer final : public sdk::broker::consumer<row_receipt> {
public:
    consumer(const sdk::context& context, const config& settings);
    ~consumer() override;

    static sdk::promises promise(const config& settings);
    sdk::status control(sdk::control_call& call);

private:
    void open() override;
    void close() noexcept override { rewind(); }
    void serve() override {}
    pollfd watched() override { return {-1, 0, 0}; }
    void interrupt() noexcept override { client_.interrupt(); }
    void take(sdk::batch& messages, std::vector<row_receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override { return is_at_end_; }
    bool record(const row_receipt& receipt, const sdk::settle_entry& entry) override;
    void reply(const row_receipt&, sdk::message_view, sdk::message_view) override {}
    void give_back(const row_receipt& receipt) override;
    void flush() override;

    void start_reader();
    void rewind() noexcept;
    void poll(bool drains);
    void report_binary_row(const row_mark& mark);
    std::optional<std::string> run_query(const statement& query);

    query_client client_;
    std::optional<support::checkpoint> checkpoint_;
    sdk::checkpoint_control checkpoint_control_;
    std::unique_ptr<table_reader> reader_;
    std::deque<table_reader::row> waiting_;
    position settled_;
    row_mark saved_;
    std::uint64_t lane_ = 0, unsettled_ = 0;
    sdk::broker::clock::time_point next_poll_;
    std::chrono::milliseconds interval_{0};
    bool is_at_end_ = false, has_opened_ = false, needs_final_ = false, has_reported_binary_row_ = false;
};

}  // namespace mqb::clickhouse
