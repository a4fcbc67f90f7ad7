// The output: the sink, and a `permissions` control that asks the server.
#pragma once

#include "query_client.hpp"
#include "sink.hpp"

namespace mqb::clickhouse {

class publisher final : public http_sink::publisher<config, sink> {
public:
    publisher(const sdk::context& context, const config& settings) : base(context, settings), client_(context, settings) {}
    ~publisher();

    static sdk::promises promise(const config& settings);
    sdk::status control(sdk::control_call& call);
    void cancel(std::uint64_t operation);

private:
    using base = http_sink::publisher<config, sink>;

    void try_permissions();

    query_client client_;
    sdk::operation<sdk::control_call> probe_;
    std::thread probe_thread_;
};

}  // namespace mqb::clickhouse
