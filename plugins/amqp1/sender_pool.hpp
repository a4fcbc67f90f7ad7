// The links to the destinations that messages name. Their number is bounded: the least recently used one makes room.
#pragma once

#include "artemis_addresses.hpp"
#include "client.hpp"

namespace mqb::amqp1 {

struct target {
    std::string name;
    destination_type type = destination_type::queue;
    bool is_requester = false;  // a reply address, which the bridge does not declare

    auto operator<=>(const target&) const = default;
};

// The server has refused a link: permanently with the status rejected, or temporarily with retry.
struct target_failure : sdk::failure {
    using sdk::failure::failure;
    error_condition cause;
};

// Threads: that of the client.
class sender_pool {
public:
    explicit sender_pool(client& server) : client_(server) {}

    // Attaches a new link and waits for it. Null: call collect() and try again. Throws target_failure.
    sender* get(const target& destination);
    // Calls `visit` for each link that has outcomes or messages in flight, and then discards the links that have ended.
    void collect(const std::function<void(const target&, sender&)>& visit);
    bool has_links() const noexcept { return !entries_.empty(); }
    void clear() noexcept;

private:
    struct entry {
        authorizer::claim claim;
        std::unique_ptr<sender> link;
        broker::clock::time_point used_at, verified_at;
    };

    bool make_room();
    entry attach(const target& destination);
    bool is_temporary_on_artemis(const target& destination) const;
    void verify_requester(const target& destination);

    client& client_;
    artemis_addresses addresses_{client_};
    std::map<target, entry> entries_;
    std::map<target, target_failure> refusals_;  // recent ones, so that a run of messages costs one attempt
    broker::pace refusals_cleared_;
};

}  // namespace mqb::amqp1
