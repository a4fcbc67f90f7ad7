// The tables of waiting messages, and the transaction that keeps them consistent.
//
// The messages of one key form a queue in the order of their ids. Only its front is in the table `due`; the others are in `behind`.
// A message without a key is always in `due`. Each change of a message is conditional on its head, and each change of a queue's members
// on the queue's entry, so any number of processes can change them.
#pragma once

#include "host/state/state_server.hpp"
#include "host/state/stored_letter.hpp"

namespace mqb::state {

namespace waiting_layout {

inline constexpr const char* heads = "waiting";              // by id
inline constexpr const char* bodies = "waiting/bodies";      // by id
inline constexpr const char* due = "waiting/due";            // only keys: route, time, id
inline constexpr const char* queues = "waiting/queues";      // by route and key: the number of its messages
inline constexpr const char* behind = "waiting/behind";      // only keys: route, key, id
inline constexpr const char* totals = "waiting/totals";      // counters, by route and one of the three names below
inline constexpr const char* sequence = "waiting/sequence";  // the counter `last_id`
inline constexpr const char* last_id = "last_id";
inline constexpr const char* total_count = "count";
inline constexpr const char* total_behind = "behind";
inline constexpr const char* total_bytes = "bytes";

// Eight bytes that sort like the number.
[[nodiscard]] std::string number_key(std::uint64_t number);
// The number that ends `skipped` numbers before the end of the key.
[[nodiscard]] std::uint64_t last_number(std::string_view key, std::size_t skipped = 0);
[[nodiscard]] std::string id_key(std::int64_t id);
[[nodiscard]] std::string queue_key(const waiting_head& head);

}  // namespace waiting_layout

// The entry of a queue, as it was read, and its size after the transaction.
struct waiting_queue {
    std::uint64_t version = 0;  // 0: it had no messages
    std::int64_t size = 0;
};

class waiting_transaction {
public:
    void insert(const stored_waiting& added);
    void erase(const stored_waiting& current);
    void replace(const stored_waiting& current, const waiting_head& head);
    void set_queue(const std::string& key, const waiting_queue& queue);
    // Call it once.
    [[nodiscard]] std::vector<server_operation> take_operations();

private:
    void count(std::int64_t sign, const waiting_head& head);

    std::vector<server_operation> operations_;
    std::map<std::string, std::int64_t> amounts_;  // by key of `totals`
};

}  // namespace mqb::state
