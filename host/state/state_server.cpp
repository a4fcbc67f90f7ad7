#include "host/state/state_server.hpp"

#include "host/state/replay_plan.hpp"

#include <utility>

namespace mqb::state {

namespace {

struct process_server_slot {
    std::mutex mutex;
    std::shared_ptr<state_server> server;
};

// Never destroyed, because a thread may still wait for the server when the process exits.
process_server_slot& server_slot() {
    static auto* const slot = new process_server_slot;
    return *slot;
}

core::failure lost_lease_failure(const std::string& route) {
    if (route.ends_with(replay_name("")))
        return {core::status::rejected, "a host or another replay has taken over the route's state; replay the remaining letters again"};
    return {core::status::rejected, "this host has lost the lease of the route \"" + route + "\", and cannot write its state"};
}

core::result<std::uint64_t> epoch_to_check(state_server& server, const fence& held) {
    if ((held.epoch & fence_ticket_bit) == 0) return held.epoch;
    const auto latest = server.get(std::string{fence_table}, held.route);
    if (!latest) return latest.error();
    const std::optional<server_entry>& entry = *latest;
    if (entry && entry->value == std::to_string(held.epoch)) return entry->version;
    return core::failure{core::status::retry,
                         "this host has not yet taken over the state of the route \"" + held.route + "\", or has lost its lease"};
}

std::vector<server_operation> sole_operation(server_operation operation) {
    std::vector<server_operation> operations;
    operations.push_back(std::move(operation));
    return operations;
}

}  // namespace

core::result<server_reply> state_server::transact(std::vector<server_operation> operations, const fence& held) {
    if (operations.empty()) return server_reply{true};
    if (held.epoch == 0) return execute(operations);
    const core::result<std::uint64_t> epoch = epoch_to_check(*this, held);
    if (!epoch) return epoch.error();
    operations.push_back({server_verb::check, std::string{fence_table}, held.route, "", core::store_condition::if_version, *epoch});
    core::result<server_reply> reply = execute(operations);
    if (!reply) return reply;
    if (reply->outcomes.back().result != core::store_result::ok) return lost_lease_failure(held.route);
    reply->outcomes.pop_back();
    return reply;
}

core::result<std::optional<server_entry>> state_server::get(std::string table, std::string key) {
    auto reply = transact(sole_operation({server_verb::get, std::move(table), std::move(key)}));
    if (!reply) return reply.error();
    std::vector<server_entry>& entries = reply->outcomes.front().entries;
    if (entries.empty()) return std::optional<server_entry>{};
    return std::optional<server_entry>{std::move(entries.front())};
}

core::result<void> state_server::put(std::string table, std::string key, std::string value, const fence& held) {
    const auto reply = transact(sole_operation({server_verb::put, std::move(table), std::move(key), std::move(value)}), held);
    if (!reply) return reply.error();
    return {};
}

core::result<void> state_server::remove(std::string table, std::string key, const fence& held) {
    const auto reply = transact(sole_operation({server_verb::remove, std::move(table), std::move(key)}), held);
    if (!reply) return reply.error();
    return {};
}

core::result<std::vector<server_entry>> state_server::scan(std::string table, std::string prefix, std::string after, std::uint32_t limit) {
    server_operation operation{server_verb::scan, std::move(table), std::move(prefix), std::move(after)};
    operation.limit = limit;
    auto reply = transact(sole_operation(std::move(operation)));
    if (!reply) return reply.error();
    return std::move(reply->outcomes.front().entries);
}

core::result<fence> state_server::raise_fence(const std::string& route, const std::function<bool()>& has_lease, std::uint64_t ticket) {
    while (true) {
        const auto current = get(std::string{fence_table}, route);
        if (!current) return current.error();
        if (!has_lease()) return lost_lease_failure(route);
        server_operation replacement{server_verb::put, std::string{fence_table}, route, std::to_string(ticket),
                                     core::store_condition::if_absent};
        if (const std::optional<server_entry>& entry = *current; entry) {
            replacement.condition = core::store_condition::if_version;
            replacement.version = entry->version;
        }
        // A replay that began earlier may take itself for the only writer of the route's stores.
        server_operation end_of_replay{server_verb::remove, std::string{fence_table}, replay_name(route)};
        end_of_replay.is_optional = true;
        const auto reply = transact({replacement, end_of_replay});
        if (!reply) return reply.error();
        if (!reply->is_committed) continue;
        fence raised{route, reply->outcomes.front().version};
        adopt_fence(raised);
        return raised;
    }
}

fence state_server::fence_of(const std::string& route) const {
    const std::lock_guard lock{epochs_mutex_};
    const auto found = epochs_.find(route);
    return {route, found == epochs_.end() ? 0 : found->second};
}

void state_server::adopt_fence(const fence& held) {
    const std::lock_guard lock{epochs_mutex_};
    epochs_[held.route] = held.epoch;
}

std::shared_ptr<state_server> process_server() {
    const std::lock_guard lock{server_slot().mutex};
    return server_slot().server;
}

void set_process_server(std::shared_ptr<state_server> server) {
    const std::lock_guard lock{server_slot().mutex};
    server_slot().server = std::move(server);
}

}  // namespace mqb::state
