// consumer: reads a collection in the way of its source, on a client of its own, and writes replies.
#pragma once

#include "source.hpp"

#include <mqb/sdk/broker/consumer.hpp>
#include <mqb/sdk/promises.hpp>

namespace mqb::mongodb {

class consumer final : public broker::consumer<receipt> {
public:
    consumer(const sdk::context& made, const config& with);
    ~consumer() override { stop(); }
    static sdk::promises promise(const config& with);

    sdk::status control(sdk::control_call& call);

private:
    void open() override;
    void close() noexcept override { source_->close(), replies_.clear(), recorded_.clear(), client_.reset(); }
    void serve() override;
    pollfd watched() override { return {-1, 0, 0}; }
    void try_permissions() override;
    void take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override { return source_->is_drained(); }
    bool is_finite() const noexcept override { return config_.reading() == mode::snapshot; }
    bool record(const receipt& of, const sdk::settle_entry&) override { return recorded_.push_back(of), source_->has(of); }
    void reply(const receipt&, sdk::message_view question, sdk::message_view answer) override;
    void give_back(const receipt& of) override { source_->give_back(of); }
    void flush() override;
    std::optional<std::uint64_t> lag() override { return source_->lag(); }

    void report_missing_source();
    void try_query();
    void write_replies();

    config config_;
    const bool reports_limits_;
    std::optional<client> client_;
    std::unique_ptr<source> source_;
    bool has_looked_for_source_ = false;
    document_writer writer_{host(), config_};
    std::string reply_collection_;
    document replies_ = document::array();  // for that one
    broker::pace gathered_;
    std::vector<receipt> recorded_;  // since the last flush
    sdk::checkpoint_control checkpoints_;
};

}  // namespace mqb::mongodb
