#include "quirk_hint.hpp"

#include "rules.hpp"

#include <array>

namespace mqb::conformance {
namespace {

struct quirk_suggestion {
    bool applies;
    const char* setting;
    const char* condition;
};

}  // namespace

std::string quirk_hint(case_id id, const failure& failed, const stage& state) {
    const quirks& q = state.q();
    const auto broke = [&](const rule& r) { return failed.rule.ends_with(r.text); };
    const auto mentions = [&](const char* word) { return failed.reason.find(word) != std::string::npos; };
    const bool nothing_arrived = mentions("arrive") && state.nothing_arrived();
    const bool metadata_changed = id == case_id::round_trip_metadata && broke(rules::metadata);
    const bool is_refused = (broke(rules::send) && mentions("REFUSED")) || mentions("were rejected");
    // Such a payload has got an outcome. Without one, it would stall a route, which no quirk excuses.
    const bool is_not_kept = is_refused || broke(rules::receive);
    const bool refuses_samples = is_refused && id != case_id::round_trip_large && id != case_id::round_trip_null;
    const bool not_redelivered = mentions("not redelivered") || mentions("no message was redelivered");

    const auto suggestions = std::to_array<quirk_suggestion>({
        {nothing_arrived && !q.consumer_first, R"("consumer_first": true)", "messages reach only consumers that are already connected"},
        {id == case_id::round_trip && is_not_kept && q.keeps_binary, R"("keeps_binary": false)", "payloads cannot contain arbitrary bytes"},
        {id == case_id::round_trip && q.keeps_id && mentions("the id of"), R"("keeps_id": false)", "the message id is not transmitted"},
        {id == case_id::round_trip_null && is_not_kept && q.keeps_null, R"("keeps_null": false)", "null payloads are not preserved"},
        {id == case_id::round_trip_null && is_not_kept && q.keeps_empty, R"("keeps_empty": false)", "empty payloads are not preserved"},
        {id == case_id::round_trip_large && is_refused, R"("max_payload": BYTES)", "the transport limits the payload size"},
        {metadata_changed, R"("keeps_metadata": false)", "the transport has no metadata"},
        {metadata_changed && q.keeps_types, R"("keeps_types": false)", "metadata values arrive as strings"},
        {metadata_changed && q.keeps_repeated, R"("keeps_repeated": false)", "a metadata key can occur only once"},
        {refuses_samples && !q.json_payload, R"("json_payload": true)", "payloads must be JSON"},
        {refuses_samples, R"("payload": "TEXT")", "payloads must have a particular format"},
        {broke(rules::drain) && mentions("not return END") && state.round_trips() && !q.drain_waits_for_publisher,
         R"("drain_waits_for_publisher": true)", "a drain waits for publishers in the same process"},
        {not_redelivered, R"("patience_ms": MS)", "redelivery waits for a lease, which the configuration cannot shorten"},
        {broke(rules::after_kill), R"("reconnect_ms": MS)", "the source needs more time to notice the kill"},
        {mentions("`done` of publisher.send was not called") && !q.sends_wait_for_consumer, R"("sends_wait_for_consumer": true)",
         "a send completes only when a consumer receives it"},
        {broke(rules::free_quiet) && mentions("thread") && !q.keeps_threads, R"("keeps_threads": true)",
         "the client library keeps threads of its own"},
        {mentions("were forwarded") && !is_refused && q.passes, R"("passes": false)",
         "the plugin drops, splits or merges messages by design"},
        {mentions(" within ") && mentions(" ms"), R"("patience_ms": MS)", "the operation needs more time"},
    });

    std::string hint;
    for (const quirk_suggestion& one : suggestions)
        if (one.applies) hint += std::string(hint.empty() ? "set the quirk " : ", or ") + one.setting + " if " + one.condition;
    if (broke(rules::reconnect) && mentions("delivered nothing"))
        hint = R"(return DISCONNECTED (throw sdk::disconnected) when the connection breaks, and repeat the whole set-up in connect; )"
               R"(or set the quirk "reconnect_ms": MS if the client needs more time to reconnect by itself)";
    if (broke(rules::final_outcome) || mentions("still not sent") || (broke(rules::send) && mentions("was UNCERTAIN")))
        hint = "refuse a message that the destination can never take (throw sdk::rejected), instead of reporting a lost connection";
    if (broke(rules::confirmed)) hint = "report DONE only when the destination has the message, or else declare UNCONFIRMED";
    const bool wrong_redelivery = broke(rules::free_batch) || broke(rules::free_batch_lanes) || broke(rules::settle_batch);
    if (wrong_redelivery || mentions("after it had been settled")) {
        hint += hint.empty() ? "check" : "; otherwise check";
        hint += " that a settle acknowledges exactly its own messages";
    }
    return hint;
}

}  // namespace mqb::conformance
