// The output with `mirror`. It needs several dependent statements for a batch, so it blocks on a thread of its own.
#pragma once

#include "support/ordered_publisher.hpp"
#include "verifier.hpp"
#include "writer.hpp"

namespace mqb::clickhouse::mirroring {

class publisher final : public support::ordered_publisher {
public:
    publisher(const sdk::context& context, const config& settings);
    ~publisher() override;

    sdk::status control(sdk::control_call& call);

private:
    void open() override;
    void close() noexcept override;
    void serve() override {}
    pollfd watched() override { return {-1, 0, 0}; }
    void interrupt() noexcept override { database_.interrupt(); }
    void try_permissions() override;
    bool publish(sdk::broker::ticket number, sdk::message_view message) override;
    void flush() override;

    writer& current_writer();
    mirror::report respond(const mirror::report& request);

    server database_;
    state_table state_;
    incoming item_;
    mirror::follower follower_;
    verifier verifier_;
    std::optional<mirror::comparison> comparison_;
    std::optional<writer> writer_;
    std::vector<std::pair<sdk::broker::ticket, bool>> taken_;  // since the last commit, and whether each has an effect
    sdk::broker::clock::time_point next_verdict_time_;
    const bool is_ordered_;
};

}  // namespace mqb::clickhouse::mirroring
