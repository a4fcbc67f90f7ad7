// Tells a redelivery from a new message at an old position, as in a log that was restored and has kept its incarnation.
#pragma once

#include <mqb/sdk/stamp.hpp>

#include <vector>

namespace mqb::sdk {

// Some messages of one log, and the lowest and highest of their ends.
struct position_tally {
    void add(log_position end) noexcept {
        first = count == 0 ? end : std::min(first, end);
        last = std::max(last, end);
        ++count;
    }
    friend bool operator==(const position_tally&, const position_tally&) = default;

    std::uint64_t count = 0;
    log_position first;
    log_position last;
};

// A bounded sample of the messages that an output has written or refused. It is dense at the highest position and thins out below.
// Invariants: samples ascend. No noted message up to a sample is newer than that sample's newest_time.
//
//   encoding := is-reused:u8 skipped:u64 first:u128 last:u128 count:u8 (end:u128 number:u64 newest-time:u64 fingerprint:u64)*
class log_evidence {
public:
    [[nodiscard]] bool is_reused() const noexcept { return is_reused_; }
    void mark_reused() noexcept { is_reused_ = true; }
    // The recent skips that no sample has shown to be right.
    [[nodiscard]] const position_tally& unproven_skips() const noexcept { return skips_; }
    void forget_skips() noexcept { skips_ = {}; }

    [[nodiscard]] bool has_other_fingerprint(const stamp& value) const {
        const sample* const found = sample_from(value.end);
        return found != nullptr && found->end == value.end && found->fingerprint != value.fingerprint;
    }

    // Later samples do not count, because a replica may already have committed messages of the restored log there.
    [[nodiscard]] bool is_too_new(const stamp& value, log_position floor) const {
        if (sample_from(value.end) == nullptr) return false;
        const sample* const found = sample_from(std::max(value.end, floor));
        return value.time > (found != nullptr ? *found : samples_.back()).newest_time;
    }

    void note(const stamp& value, log_position floor) {
        if (value.time == 0 && value.fingerprint == 0) return;
        const sample top = samples_.empty() ? sample{} : samples_.back();
        if (value.end > top.end) {
            if (samples_.size() == max_samples) thin_out(floor);
            samples_.push_back({value.end, top.number + 1, top.newest_time, value.fingerprint});
        }
        for (auto at = samples_.rbegin(); at != samples_.rend() && at->end >= value.end; ++at)
            at->newest_time = std::max(at->newest_time, value.time);
    }

    // Without a time, an equal fingerprint may be a repeated payload, which proves nothing about earlier messages.
    void note_skip(const stamp& value) {
        if (samples_.empty()) return;
        skips_.add(value.end);
        const sample* const found = sample_from(skips_.last);
        if (found != nullptr && found->end == value.end && value.time != 0) forget_skips();
    }

    void encode(std::string& to) const {
        detail::append_le(to, is_reused_ ? 1 : 0, 1);
        detail::append_le(to, skips_.count, 8);
        detail::append_position(to, skips_.first);
        detail::append_position(to, skips_.last);
        detail::append_le(to, samples_.size(), 1);
        for (const sample& entry : samples_) {
            detail::append_position(to, entry.end);
            for (const std::uint64_t field : {entry.number, entry.newest_time, entry.fingerprint}) detail::append_le(to, field, 8);
        }
    }
    [[nodiscard]] bool decode(detail::stamp_fields& fields) {
        const std::uint64_t verdict = fields.number(1);
        is_reused_ = verdict == 1;
        skips_ = {fields.number(8), fields.position(), fields.position()};
        for (std::uint64_t left = fields.number(1); left > 0; --left) {
            const sample entry{fields.position(), fields.number(8), fields.number(8), fields.number(8)};
            if (!samples_.empty() && entry.end <= samples_.back().end) return false;
            samples_.push_back(entry);
        }
        return verdict <= 1 && samples_.size() <= max_samples && !fields.is_truncated();
    }
    friend bool operator==(const log_evidence&, const log_evidence&) = default;

private:
    static constexpr std::size_t max_samples = 40;
    static constexpr std::size_t max_kept_samples = 32;

    struct sample {
        log_position end;
        std::uint64_t number = 0;  // counts the messages that were the highest when they were noted
        std::uint64_t newest_time = 0;
        std::uint64_t fingerprint = 0;
        friend bool operator==(const sample&, const sample&) = default;
    };

    [[nodiscard]] const sample* sample_from(log_position end) const {
        if (samples_.empty() || samples_.back().end < end) return nullptr;
        return &*std::ranges::lower_bound(samples_, end, {}, &sample::end);
    }

    // Keeps the last odd multiple of each power of two, and the sample that is_too_new() needs for the floor.
    void thin_out(log_position floor) {
        const sample* const at_floor = sample_from(floor);
        const log_position pinned = at_floor != nullptr ? at_floor->end : log_position{};
        const std::uint64_t top = samples_.back().number;
        std::erase_if(samples_, [&](const sample& entry) {
            const std::uint64_t lowest_bit = entry.number & (~entry.number + 1);
            return entry.end != pinned && (top - entry.number) / 2 >= lowest_bit;
        });
        while (samples_.size() > max_kept_samples) samples_.erase(samples_.begin());
    }

    std::vector<sample> samples_;
    position_tally skips_;
    bool is_reused_ = false;
};

}  // namespace mqb::sdk
