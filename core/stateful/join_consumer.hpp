// join_consumer: gathers messages in groups, and gives each group as one message; its members are settled as that one is.
//
// A join that fails is given again from here, as it was. Members that the ledger presented again would meet later messages of their key.
#pragma once

#include "core/expressions/json_document.hpp"
#include "core/message_ids.hpp"
#include "core/stateful/holding_consumer.hpp"

#include <list>
#include <map>
#include <unordered_map>

namespace mqb::core {

class type_rewriter;

struct join_rules {
    std::string group_by, branch_by;
    std::vector<std::string> required;
    std::uint64_t expected = 1;
    std::uint64_t timeout_ns = 0;
    bool discards = false;
    bool acks_early = false;
};

class join_consumer final : public holding_consumer, private pausing {
public:
    join_consumer(consumer& inner, const instance_context& context, join_rules how);
    void lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns) override;

private:
    struct member {
        taken_message source;  // none: it is acknowledged
        owned_message copy;    // then
        std::string branch;
        [[nodiscard]] const message& get() const noexcept { return source.in ? source.get() : copy.get(); }
        [[nodiscard]] std::uint64_t bytes() const noexcept { return sizeof(member) + get().payload.size + get().metadata.size; }
    };
    struct group {
        std::string key;
        std::uint64_t due_ns = 0;
        std::vector<member> members = {};
        owned_message joined = {};
        std::uint32_t failures = 0;
    };
    struct joined_batch : given_batch {
        std::vector<group> groups;
    };

    errand fill(receive_call& c) override;
    void settled(given_batch& of, std::span<const settle_entry> entries) override;
    void freed(given_batch& of) override;
    bool has_messages() const override { return !open_.empty() || !ready_.empty(); }
    void give_back() override;
    bool would_lose() const override { return has_messages() && (rules_.acks_early || !source_.has(promises::acknowledges)); }
    void end_pauses() override { stops_ = true; }

    errand read_until_ready(receive_call& c);
    // Of the timeouts. It stands still while the route does not read: what a group waits for may be at the source all that time.
    [[nodiscard]] std::uint64_t group_time() const noexcept { return clock_.now_steady() - unread_ns_; }
    errand read_until_due(receive_call& c, taken_ptr& into);
    errand interrupt_when_due(const bool& is_reading);
    [[nodiscard]] std::uint64_t next_due() const noexcept;
    void gather(const taken_ptr& from);
    [[nodiscard]] bool is_complete(const group& one) const;
    void end_group(std::list<group>::iterator one, settlements& into);
    void end_groups(bool all);
    [[nodiscard]] std::string_view joined_types(const group& one);
    void join(group& one);
    [[nodiscard]] std::unique_ptr<joined_batch> take_ready(const receive_call& c);
    void forget(const group& one, std::string_view lost_because = {});

    const join_rules rules_;
    const promises source_;
    const std::uint64_t most_bytes_;
    std::uint64_t bytes_ = 0, members_ = 0;
    const std::uint32_t max_deliveries_;
    std::uint64_t unread_ns_ = 0, expected_back_ns_ = UINT64_MAX;
    std::list<group> open_;  // the oldest first
    std::unordered_map<std::string_view, std::list<group>::iterator> by_key_;
    std::multimap<std::uint64_t, group> ready_;  // by the time from which they may be given
    alarm_clock due_{clock_};
    message_ids ids_;
    expressions::json_document reader_;
    std::shared_ptr<type_rewriter> types_;  // null until a message has types
    bool stops_ = false, has_warned_ = false;
    chain_member<pausing> membership_{links_, *this};
};

}  // namespace mqb::core
