#include "core/middlewares/stage/stage_chain.hpp"

#include "core/expressions/json_document.hpp"
#include "core/limits/step_cost.hpp"
#include "core/text/quotations.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace mqb::core {

stage_chain::stage_chain(std::vector<member> members)
    : members_(std::move(members)), document_(std::make_shared<expressions::json_document>()),
      is_measured_(std::ranges::all_of(members_, [](const member& one) { return one.cost != nullptr; })) {
    for (const member& one : members_) one.stage->use_document(document_);
}

template <class Observer>
staged stage_chain::apply_members(message& m, std::vector<counted_block>& made, std::string& why, Observer after_member) {
    staged result = staged::passes;
    document_->pin(m.payload.text());
    for (member& one : members_) {
        std::string reason;
        const buffer payload = m.payload;
        const staged what = one.tally.apply(*one.stage, m, made, reason);
        after_member();
        const bool is_removed = what != staged::passes && what != staged::changed;
        if (is_removed) one.tally.note_removed(what, m, reason);
        if (!reason.empty()) reason = one.name + ": " + mark_quotations(reason, payload.text());
        if (is_removed) {
            why = std::move(reason);
            return what;
        }
        if (!reason.empty() && one.warning.empty()) one.warning = std::move(reason);
        if (what == staged::passes) continue;
        result = staged::changed;
        if (m.payload.data != payload.data || m.payload.size != payload.size) document_->pin(m.payload.text());
    }
    return result;
}

staged stage_chain::apply(message& m, std::vector<counted_block>& made, std::string& why) {
    ++received_;
    if (--until_sample_ < 0 && is_measured_) return apply_timed(m, made, why);
    return apply_members(m, made, why, [] {});
}

// Times about one message in 200 microseconds of work. The interval follows the means, so that it favours no kind of message.
staged stage_chain::apply_timed(message& m, std::vector<counted_block>& made, std::string& why) {
    auto next = members_.begin();
    auto began = std::chrono::steady_clock::now();
    const staged result = apply_members(m, made, why, [&] {
        const auto now = std::chrono::steady_clock::now();
        next->cost->add_sample(std::chrono::duration<double, std::nano>(now - began).count());
        began = now;
        ++next;
    });
    for (; next != members_.end(); ++next) next->cost->add_miss();
    double total_ns = 0;
    for (const member& one : members_) total_ns += one.cost->mean_ns();
    until_sample_ = static_cast<std::int64_t>(std::min(200'000 / total_ns, 508.0));
    return result;
}

void stage_chain::end_batch() noexcept {
    std::uint64_t received = std::exchange(received_, 0);
    for (member& one : members_) {
        one.stage->end_batch();
        received = one.tally.flush(received);
    }
}

std::string stage_chain::take_warning() {
    for (member& one : members_) {
        if (!one.warning.empty()) return std::exchange(one.warning, {});
        if (const std::string text = one.stage->take_warning(); !text.empty()) return one.name + ": " + text;
    }
    return {};
}

}  // namespace mqb::core
