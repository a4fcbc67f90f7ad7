// state_server: the client of the server that keeps a deployment's state, as named tables of ordered keys.
#pragma once

#include "core/result.hpp"
#include "core/store.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::state {

// The numbers are those of <mqb/state_server.h>, which defines the verbs.
enum class server_verb : std::int32_t { get = 0, put = 1, renew = 2, remove = 3, scan = 4, add = 5, check = 6, clear = 7 };

struct server_operation {
    server_verb verb = server_verb::get;
    std::string table = {};  // UTF-8; a table exists while it has an entry
    std::string key = {};    // any bytes; scan, clear: the prefix
    std::string value = {};  // put; scan: the key after which to begin
    core::store_condition condition = core::store_condition::always;
    std::uint64_t version = 0;    // if_version
    std::uint64_t expiry_ns = 0;  // put, renew: from now; 0: never
    std::int64_t amount = 0;      // add: to a counter, which is a value in decimal digits and starts at 0
    std::uint32_t limit = 0;      // scan: at least 1
    bool is_optional = false;     // if its condition fails, the other operations still take effect
};

struct server_entry {
    std::string key = {};
    std::string value = {};
    std::uint64_t version = 0;
    std::uint64_t expires_in_ns = 0;  // 0: never
};

struct server_outcome {
    core::store_result result = core::store_result::not_done;
    std::uint64_t version = 0;               // of the key now
    std::int64_t sum = 0;                    // add: the counter now
    std::vector<server_entry> entries = {};  // get, scan
};

struct server_reply {
    bool is_committed = false;                  // false: a condition failed, and nothing was written
    std::vector<server_outcome> outcomes = {};  // one for each operation
};

struct server_table {
    std::string name = {};
    std::uint64_t entries = 0;
    std::uint64_t bytes = 0;  // of keys and values
};

// The right to write a route's state. Epoch 0 is not checked.
struct fence {
    std::string route = {};
    std::uint64_t epoch = 0;
};

// An epoch with this bit is a ticket, with which a route starts while its fence cannot be raised. It allows writes only while the
// latest fence is one that was raised with it, and costs each of them a read.
inline constexpr std::uint64_t fence_ticket_bit = std::uint64_t{1} << 63U;

// The epoch of a route is the version of its name in this table. Backups and moves leave it out.
inline constexpr std::string_view fence_table = "fences";

// Thread-safe. Calls block for a bounded time, connect when they need to, and are not repeated. Their failures are:
//   disconnected  the server is unavailable; a write may or may not have taken effect
//   rejected      the fence is outdated; nothing was written
//   retry         the ticket is not valid yet, or no longer; nothing was written
class state_server {
public:
    // Returns false to stop.
    using entry_visitor = std::function<bool(std::string_view table, const server_entry& entry)>;

    virtual ~state_server() = default;

    // One transaction. Conditions and reads see the state before it, so it writes a key at most once. Clears precede the other writes.
    [[nodiscard]] core::result<server_reply> transact(std::vector<server_operation> operations, const fence& held = {});
    [[nodiscard]] core::result<std::optional<server_entry>> get(std::string table, std::string key);
    [[nodiscard]] core::result<void> put(std::string table, std::string key, std::string value, const fence& held = {});
    [[nodiscard]] core::result<void> remove(std::string table, std::string key, const fence& held = {});
    // In key order. Fewer than `limit` entries mean that there are no more.
    [[nodiscard]] core::result<std::vector<server_entry>> scan(std::string table, std::string prefix, std::string after,
                                                               std::uint32_t limit);
    // In name order. It counts their entries, so it is not for frequent use.
    [[nodiscard]] virtual core::result<std::vector<server_table>> tables(std::string_view prefix) = 0;
    // All entries of the tables with that prefix at one instant, ordered by table and key. The visitor may use this client.
    [[nodiscard]] virtual core::result<void> snapshot(std::string_view prefix, const entry_visitor& visit) = 0;

    // Outdates the route's earlier fences, and adopts the new one. `has_lease` is asked between reading and replacing the epoch, so a
    // host that was frozen cannot lock out its successor. If it returns false, the failure is `rejected`.
    [[nodiscard]] core::result<fence> raise_fence(const std::string& route, const std::function<bool()>& has_lease,
                                                  std::uint64_t ticket = 0);
    // These two do not block. A writer asks once, when its route starts. The epoch is 0 unless this process has adopted one.
    [[nodiscard]] fence fence_of(const std::string& route) const;
    void adopt_fence(const fence& held);

    [[nodiscard]] virtual std::string deployment() const = 0;
    // The URL without credentials and parameters, for messages.
    [[nodiscard]] virtual std::string address() const = 0;

protected:
    [[nodiscard]] virtual core::result<server_reply> execute(const std::vector<server_operation>& operations) = 0;

private:
    mutable std::mutex epochs_mutex_;
    std::map<std::string, std::uint64_t> epochs_;
};

// The server that the routes of this process use, or null. Any thread.
[[nodiscard]] std::shared_ptr<state_server> process_server();
void set_process_server(std::shared_ptr<state_server> server);

}  // namespace mqb::state
