#include "mirror_progress.hpp"

namespace mqb::sqlx {

namespace {

// The note of a mark is "GENERATION MESSAGES".
std::pair<std::uint64_t, std::uint64_t> counts_in(std::string_view note) {
    const std::size_t space = note.find(' ');
    const auto generation = base::parse_integer<std::uint64_t>(note.substr(0, space));
    const auto messages = base::parse_integer<std::uint64_t>(note.substr(space + 1));
    return {generation.value_or(0), messages.value_or(0)};
}

}  // namespace

std::optional<mirror_progress> mirror_progress::decode(std::string_view text) {
    const std::string bytes = base::from_hex(text).value_or("");
    sdk::detail::stamp_fields fields(bytes);
    mirror_progress stored{fields.number(8), fields.number(8), fields.number(8), fields.position(), fields.position(), {}};
    std::optional<sdk::committed_set> set = sdk::committed_set::decode(fields.rest());
    if (!set || fields.is_truncated()) return {};
    stored.passed = std::move(set.value());
    return stored;
}

// A TEXT column of MySQL holds 64 KiB. With only its floor, a set recognizes fewer repeats.
std::string mirror_progress::encode() const {
    constexpr std::size_t max_set_bytes = 30'000;
    std::string bytes;
    for (const std::uint64_t number : {generation, messages, newest_seconds}) sdk::detail::append_le(bytes, number, 8);
    sdk::detail::append_position(bytes, origin);
    sdk::detail::append_position(bytes, end);
    std::string set = passed.encode();
    if (set.size() > max_set_bytes) {
        sdk::committed_set floor;
        floor.raise_floor(passed.floor());
        set = floor.encode();
    }
    return base::to_hex(bytes + set);
}

void mirror_progress::add(change_place::extent change, bool is_written) {
    if (change.end.low == 0) change.end.low = change.end.high == end.high ? end.low + 1 : 1;
    if (!is_written && change.end <= end) return;
    const sdk::log_position before{change.end.high, change.end.low - 1};
    origin = messages == 0 ? before : std::min(origin, before);
    if (change.end < end) ++generation;
    if (change.end < passed.floor()) passed = {};
    messages = change.end == end ? messages + 1 : 1;
    end = change.end;
    newest_seconds = std::max(newest_seconds, change.seconds);

    const sdk::log_position complete = change.parts.empty() ? end : before;
    if (change.begin == sdk::log_position()) {
        passed.raise_floor(complete);
        if (!change.parts.empty()) passed.add(change.as_stamp());
    } else if (change.begin < complete) {
        passed.add(sdk::position_stamp({}, {}, change.begin, complete, {}));  // parts would pile up above a floor that cannot rise
    }
}

sdk::commit_mark mirror_progress::mark() const { return {.origin = origin, .end = end, .note = sdk::join(generation, ' ', messages)}; }

bool mirror_progress::leads_to(const sdk::commit_mark& mark) const { return counts_in(mark.note).first == generation; }

std::optional<sdk::mark_loss> mirror_progress::loss_of(const sdk::commit_mark& mark) const {
    const auto [marked_generation, marked_messages] = counts_in(mark.note);
    if (std::tie(generation, end, messages) >= std::tie(marked_generation, mark.end, marked_messages)) return {};
    if (messages == 0 || !leads_to(mark)) return sdk::mark_loss{.is_absent = messages == 0};
    const bool is_complete = end < mark.end && end <= passed.floor();
    return sdk::mark_loss{.resume = is_complete ? end : sdk::log_position(end.high, end.low - 1)};
}

}  // namespace mqb::sqlx
