// Records which branches of a route's fanouts have a message that failed elsewhere, for its dead letter and its replay.
#pragma once

#include "core/chain_links.hpp"
#include "core/message.hpp"

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::core {

struct endpoint_definition;

// States that a branch with this configuration has taken this content. It names no position, so it stays true when the route is edited,
// and it never covers another message with the same id. Both hashes are stored in dead letters.
struct branch_receipt {
    std::uint64_t branch = 0;
    std::uint64_t content = 0;
    friend bool operator==(const branch_receipt&, const branch_receipt&) = default;
};

[[nodiscard]] std::uint64_t branch_fingerprint(const endpoint_definition& branch);
[[nodiscard]] std::uint64_t content_fingerprint(const message& content);

// By message id. Thread-safe. The oldest are forgotten beyond about 16 MB; a missing receipt costs a duplicate, never a message.
class branch_receipts {
public:
    using message_id = decltype(message::id);

    void add(const message_id& id, branch_receipt receipt);
    void remove(const message_id& id, branch_receipt receipt);
    [[nodiscard]] std::vector<branch_receipt> find(const message_id& id) const;

    // 32 hex digits for each receipt. Any other text restores nothing.
    [[nodiscard]] std::string saved(const message_id& id) const;
    void restore(const message_id& id, std::string_view text);

    bool skips_branches = false;  // a replay sets it before its first message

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
