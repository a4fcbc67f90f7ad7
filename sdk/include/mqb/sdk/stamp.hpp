// Reads and writes the stamps of exactly-once delivery. <mqb/stamp.h> defines the fields.
#pragma once

#include <mqb/stamp.h>
#include <mqb/sdk/context.hpp>
#include <mqb/sdk/metadata.hpp>
#include <mqb/sdk/stamp_hash.hpp>

#include <algorithm>
#include <chrono>
#include <compare>
#include <cstring>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>

namespace mqb::sdk {

// A 128-bit position in a log. A plain offset converts to it.
struct log_position {
    constexpr log_position() noexcept = default;
    constexpr log_position(std::uint64_t offset) noexcept : low(offset) {}
    constexpr log_position(std::uint64_t upper, std::uint64_t lower) noexcept : high(upper), low(lower) {}
    [[nodiscard]] constexpr log_position next() const noexcept { return {low == UINT64_MAX ? high + 1 : high, low + 1}; }
    friend constexpr auto operator<=>(const log_position&, const log_position&) = default;

    std::uint64_t high = 0;
    std::uint64_t low = 0;
};

// Borrows its texts.
struct stamp {
    [[nodiscard]] bool is_id() const noexcept { return kind == MQB_STAMP_ID; }
    [[nodiscard]] bool is_replay() const noexcept { return (flags & MQB_STAMP_REPLAY) != 0; }
    [[nodiscard]] bool is_forced() const noexcept { return (flags & MQB_STAMP_FORCED) != 0; }
    // The operator has edited the dead letter, and vouches that it holds only what is missing.
    [[nodiscard]] bool is_revised() const noexcept { return is_forced() && (flags & MQB_STAMP_EDITED) != 0; }

    std::uint32_t kind = MQB_STAMP_POSITION;
    std::uint16_t flags = 0;
    std::chrono::duration<std::uint64_t, std::milli> age{};  // of a replay
    std::string_view parts;                                  // eight bytes for each level; empty for a whole message
    // Of a position stamp.
    std::string_view log;
    std::string_view incarnation;
    log_position begin;
    log_position end;
    log_position floor;
    std::uint64_t time = 0;
    std::uint64_t fingerprint = 0;
    // Of an id stamp.
    stamp_hash id{};
    stamp_hash digest{};
    std::chrono::milliseconds retention{};
};

inline constexpr std::size_t stamp_part_size = 4;
inline constexpr std::size_t stamp_level_size = 2 * stamp_part_size;
// Adding this to the current time overflows no clock.
inline constexpr std::chrono::milliseconds max_stamp_retention = std::chrono::years(100);

inline stamp position_stamp(std::string_view log, std::string_view incarnation, log_position begin, log_position end, log_position floor,
                            std::uint64_t time = 0, std::uint64_t fingerprint = 0) noexcept {
    stamp result;
    result.log = log;
    result.incarnation = incarnation;
    result.begin = begin;
    result.end = end;
    result.floor = floor;
    result.time = time;
    result.fingerprint = fingerprint;
    return result;
}

// Extends a fingerprint by one field of a message. It is fast, and does not resist chosen inputs. Outputs store it, so it never changes.
inline std::uint64_t extend_fingerprint(std::uint64_t fingerprint, std::string_view field) noexcept {
    const auto absorb = [&](std::uint64_t word) { fingerprint = std::rotl((fingerprint ^ word) * 0x9e3779b97f4a7c15U, 29); };
    const auto* at = reinterpret_cast<const std::uint8_t*>(field.data());
    std::size_t left = field.size();
    absorb(left + 1);
    for (; left >= 8; left -= 8, at += 8) {
        std::uint64_t word = 0;
        std::memcpy(&word, at, 8);
        absorb(std::endian::native == std::endian::little ? word : mqb_get_le(at, 8));
    }
    absorb(mqb_get_le(at, static_cast<int>(left)));
    return fingerprint;
}

inline stamp id_stamp(std::string_view id, std::string_view payload, std::chrono::milliseconds retention) noexcept {
    stamp result;
    result.kind = MQB_STAMP_ID;
    result.id = stamp_hash_of(id);
    result.digest = stamp_hash_of(payload);
    result.retention = std::min(retention, max_stamp_retention);
    return result;
}

// The key under which an output stores an id stamp. Each part has its own.
inline stamp_hash id_key_of(const stamp& value) {
    return value.parts.empty() ? value.id : stamp_hash_of(std::string(view_of_hash(value.id)).append(value.parts));
}

namespace detail {

inline void append_le(std::string& to, std::uint64_t value, std::size_t size) {
    std::array<std::uint8_t, 8> bytes{};
    mqb_put_le(bytes.data(), value, 8);
    to.append(reinterpret_cast<const char*>(bytes.data()), size);
}

inline void append_position(std::string& to, log_position position) {
    append_le(to, position.low, 8);
    append_le(to, position.high, 8);
}

// Reading past the end gives zeros and sets is_truncated().
class stamp_fields {
public:
    explicit stamp_fields(std::string_view bytes) noexcept : rest_(bytes) {}
    [[nodiscard]] bool is_truncated() const noexcept { return is_truncated_; }
    [[nodiscard]] std::string_view rest() const noexcept { return rest_; }

    std::string_view bytes(std::size_t size) noexcept {
        if (size > rest_.size()) is_truncated_ = true;
        if (is_truncated_) return {};
        const std::string_view field(rest_.data(), size);
        rest_.remove_prefix(size);
        return field;
    }
    std::uint64_t number(std::size_t size) noexcept {
        const std::string_view field = bytes(size);
        return mqb_get_le(reinterpret_cast<const std::uint8_t*>(field.data()), static_cast<int>(field.size()));
    }
    log_position position() noexcept {
        const std::uint64_t low = number(8);
        return {number(8), low};
    }
    stamp_hash hash() noexcept {
        stamp_hash result{};
        std::ranges::copy(bytes(result.size()), reinterpret_cast<char*>(result.data()));
        return result;
    }

private:
    std::string_view rest_;
    bool is_truncated_ = false;
};

inline bool read_position_stamp(stamp_fields& fields, stamp& to) noexcept {
    const std::size_t log_size = fields.number(2);
    const std::size_t incarnation_size = fields.number(2);
    to.begin = fields.position();
    to.end = fields.position();
    to.floor = fields.position();
    to.time = fields.number(8);
    to.fingerprint = fields.number(8);
    to.log = fields.bytes(log_size);
    to.incarnation = fields.bytes(incarnation_size);
    return !to.log.empty() && to.begin < to.end;
}

inline bool read_id_stamp(stamp_fields& fields, stamp& to) noexcept {
    const std::uint64_t reserved = fields.number(4);
    to.id = fields.hash();
    to.digest = fields.hash();
    const std::uint64_t retention = std::min(fields.number(8), static_cast<std::uint64_t>(max_stamp_retention.count()));
    to.retention = std::chrono::milliseconds(static_cast<std::int64_t>(retention));
    return reserved == 0 && retention != 0;
}

inline bool requires_flag(const context& creation, std::uint32_t flag) noexcept {
    return MQB_HAS(mqb_create, &creation.raw().call, required_flags) && (creation.raw().required_flags & flag) != 0;
}

}  // namespace detail

// Whether the route asks for a role. Promise it with `set(MQB_GIVES_STAMPS)` or `set(MQB_COMMITS_STAMPS)`.
inline bool must_give_stamps(const context& creation) noexcept { return detail::requires_flag(creation, MQB_GIVES_STAMPS); }
inline bool must_commit_stamps(const context& creation) noexcept { return detail::requires_flag(creation, MQB_COMMITS_STAMPS); }

// Nothing: the bytes are not a valid stamp.
inline std::optional<stamp> decode_stamp(std::string_view bytes) noexcept {
    detail::stamp_fields fields(bytes);
    stamp result;
    result.kind = static_cast<std::uint32_t>(fields.number(2));
    result.flags = static_cast<std::uint16_t>(fields.number(2));
    if (result.kind != MQB_STAMP_POSITION && result.kind != MQB_STAMP_ID) return std::nullopt;
    const bool is_valid = result.is_id() ? detail::read_id_stamp(fields, result) : detail::read_position_stamp(fields, result);
    if (result.is_replay()) result.age = decltype(result.age)(fields.number(8));
    result.parts = fields.rest();
    if (!is_valid || fields.is_truncated() || result.parts.size() % stamp_part_size != 0) return std::nullopt;
    return result;
}

// Nothing: the message has no valid stamp.
inline std::optional<stamp> stamp_of(metadata_view metadata) noexcept {
    mqb_meta entry{};
    if (mqb_meta_get(&metadata.raw(), text_of(MQB_STAMP_KEY), &entry) != 1 || entry.type != MQB_STAMP_TYPE) return std::nullopt;
    return decode_stamp(view(entry.value));
}

// Encodes stamps in a buffer that it reuses. A `Target` is a metadata_block or the message of a batch.
class stamp_writer {
public:
    // Valid until the next call.
    std::string_view encode(const stamp& value) {
        bytes_.clear();
        detail::append_le(bytes_, value.kind, 2);
        detail::append_le(bytes_, value.flags, 2);
        if (value.is_id())
            append_id(value);
        else
            append_position(value);
        if (value.is_replay()) detail::append_le(bytes_, value.age.count(), 8);
        return bytes_.append(value.parts);
    }
    // Call it after adding the metadata that came from the peer.
    template <class Target>
    void write(Target&& to, const stamp& value) {
        to.put_entry(MQB_STAMP_TYPE, MQB_STAMP_KEY, encode(value));
    }
    // Stamps one of the messages that are made of `whole`. `contents` is a fingerprint of all of them.
    template <class Target>
    void write_part(Target&& to, const stamp& whole, std::uint32_t index, std::uint64_t contents) {
        encode(whole);
        detail::append_le(bytes_, contents ^ (contents >> 32U), stamp_part_size);
        detail::append_le(bytes_, index, stamp_part_size);
        to.put_entry(MQB_STAMP_TYPE, MQB_STAMP_KEY, bytes_);
    }

private:
    void append_id(const stamp& value) {
        detail::append_le(bytes_, 0, 4);
        bytes_.append(view_of_hash(value.id)).append(view_of_hash(value.digest));
        detail::append_le(bytes_, static_cast<std::uint64_t>(value.retention.count()), 8);
    }
    void append_position(const stamp& value) {
        if (value.log.size() > UINT16_MAX || value.incarnation.size() > UINT16_MAX)
            throw std::length_error("the name and the incarnation of a log may each have at most 65535 bytes");
        detail::append_le(bytes_, value.log.size(), 2);
        detail::append_le(bytes_, value.incarnation.size(), 2);
        for (const log_position position : {value.begin, value.end, value.floor}) detail::append_position(bytes_, position);
        detail::append_le(bytes_, value.time, 8);
        detail::append_le(bytes_, value.fingerprint, 8);
        bytes_.append(value.log).append(value.incarnation);
    }

    std::string bytes_;
};

// The floor of one log, for an input. It advances only over settled intervals that touch, so it stops at a message that is in flight,
// was returned or went to another replica. Where gaps can stay, call raise() with the source's own acknowledged position.
class floor_tracker {
public:
    explicit floor_tracker(log_position start = {}) noexcept : floor_(start) {}
    [[nodiscard]] log_position floor() const noexcept { return floor_; }

    // The messages of this interval were acknowledged or rejected.
    void settle(log_position begin, log_position end) {
        if (begin <= floor_) {
            raise(end);
            return;
        }
        const auto after = settled_.upper_bound(begin);
        if (after != settled_.begin() && begin <= std::prev(after)->second)
            std::prev(after)->second = std::max(std::prev(after)->second, end);
        else
            settled_.emplace_hint(after, begin, end);
    }
    // Every message up to `floor` is finally settled.
    void raise(log_position floor) noexcept {
        floor_ = std::max(floor_, floor);
        while (!settled_.empty() && settled_.begin()->first <= floor_) {
            floor_ = std::max(floor_, settled_.begin()->second);
            settled_.erase(settled_.begin());
        }
    }

private:
    log_position floor_;
    std::map<log_position, log_position> settled_;  // begin to end; every begin is above the floor
};

}  // namespace mqb::sdk
