// What an output has committed of one incarnation of one log.
#pragma once

#include <mqb/sdk/log_evidence.hpp>

#include <utility>

namespace mqb::sdk {

namespace detail {

// Intervals that neither overlap nor touch.
class interval_set {
public:
    [[nodiscard]] std::size_t size() const noexcept { return begins_.size(); }
    // Whether the set has the last position of an interval with this end.
    [[nodiscard]] bool covers(log_position end) const {
        const auto found = begins_.lower_bound(end);
        return found != begins_.end() && found->second < end;
    }
    void add(log_position begin, log_position end) {
        auto at = begins_.lower_bound(begin);
        for (; at != begins_.end() && at->second <= end; at = begins_.erase(at)) {
            begin = std::min(begin, at->second);
            end = std::max(end, at->first);
        }
        begins_.emplace_hint(at, end, begin);
    }
    [[nodiscard]] log_position lowest_end() const { return begins_.begin()->first; }
    [[nodiscard]] log_position lowest_begin() const { return begins_.empty() ? log_position() : begins_.begin()->second; }
    [[nodiscard]] log_position highest_end() const { return begins_.empty() ? log_position() : begins_.rbegin()->first; }
    // How far the set continues from `start` without a hole.
    [[nodiscard]] log_position run_end(log_position start) const {
        const auto found = begins_.upper_bound(start);
        return found != begins_.end() && found->second <= start ? found->first : start;
    }
    void drop_up_to(log_position floor) { begins_.erase(begins_.begin(), begins_.upper_bound(floor)); }

    void encode(std::string& to) const {
        append_le(to, begins_.size(), 4);
        for (const auto& [end, begin] : begins_) {
            append_position(to, begin);
            append_position(to, end);
        }
    }
    [[nodiscard]] bool decode(stamp_fields& fields) {
        for (std::uint64_t left = fields.number(4); left > 0; --left) {
            const log_position begin = fields.position();
            const log_position end = fields.position();
            if (end <= begin || (!begins_.empty() && begin <= begins_.rbegin()->first)) return false;
            begins_.emplace_hint(begins_.end(), end, begin);
        }
        return !fields.is_truncated();
    }
    friend bool operator==(const interval_set&, const interval_set&) = default;

private:
    std::map<log_position, log_position> begins_;  // by end
};

}  // namespace detail

// Takes position stamps. Change a copy during a transaction, and discard the copy unless the commit succeeds.
//
//   encoding  := version:u8 floor:u128 intervals count:u32 (end:u128 path-size:u32 path intervals)* log_evidence history
//   history   := forgotten:u128 intervals
//   intervals := count:u32 (begin:u128 end:u128)*     little-endian, ascending
class committed_set {
public:
    [[nodiscard]] log_position floor() const noexcept { return floor_; }
    // The number of intervals and split messages above the floor.
    [[nodiscard]] std::size_t size() const noexcept { return messages_.size() + parts_.size(); }

    [[nodiscard]] bool contains(const stamp& value) const { return value.end <= floor_ || messages_.covers(value.end) || has_part(value); }

    // Parts are known only above the floor.
    [[nodiscard]] bool has_part(const stamp& value) const {
        if (value.parts.empty()) return false;
        const auto siblings = parts_.find(parent_of(value));
        return siblings != parts_.end() && siblings->second.covers(index_of(value).next());
    }
    [[nodiscard]] bool lacks_part(const stamp& value) const { return !value.parts.empty() && !contains(value); }
    // The message was split into other contents before, so the indexes cannot be compared.
    [[nodiscard]] bool has_other_parts(const stamp& value) const {
        if (parts_.empty()) return false;
        for (std::size_t level = 0; level <= value.parts.size(); level += stamp_level_size) {
            const parent whole(value.end, value.parts.substr(0, level));
            stamp ancestor = value;
            ancestor.parts = whole.second;
            if (level < value.parts.size() && has_part(ancestor)) return true;
            const auto known = parts_.upper_bound(whole);
            if (known == parts_.end()) return false;
            const auto& [end, path] = known->first;
            if (end != value.end || !path.starts_with(whole.second)) return false;
            if (path.compare(level, stamp_part_size, value.parts.substr(level, stamp_part_size)) != 0) return true;
        }
        return false;
    }

    // For replays: the message was written, at least in part. Below the floor, only the newest intervals are known.
    [[nodiscard]] bool has_written(log_position end) const { return history_.covers(end) || messages_.covers(end); }
    [[nodiscard]] bool has_forgotten(log_position end) const noexcept { return end <= std::min(forgotten_, floor_); }

    // Every written message ends above the origin, and none above the top.
    [[nodiscard]] log_position origin() const { return forgotten_ == log_position() ? history_.lowest_begin() : log_position(); }
    [[nodiscard]] log_position top() const { return history_.highest_end(); }
    // How far all messages after `start` are settled, or are known to be written.
    [[nodiscard]] log_position settled_run_end(log_position start) const { return messages_.run_end(std::max(start, floor_)); }
    [[nodiscard]] log_position written_run_end(log_position start) const { return history_.run_end(start); }

    // The log has reused positions. Ask before add(). Then settle nothing: commit mark_reused() and stop the route.
    [[nodiscard]] bool contradicts(const stamp& value) const {
        if (evidence_.is_reused() || evidence_.has_other_fingerprint(value)) return true;
        return evidence_.is_too_new(value, floor_) && contains(value);
    }
    // From now on every stamp is contradicted, because the next host may get only messages that show nothing.
    void mark_reused() noexcept { evidence_.mark_reused(); }
    [[nodiscard]] const position_tally& unproven_skips() const noexcept { return evidence_.unproven_skips(); }

    // Records the message, then its floor. False: it is a duplicate, and must not be written.
    bool add(const stamp& value) {
        const bool is_new = !contains(value);
        if (is_new) insert(value);
        if (is_new) add_to_history(value);
        if (is_new && value.floor > floor_) evidence_.forget_skips();
        if (!is_new) evidence_.note_skip(value);
        raise_floor(value.floor);
        return is_new;
    }

    // Records a replay that is written, so that a redelivery is skipped. A revised dead letter stands for the whole message.
    void add_replay(stamp value) {
        if (contradicts(value)) return;
        if (value.is_revised()) value.parts = {};
        if (!contains(value)) insert(value);
        if (value.parts.empty()) add_to_history(value);
    }

    // The message is not written, but the floor will pass it, and its redelivery must not look new then.
    void note_refusal(const stamp& value) {
        evidence_.note(value, floor_);
        raise_floor(value.floor);
    }

    void raise_floor(log_position floor) {
        if (floor <= floor_) return;
        floor_ = floor;
        messages_.drop_up_to(floor);
        while (!parts_.empty() && parts_.begin()->first.first <= floor) parts_.erase(parts_.begin());
    }

    [[nodiscard]] std::string encode() const {
        std::string bytes;
        detail::append_le(bytes, version, 1);
        detail::append_position(bytes, floor_);
        messages_.encode(bytes);
        detail::append_le(bytes, parts_.size(), 4);
        for (const auto& [key, indexes] : parts_) {
            detail::append_position(bytes, key.first);
            detail::append_le(bytes, key.second.size(), 4);
            bytes += key.second;
            indexes.encode(bytes);
        }
        evidence_.encode(bytes);
        detail::append_position(bytes, forgotten_);
        history_.encode(bytes);
        return bytes;
    }

    // Nothing: the bytes are damaged or of a later version. Stop the route then, because an empty set would write duplicates.
    [[nodiscard]] static std::optional<committed_set> decode(std::string_view bytes) {
        detail::stamp_fields fields(bytes);
        if (fields.number(1) != version) return std::nullopt;
        committed_set result;
        result.floor_ = fields.position();
        if (!result.messages_.decode(fields) || !result.decode_parts(fields)) return std::nullopt;
        if (!result.evidence_.decode(fields)) return std::nullopt;
        result.forgotten_ = fields.position();
        if (!result.history_.decode(fields) || !fields.rest().empty()) return std::nullopt;
        return result;
    }

    friend bool operator==(const committed_set&, const committed_set&) = default;

private:
    static constexpr std::uint8_t version = 1;
    static constexpr std::size_t max_history_intervals = 64;
    using parent = std::pair<log_position, std::string>;  // the end of a message, and a part path without its last index

    static parent parent_of(const stamp& part) {
        return {part.end, std::string(part.parts.substr(0, part.parts.size() - stamp_part_size))};
    }
    static log_position index_of(const stamp& part) {
        return detail::stamp_fields(part.parts.substr(part.parts.size() - stamp_part_size)).number(stamp_part_size);
    }

    void insert(const stamp& value) {
        if (value.parts.empty())
            messages_.add(value.begin, value.end);
        else
            parts_[parent_of(value)].add(index_of(value), index_of(value).next());
        evidence_.note(value, floor_);
    }

    void add_to_history(const stamp& value) {
        history_.add(value.begin, value.end);
        if (history_.size() <= max_history_intervals) return;
        forgotten_ = std::max(forgotten_, history_.lowest_end());
        history_.drop_up_to(history_.lowest_end());
    }

    [[nodiscard]] bool decode_parts(detail::stamp_fields& fields) {
        for (std::uint64_t left = fields.number(4); left > 0; --left) {
            const log_position end = fields.position();
            const parent key(end, fields.bytes(fields.number(4)));
            if (!parts_.empty() && key <= parts_.rbegin()->first) return false;
            if (!parts_[key].decode(fields)) return false;
        }
        return !fields.is_truncated();
    }

    log_position floor_;
    detail::interval_set messages_;
    std::map<parent, detail::interval_set> parts_;
    log_evidence evidence_;
    detail::interval_set history_;
    log_position forgotten_;  // the highest end that history_ has dropped
};

}  // namespace mqb::sdk
