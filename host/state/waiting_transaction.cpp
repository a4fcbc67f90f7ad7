#include "host/state/waiting_transaction.hpp"

#include "host/state/letter_transaction.hpp"

#include <utility>

namespace mqb::state {

namespace {

constexpr std::size_t number_key_size = 8;

server_operation waiting_index_operation(server_verb verb, const waiting_head& head) {
    using namespace waiting_layout;
    const std::string id = id_key(head.record.id);
    if (head.is_behind) return {verb, behind, queue_key(head) + id};
    return {verb, due, letter_layout::route_prefix(head.record.route) + number_key(head.due_at) + id};
}

}  // namespace

std::string waiting_layout::number_key(std::uint64_t number) {
    std::string key;
    for (std::size_t i = number_key_size; i-- > 0;) key += static_cast<char>(number >> (8 * i));
    return key;
}

std::uint64_t waiting_layout::last_number(std::string_view key, std::size_t skipped) {
    const std::size_t distance = (skipped + 1) * number_key_size;
    if (key.size() < distance) return 0;
    std::uint64_t number = 0;
    for (const char byte : key.substr(key.size() - distance, number_key_size)) number = (number << 8U) | static_cast<unsigned char>(byte);
    return number;
}

std::string waiting_layout::id_key(std::int64_t id) { return number_key(static_cast<std::uint64_t>(id)); }

std::string waiting_layout::queue_key(const waiting_head& head) {
    return letter_layout::route_prefix(head.record.route) + number_key(head.key);
}

void waiting_transaction::insert(const stored_waiting& added) {
    const std::string key = waiting_layout::id_key(added.head.record.id);
    operations_.push_back({server_verb::put, waiting_layout::heads, key, encode_letter(added.head)});
    operations_.push_back({server_verb::put, waiting_layout::bodies, key, encode_letter(added.body)});
    operations_.push_back(waiting_index_operation(server_verb::put, added.head));
    count(1, added.head);
}

void waiting_transaction::erase(const stored_waiting& current) {
    const std::string key = waiting_layout::id_key(current.head.record.id);
    operations_.push_back({server_verb::remove, waiting_layout::heads, key, "", core::store_condition::if_version, current.version});
    operations_.push_back({server_verb::remove, waiting_layout::bodies, key});
    operations_.push_back(waiting_index_operation(server_verb::remove, current.head));
    count(-1, current.head);
}

void waiting_transaction::replace(const stored_waiting& current, const waiting_head& head) {
    const std::string key = waiting_layout::id_key(head.record.id);
    operations_.push_back(
        {server_verb::put, waiting_layout::heads, key, encode_letter(head), core::store_condition::if_version, current.version});
    server_operation removal = waiting_index_operation(server_verb::remove, current.head);
    server_operation addition = waiting_index_operation(server_verb::put, head);
    if (removal.table != addition.table || removal.key != addition.key) {
        operations_.push_back(std::move(removal));
        operations_.push_back(std::move(addition));
    }
    count(-1, current.head);
    count(1, head);
}

void waiting_transaction::set_queue(const std::string& key, const waiting_queue& queue) {
    const core::store_condition condition = queue.version == 0 ? core::store_condition::if_absent : core::store_condition::if_version;
    if (queue.size > 0)
        operations_.push_back({server_verb::put, waiting_layout::queues, key, std::to_string(queue.size), condition, queue.version});
    else if (queue.version != 0)
        operations_.push_back({server_verb::remove, waiting_layout::queues, key, "", condition, queue.version});
}

std::vector<server_operation> waiting_transaction::take_operations() {
    for (const auto& [key, amount] : amounts_)
        if (amount != 0) operations_.push_back({.verb = server_verb::add, .table = waiting_layout::totals, .key = key, .amount = amount});
    return std::move(operations_);
}

void waiting_transaction::count(std::int64_t sign, const waiting_head& head) {
    const std::string prefix = letter_layout::route_prefix(head.record.route);
    amounts_[prefix + waiting_layout::total_count] += sign;
    amounts_[prefix + waiting_layout::total_bytes] += sign * static_cast<std::int64_t>(head.taken);
    if (head.is_behind) amounts_[prefix + waiting_layout::total_behind] += sign;
}

}  // namespace mqb::state
