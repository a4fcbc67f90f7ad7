// Reads subscriptions of core NATS, which neither stores nor acknowledges messages.
#pragma once

#include "reader.hpp"
#include "support/connect_check.hpp"

namespace mqb::nats {

// It collects messages only while its backlog is empty, so the connection's buffer bounds the memory.
class core_reader final : public reader {
public:
    core_reader(const sdk::context& context, const config& options, reader_owner owner)
        : reader(context.host(), options, std::move(owner)), is_connect_check_(support::is_connect_check(context)) {}

    void open() override;
    void serve() override;
    pollfd watched() override;
    void take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override;

private:
    void finish() override;

    const bool is_connect_check_;
};

}  // namespace mqb::nats
