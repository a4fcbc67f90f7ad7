// Records which branches of a route's fanouts have a message that failed elsewhere, for its dead letter and its replay.
#pragma once

#include "core/chain_links.hpp"
#include "core/message.hpp"
#include "core/route.hpp"

#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::core {

// States that a branch with this address has taken this content. It names no position, so it stays true when the route is edited,
// and it never covers another message with the same id. Both hashes are stored in dead letters.
struct branch_receipt {
    std::uint64_t branch = 0;
    std::uint64_t content = 0;
    friend bool operator==(const branch_receipt&, const branch_receipt&) = default;
};

// Identifies the branches of a route's fanouts by their type and address, so that other options and steps can change. Only where that does
// not tell two branches apart, or a type declares no address, do the options count.
class branch_fingerprints {
public:
    branch_fingerprints(const route_definition& route, const CustomEndpointFactory& types);

    [[nodiscard]] std::uint64_t of(const endpoint_definition& branch) const;
    [[nodiscard]] std::set<std::uint64_t> all() const;

private:
    void add_branches(const endpoint_definition& endpoint);
    void add_branches(const std::vector<middleware_definition>& steps);

    const CustomEndpointFactory& types_;
    std::map<std::uint64_t, std::set<std::uint64_t>> options_by_address_;  // hashes
};

[[nodiscard]] std::uint64_t content_fingerprint(const message& content);
// Reads the text of branch_receipts::saved, and omits what is damaged.
[[nodiscard]] std::vector<branch_receipt> parse_receipts(std::string_view text);

// By message id. Thread-safe. The oldest are forgotten beyond about 16 MB; a missing receipt costs a duplicate, never a message.
class branch_receipts {
public:
    using message_id = decltype(message::id);

    void add(const message_id& id, branch_receipt receipt);
    void remove(const message_id& id, branch_receipt receipt);
    [[nodiscard]] std::vector<branch_receipt> find(const message_id& id) const;

    // 32 hex digits for each receipt.
    [[nodiscard]] std::string saved(const message_id& id) const;
    void restore(const message_id& id, std::string_view text);

    // A replay sets these before its first message.
    bool skips_branches = false;
    std::set<std::uint64_t> route_branches;

private:
    using generation = std::map<message_id, std::vector<branch_receipt>>;

    mutable std::mutex mutex_;
    generation recent_;  // an id is in at most one generation
    generation earlier_;
    std::size_t recent_bytes_ = 0;
};

// Creates them at the first call. Null without `links`.
[[nodiscard]] std::shared_ptr<branch_receipts> receipts_of(chain_links* links);

}  // namespace mqb::core
