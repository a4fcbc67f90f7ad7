#include "host/server/fleet/registry.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <random>

namespace mqb::host {

namespace {

constexpr std::uint64_t registry_second_ns = 1'000'000'000;
constexpr std::uint64_t registration_ns = 15 * registry_second_ns;
constexpr std::uint64_t resumption_ns = 60 * registry_second_ns;

core::result<void> put_expiring(state::state_server& server, std::string_view table_name, const std::string& key, std::string value,
                                std::uint64_t expiry_ns) {
    std::vector<state::server_operation> operations;
    state::server_operation& operation = operations.emplace_back();
    operation.verb = state::server_verb::put;
    operation.table = table_name;
    operation.key = key;
    operation.value = std::move(value);
    operation.expiry_ns = expiry_ns;
    const auto written = server.transact(std::move(operations));
    if (!written) return written.error();
    return {};
}

core::result<std::vector<state::server_entry>> registry_entries(state::state_server& server, std::string_view table_name,
                                                                std::uint32_t entries_per_scan) {
    std::vector<state::server_entry> entries;
    while (true) {
        const auto scanned = server.scan(std::string{table_name}, "", entries.empty() ? "" : entries.back().key, entries_per_scan);
        if (!scanned) return scanned.error();
        entries.insert(entries.end(), scanned->begin(), scanned->end());
        if (scanned->size() < entries_per_scan) return entries;
    }
}

}  // namespace

core::result<void> register_host(state::state_server& server, const std::string& name, std::string status_text) {
    return put_expiring(server, host_table, name, std::move(status_text), registration_ns);
}

core::result<std::vector<registered_host>> running_hosts(state::state_server& server) {
    const auto entries = registry_entries(server, host_table, 8);
    if (!entries) return entries.error();
    std::vector<registered_host> hosts;
    for (const state::server_entry& one : *entries) {
        const std::uint64_t age_ns = registration_ns - std::min(registration_ns, one.expires_in_ns);
        hosts.push_back({one.key, one.value, age_ns / registry_second_ns});
    }
    return hosts;
}

core::result<pause_order> write_pause_order(state::state_server& server, const std::string& route, bool is_pause) {
    pause_order order{fmt::format("{} {:08x}", is_pause ? "pause" : "resume", std::random_device{}())};
    const auto written = put_expiring(server, pause_table, route, order.text, is_pause ? 0 : resumption_ns);
    if (!written) return written.error();
    return order;
}

core::result<pause_orders> read_pause_orders(state::state_server& server) {
    const auto entries = registry_entries(server, pause_table, 1000);
    if (!entries) return entries.error();
    pause_orders orders;
    for (const state::server_entry& one : *entries) orders[one.key].text = one.value;
    return orders;
}

}  // namespace mqb::host
