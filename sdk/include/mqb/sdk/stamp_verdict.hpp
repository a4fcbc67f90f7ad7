// Decides whether an output writes, skips or refuses a stamped message. It skips only what it knows to be written or settled.
#pragma once

#include <mqb/sdk/committed_set.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::sdk {

enum class stamp_verdict {
    fresh,
    fresh_unproven,  // a replay that is older than the output's history: write it, and log unproven_replay_warning
    duplicate,
    below_floor,
    reused_position,  // see committed_set::contradicts
    // These have a refusal_text.
    other_payload,
    other_parts,
    refused,
    position_written,
    parts_written,
    parts_expired,
};

inline constexpr std::string_view unproven_replay_warning =
    "exactly_once: replaying dead letters that are older than the output's history of positions. If the route has read one of these "
    "messages again and accepted it, it is now written twice";

// Empty unless the verdict refuses the message.
inline std::string refusal_text(stamp_verdict verdict) {
    constexpr std::string_view remedy =
        "; remove the written parts from its dead letter with `mqbridge dlq edit`, then replay it with --force";
    switch (verdict) {
        case stamp_verdict::other_payload: return "a message with the same id and a different payload was already written";
        case stamp_verdict::other_parts:
            return join("parts of this message were already written from a different payload or by different steps", remedy);
        case stamp_verdict::parts_written: return join("parts of this message were already written", remedy);
        case stamp_verdict::parts_expired: return join("the ids of this message's written parts may have expired", remedy);
        case stamp_verdict::refused:
            return "the message was refused at an earlier delivery; replay its dead letter, or run the route with `on_error: stop` to "
                   "try it again";
        case stamp_verdict::position_written:
            return "another delivery has written the message at this position; purge the dead letter, or replay it with --unchanged if "
                   "the destination lacks it";
        default: return {};
    }
}

// An entry of the output's table of ids.
struct id_claim {
    stamp_hash key{};
    stamp_hash digest{};
    bool is_shared = false;  // with the other parts of the message
};

enum class claim_state { absent, same_digest, other_digest };

inline std::chrono::milliseconds claim_retention(const stamp& value) noexcept {
    return value.is_id() ? value.retention : std::chrono::days(30);
}

namespace detail {

inline stamp_hash id_of_position(const stamp& value) {
    std::string fields;
    append_position(fields, value.end);
    append_le(fields, value.time, 8);
    append_le(fields, value.fingerprint, 8);
    append_le(fields, value.log.size(), 2);
    return stamp_hash_of(fields.append(value.log).append(value.incarnation));
}

}  // namespace detail

// The entries that an id or a replayed position needs: one for each message that it is a part of, and then its own.
// When you write the message, store those that are absent.
template <class Visitor>
void for_each_claim(const stamp& value, const Visitor& visit) {
    if (!value.is_id() && !value.is_replay()) return;
    stamp named = value;
    if (!value.is_id()) named.id = detail::id_of_position(value);
    for (std::size_t level = 0; level + stamp_level_size <= value.parts.size(); level += stamp_level_size) {
        named.parts = value.parts.substr(0, level);
        const std::string contents = std::string(view_of_hash(value.digest)).append(value.parts.substr(level, stamp_part_size));
        visit(id_claim{id_key_of(named), stamp_hash_of(contents), true});
    }
    named.parts = value.parts;
    visit(id_claim{id_key_of(named), value.digest, false});
}

namespace detail {

template <class Lookup>
stamp_verdict judge_claims(const stamp& value, const Lookup& state_of) {
    stamp_verdict verdict = stamp_verdict::fresh;
    // The first shared entry expires before all others. It can be older than the dead letter, hence the margin.
    bool may_have_expired = value.is_id() && !value.is_forced() && value.age > value.retention / 2;
    for_each_claim(value, [&](const id_claim& claim) {
        if (verdict != stamp_verdict::fresh || (claim.is_shared && value.is_revised())) return;
        const claim_state state = state_of(claim);
        if (state == claim_state::other_digest) verdict = claim.is_shared ? stamp_verdict::other_parts : stamp_verdict::other_payload;
        if (state == claim_state::same_digest && !claim.is_shared) verdict = stamp_verdict::duplicate;
        if (state == claim_state::absent && claim.is_shared && may_have_expired) verdict = stamp_verdict::parts_expired;
        may_have_expired = false;
    });
    return verdict;
}

inline stamp_verdict judge_replayed_position(const stamp& value, const committed_set& written) {
    if (written.has_part(value)) return stamp_verdict::duplicate;
    if (value.is_revised()) return stamp_verdict::fresh;
    if (written.has_other_parts(value)) return stamp_verdict::other_parts;
    if (written.lacks_part(value)) return stamp_verdict::fresh;
    if (!written.has_written(value.end)) return written.has_forgotten(value.end) ? stamp_verdict::fresh_unproven : stamp_verdict::fresh;
    if (!value.parts.empty()) return stamp_verdict::parts_written;
    // A source that gives a time or a fingerprint can be restored, and then has another message at this position.
    const bool is_same_message = (value.flags & UINT8_MAX) == MQB_STAMP_REPLAY && value.time == 0 && value.fingerprint == 0;
    return is_same_message ? stamp_verdict::duplicate : stamp_verdict::position_written;
}

}  // namespace detail

// `written` is the set of the stamp's log, or null. `state_of` returns the claim_state of an id_claim. Both include the open transaction.
// An output that remembers refusals turns `fresh` into `refused`, except for a replay and in a route that stops at refusals.
template <class Lookup>
stamp_verdict judge_stamp(const stamp& value, const committed_set* written, const Lookup& state_of) {
    const stamp_verdict of_claims = detail::judge_claims(value, state_of);
    if (of_claims != stamp_verdict::fresh || value.is_id() || written == nullptr) return of_claims;
    if (value.is_replay()) return detail::judge_replayed_position(value, *written);
    if (written->contradicts(value)) return stamp_verdict::reused_position;
    if (value.end <= written->floor()) return stamp_verdict::below_floor;
    if (written->contains(value)) return stamp_verdict::duplicate;
    return written->has_other_parts(value) ? stamp_verdict::other_parts : stamp_verdict::fresh;
}

}  // namespace mqb::sdk
