// The input of all endpoints, which reads through the source that the configuration selects.
#pragma once

#include "endpoint_config.hpp"
#include "mysql/settings.hpp"
#include "source/carried_marks.hpp"
#include "source/source.hpp"

#include <mqb/sdk/broker/consumer.hpp>
#include <mqb/sdk/promises.hpp>

namespace mqb::sqlx {

class consumer final : public broker::consumer<receipt> {
public:
    consumer(const sdk::context& made, const endpoint_config& with);
    consumer(const sdk::context& made, const capture_config& with);
    consumer(const sdk::context& context, const mysql::capture_settings& settings);
    ~consumer() override { stop(); }
    static sdk::promises promise(const endpoint_config& with);
    static sdk::promises promise(const capture_config& with);
    static sdk::promises promise(const mysql::capture_settings& settings);

    sdk::status settle(sdk::settle_call& call);
    sdk::status control(sdk::control_call& call);

private:
    using broker::endpoint<sdk::consumer>::turn;

    void request_snapshot(sdk::operation<sdk::control_call>& call);
    void exchange_positions(sdk::operation<sdk::control_call>& call);
    void exchange_tables(sdk::operation<sdk::control_call>& call);
    mirror::report report_tables(const mirror::report& request);
    void open() override;
    void close() noexcept override { source_->close(); }
    void interrupt() noexcept override { source_->interrupt(); }
    void serve() override { source_->serve(); }
    broker::clock::time_point next_idle_turn() noexcept override { return broker::clock::time_point::max(); }  // take() sets the time
    pollfd watched() override { return is_asked() ? source_->watched() : pollfd{-1, 0, 0}; }
    void try_permissions() override;
    void take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override { return source_->is_drained(); }
    bool is_finite() const noexcept override { return source_->is_finite(); }
    bool record(const receipt& of, const sdk::settle_entry& /*entry*/) override { return source_->record(of); }
    void reply(const receipt& /*of*/, sdk::message_view /*question*/, sdk::message_view /*answer*/) override {}
    void give_back(const receipt& of) override { source_->give_back(of); }
    void flush() override { source_->flush(); }

    std::string instance_directory_;
    std::unique_ptr<source> source_;
    std::unique_ptr<carried_marks> marks_;  // only of a capture
    bool is_comparison_ = false;
    sdk::checkpoint_control checkpoints_;
};

}  // namespace mqb::sqlx
