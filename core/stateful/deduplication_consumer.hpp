// deduplication_consumer: reserve, send, confirm, acknowledge: in this order, so that no crash and no failure makes a message that was not
// delivered a duplicate (case C099).
//
// In the store a key has the value `leased` while its message is in flight, then an empty one or the reply.
#pragma once

#include "core/stateful/holding_consumer.hpp"
#include "core/templates/renderer.hpp"

#include <deque>
#include <expected>
#include <unordered_map>

namespace mqb::core {

class deduplication_consumer final : public holding_consumer {
public:
    struct rules {
        std::optional<templates::text_template> key;
        std::uint64_t ttl_ns = 0;
        bool replays = false;
    };
    deduplication_consumer(consumer& inner, const instance_context& context, attachments with, rules how);

private:
    // A key whose message is in flight here.
    struct claim {
        std::uint32_t index = 0;  // of that message, in its inner batch
        std::uint64_t lease = 0;  // its version; 0: there is none yet
        std::uint64_t renewed_ns = 0;
        bool is_refused = false;            // its message has failed for good
        std::string value;                  // for the store, once it is delivered
        std::vector<taken_message> copies;  // unsettled, until it is known what becomes of the first
    };
    using keyed_claim = std::pair<const std::string, claim>;
    using claim_list = std::vector<keyed_claim*>;
    struct claimed_batch : given_batch {
        taken_ptr from;
        claim_list claims;
    };

    errand fill(receive_call& c) override;
    void settled(given_batch& of, std::span<const settle_entry> entries) override;
    void freed(given_batch& of) override;
    errand finish() override;
    bool has_messages() const override { return next_ || !promoted_.empty(); }
    void give_back() override;

    // The error says why the message has no key.
    [[nodiscard]] std::expected<std::string, std::string> key_of(const message& m);
    void admit(taken_ptr from);
    errand drop_by_former_keys();
    void drop_known(keyed_claim*& known, std::string stored, settlements& into);
    // retry: others have leases on keys of next_.
    errand reserve();
    errand make_way();
    errand conclude(claim_list delivered, claim_list failed, settlements entries);
    void promote_copy(keyed_claim& of);
    void drop_copies(keyed_claim& of, settlements& into);
    errand renew();

    const rules rules_;
    templates::renderer renderer_;
    std::unordered_map<std::string, claim> claims_;
    std::unique_ptr<claimed_batch> next_;                  // read, and not all reserved yet
    std::deque<std::unique_ptr<claimed_batch>> promoted_;  // copies whose first has failed for good
    alarm_clock pause_{clock_}, renewal_{clock_};
    std::optional<errand> renewing_;
    bool is_taking_ = false, has_given_back_ = false;
};

}  // namespace mqb::core
