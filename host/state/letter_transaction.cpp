#include "host/state/letter_transaction.hpp"

#include <utility>

namespace mqb::state {

std::string letter_layout::id_key(std::int64_t id) {
    constexpr std::size_t width = 20;
    const std::string digits = std::to_string(id);
    return std::string(width - digits.size(), '0') + digits;
}

void letter_transaction::insert(const stored_letter& added) {
    const std::string key = letter_layout::id_key(added.head.record.id);
    operations_.push_back({server_verb::put, letter_layout::heads, key, encode_letter(added.head), core::store_condition::if_absent});
    operations_.push_back({server_verb::put, letter_layout::bodies, key, encode_letter(added.body)});
    index(server_verb::put, added.head);
    count(1, added.head);
    ++size_;
}

void letter_transaction::erase(const stored_letter& current) {
    const std::string key = letter_layout::id_key(current.head.record.id);
    operations_.push_back({server_verb::remove, letter_layout::heads, key, "", core::store_condition::if_version, current.version});
    operations_.push_back({server_verb::remove, letter_layout::bodies, key});
    index(server_verb::remove, current.head);
    count(-1, current.head);
    ++size_;
}

void letter_transaction::replace(const stored_letter& current, const letter_head& head, const letter_body* body) {
    const std::string key = letter_layout::id_key(head.record.id);
    operations_.push_back(
        {server_verb::put, letter_layout::heads, key, encode_letter(head), core::store_condition::if_version, current.version});
    if (body != nullptr) operations_.push_back({server_verb::put, letter_layout::bodies, key, encode_letter(*body)});
    if (head.record.route != current.head.record.route) {
        index(server_verb::remove, current.head);
        index(server_verb::put, head);
    }
    count(-1, current.head);
    count(1, head);
    ++size_;
}

core::result<bool> letter_transaction::commit(state_server& server, const fence& held) {
    if (operations_.empty()) return true;
    for (const auto& [counter, amount] : amounts_)
        if (amount != 0) operations_.push_back({.verb = server_verb::add, .table = counter.first, .key = counter.second, .amount = amount});
    const auto reply = server.transact(std::move(operations_), held);
    if (!reply) return reply.error();
    return reply->is_committed;
}

void letter_transaction::index(server_verb verb, const letter_head& head) {
    const std::string prefix = letter_layout::route_prefix(head.record.route);
    const std::string key = letter_layout::id_key(head.record.id);
    operations_.push_back({verb, letter_layout::by_route, prefix + key});
    if (!head.identity.empty()) operations_.push_back({verb, letter_layout::repeats, prefix + head.identity + key});
}

void letter_transaction::count(std::int64_t sign, const letter_head& head) {
    amounts_[{letter_layout::counts, head.record.route}] += sign;
    amounts_[{letter_layout::sizes, head.record.route}] += sign * static_cast<std::int64_t>(head.taken);
}

}  // namespace mqb::state
