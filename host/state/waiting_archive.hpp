// The messages that wait for a later attempt, in the database of dead letters or on a state server.
#pragma once

#include "host/state/file_tables.hpp"
#include "host/state/letter_archive.hpp"
#include "host/state/waiting_transaction.hpp"

#include <set>

namespace mqb::state {

// What waits on one route.
struct waiting_usage {
    std::string route;
    std::uint64_t count = 0;
    std::uint64_t behind = 0;  // of these, the messages that wait for an earlier one of their key
    std::uint64_t bytes = 0;   // as counted against max_bytes
    std::optional<waiting_head> next = {};
    std::uint64_t in_memory = 0;  // of `count`, the messages that a host has added because they wait in its memory
};

// As in "the waiting message w17 is damaged …".
[[nodiscard]] std::string unreadable_text(std::int64_t id);

// Blocks, and is not thread-safe. Any number of them, in any processes, can use one location. It reads no clock.
// Each function passes over the messages that it cannot decode. They keep their places, so only their own keys wait for them.
class waiting_archive {
public:
    enum class parts { head, whole };
    enum class verdict { keep, replace, remove };
    // It may change the head, except for its id, route and key. It is called again if another process has changed a message meanwhile.
    using decision = std::function<verdict(waiting_head& head)>;

    struct due_request {
        std::uint64_t now = 0;  // ns since 1970
        std::uint32_t max_messages = 1;
        std::uint64_t max_bytes = UINT64_MAX;  // the first message may exceed it
    };
    // The ids of the messages that are being sent, each with its key. No other message of such a key is due.
    using exclusions = std::map<std::int64_t, std::optional<std::uint64_t>>;
    struct due_messages {
        std::vector<stored_waiting> messages;  // each front is followed by those behind it
        bool is_empty = false;                 // the route has no message at all
    };

    // Does not connect. On a server, writes are checked against `held`.
    explicit waiting_archive(const letter_location& location, fence held = {})
        : server_(location.server), file_(location.file), fence_(std::move(held)) {}

    // Stores all or none, each at the end of its key's queue, and sets `is_behind`. A message with the id 0 gets a new one.
    [[nodiscard]] core::result<void> append(std::span<stored_waiting> messages);
    // Fails, with the remedy, if the route cannot store so many more bytes. The first messages may exceed max_bytes; 0 is no limit.
    [[nodiscard]] core::result<void> require_space(const std::string& route, std::uint64_t bytes, std::uint64_t max_bytes);
    // Returns the number of changed messages. Removing the front of a queue makes the next message its front.
    [[nodiscard]] core::result<std::uint64_t> change(std::span<const std::int64_t> ids, const decision& decide);

    [[nodiscard]] core::result<due_messages> find_due(const std::string& route, const due_request& request, const exclusions& excluded);
    // The keys that have messages, in ascending order.
    [[nodiscard]] core::result<std::vector<std::uint64_t>> keys(const std::string& route);
    // Those of `keys` that have none.
    [[nodiscard]] core::result<std::vector<std::uint64_t>> empty_keys(const std::string& route, std::span<const std::uint64_t> keys);
    // Leaves out the ids that are not stored.
    [[nodiscard]] core::result<std::vector<stored_waiting>> load(std::span<const std::int64_t> ids, parts wanted);
    // As letter_archive::list.
    [[nodiscard]] core::result<std::vector<waiting_head>> list(const letter_filter& filter, std::int64_t after, std::uint32_t most);
    // Of each route that has waiting messages.
    [[nodiscard]] core::result<std::vector<waiting_usage>> usage_by_route();

    // The ids of the messages that this object has passed over.
    [[nodiscard]] const std::set<std::int64_t>& unreadable() const noexcept { return unreadable_; }
    // Makes such a message readable and never due, so that it can be given up. An undecodable body becomes its payload.
    [[nodiscard]] core::result<void> salvage(std::int64_t id);

    // After a recovery that has copied only heads, bodies and the sequence. Drops the messages that lack a part.
    [[nodiscard]] core::result<void> rebuild_indexes();

private:
    using queue_map = std::map<std::string, waiting_queue>;  // by waiting_layout::queue_key
    struct edit {
        stored_waiting before;
        std::optional<waiting_head> after;  // none: it is removed
    };

    [[nodiscard]] core::result<server_reply> read(std::vector<server_operation> operations);
    [[nodiscard]] core::result<server_reply> write(std::vector<server_operation> operations);
    [[nodiscard]] core::result<std::vector<server_entry>> scan(const char* table, std::string prefix, std::string after,
                                                               std::uint32_t limit);
    [[nodiscard]] core::result<void> assign_ids(std::span<stored_waiting> messages);
    // Fills in the queues whose keys are in the map.
    [[nodiscard]] core::result<void> read_queues(queue_map& queues);
    // The ids behind the front of each queue, up to its limit.
    [[nodiscard]] core::result<std::vector<std::vector<std::int64_t>>> ids_behind(
        std::span<const std::pair<std::string, std::uint32_t>> limits);
    [[nodiscard]] core::result<void> promote_successors(const queue_map& queues, std::map<std::int64_t, edit>& edits);
    [[nodiscard]] core::result<std::vector<stored_waiting>> due_fronts(const std::string& route, const due_request& request,
                                                                       const exclusions& excluded, bool& is_empty);
    [[nodiscard]] core::result<std::map<std::uint64_t, std::vector<stored_waiting>>> followers(std::span<const stored_waiting> fronts,
                                                                                               std::uint32_t max_messages);

    [[nodiscard]] core::result<void> each_entry(const char* table, const std::string& prefix,
                                                const std::function<void(const server_entry&)>& visit);
    [[nodiscard]] core::result<waiting_head> head_from_indexes(std::int64_t id);
    [[nodiscard]] core::result<void> find_key_of_front(waiting_head& front);

    std::shared_ptr<state_server> server_;  // replaces the file
    file_tables file_;
    fence fence_;
    std::set<std::int64_t> unreadable_;
};

// Empty if the store cannot be read.
[[nodiscard]] std::set<std::string> routes_with_waiting(const letter_location& location);

}  // namespace mqb::state
