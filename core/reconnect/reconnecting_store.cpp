#include "core/reconnect/reconnecting_store.hpp"

#include <algorithm>

namespace mqb::core {

status reconnecting_store::apply(store_call& c) {
    if (has_given_up()) return status::cancelled;
    const bool is_behind_others = std::ranges::any_of(ops_, &apply_op::waits);
    apply_op& op = ops_.emplace_back();
    op.self = this;
    op.upper = &c;
    const status answer = is_up() && !is_behind_others ? start(op) : status::pending;
    if (answer != status::pending) ops_.pop_back();
    return answer;
}

status reconnecting_store::start(apply_op& op) {
    op.waits = false;
    op.entries = op.upper->entries;
    op.outcomes = op.upper->outcomes;
    op.found = [](store_call& c, std::uint32_t index, std::string_view key, const buffer& value, std::uint64_t version,
                  std::uint64_t left) {
        store_call& upper = *static_cast<apply_op&>(c).upper;
        if (upper.found) upper.found(upper, index, key, value, version, left);
    };
    op.done = [](call& c, status answer) noexcept {
        auto& mine = static_cast<apply_op&>(c);
        complete(mine, mine.self->applied(mine, answer));
    };
    begin_call();
    const status answer = leaf().apply(op);
    return answer == status::pending ? answer : applied(op, answer);
}

status reconnecting_store::applied(apply_op& op, status answer) {
    end_call();
    op.upper->texts = op.texts;
    bool is_whole = true, has_written = false;
    for (std::uint32_t i = 0; i < op.outcomes.count; ++i) {
        is_whole &= op.outcomes[i].result != static_cast<std::int32_t>(store_result::not_done);
        has_written |= op.entries[i].verb == store_verb::put && op.entries[i].flags == 0;
    }
    if (answer == status::ok && is_whole) {
        if (has_written) has_worked();  // a store that is full still reads
        reconnect_if_idle();
        return answer;
    }
    std::string_view cause = op.texts.best(op.texts.first_index());
    if (cause.empty()) cause = "the store request failed";
    const bool is_final = answer == status::bad_config || answer == status::rejected || answer == status::unsupported;
    if (is_final) on_bad_config(cause), stop();
    lost(cause);
    if (is_stopped()) post_parked();
    return is_final ? status::bad_config : status::retry;
}

void reconnecting_store::complete(apply_op& op, status answer) {
    store_call& upper = *op.upper;
    op.self->ops_.remove_if([&](const apply_op& one) { return &one == &op; });
    upper.done(upper, answer);
}

void reconnecting_store::start_waiting() {
    for (auto op = ops_.begin(); is_up() && (op = std::ranges::find_if(ops_, &apply_op::waits)) != ops_.end();)
        if (const status answer = op->cancelled ? status::cancelled : start(*op); answer != status::pending) complete(*op, answer);
}

void reconnecting_store::answer_waiting() {
    const auto ends = [this](const apply_op& op) { return op.waits && (op.cancelled || is_stopped()); };
    for (auto op = ops_.begin(); (op = std::ranges::find_if(ops_, ends)) != ops_.end();) complete(*op, status::cancelled);
}

void reconnecting_store::cancel_started(call& c) {
    for (apply_op& op : ops_)
        if (op.upper == &c && op.waits) op.cancelled = true, post_parked();
}

}  // namespace mqb::core
