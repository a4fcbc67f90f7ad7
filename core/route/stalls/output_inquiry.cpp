#include "core/route/stalls/output_inquiry.hpp"

#include "core/text/lenient_json.hpp"

#include <algorithm>

namespace mqb::core {

output_inquiry::output_inquiry(const std::vector<position_exchange::destination>& destinations, const timers& clock) : clock_(clock) {
    for (const position_exchange::destination& one : destinations) {
        destination& target = destinations_.emplace_back();
        target.link = one.link;
        target.id = "stall";
        target.request = "{}";
        target.done = [](call& ended, status result) noexcept { static_cast<destination&>(ended).on_response(result); };
    }
}

void output_inquiry::ask() {
    for (destination& target : destinations_) {
        const std::optional<std::uint64_t> oldest = target.link->oldest_at_leaf();
        if (std::exchange(target.oldest_send, oldest) != oldest) target.oldest_since_ns = clock_.now_steady();
        if (target.is_pending || !target.is_supported) continue;
        target.answer.clear();
        target.texts.clear();
        target.is_pending = true;
        const status result = target.link->control(target);
        if (result != status::pending) target.on_response(result);
    }
}

void output_inquiry::destination::on_response(status result) {
    is_pending = false;
    is_supported = result != status::unsupported;
    const boost::json::value response = lenient::parse(result == status::ok ? answer : "{}");
    last = {std::nullopt, lenient::text(response, "error"), lenient::text(response, "message_id")};
    for (const wait_reason reason : {wait_reason::connection, wait_reason::throttling, wait_reason::space, wait_reason::output})
        if (lenient::text(response, "waits_for") == to_text(reason)) last.waits_for = reason;
}

void output_inquiry::forget() {
    for (destination& target : destinations_) {
        target.last = {};
        target.oldest_send.reset();
    }
}

output_inquiry::report output_inquiry::merged() const {
    report all;
    for (const destination& target : destinations_) {
        if (!all.waits_for) all.waits_for = target.last.waits_for;
        if (all.error.empty()) all.error = target.last.error;
        if (all.message_id.empty()) all.message_id = target.last.message_id;
    }
    return all;
}

bool output_inquiry::is_unreachable() const {
    return std::ranges::any_of(destinations_, [](const destination& target) {
        const std::optional<wait_reason> reason = target.last.waits_for;
        return target.link->cannot_connect() || (reason ? reason == wait_reason::connection : target.link->reports_outage());
    });
}

bool output_inquiry::has_outage() const {
    return std::ranges::any_of(destinations_,
                               [](const destination& target) { return !target.link->is_connected() || target.link->reports_outage(); });
}

std::uint64_t output_inquiry::silence_ns() const {
    std::uint64_t longest = 0;
    for (const destination& target : destinations_)
        if (target.oldest_send) longest = std::max(longest, clock_.now_steady() - target.oldest_since_ns);
    return longest;
}

}  // namespace mqb::core
