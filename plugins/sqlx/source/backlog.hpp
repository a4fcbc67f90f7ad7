// Messages that were read from the database and that the route has not taken yet.
#pragma once

#include "source.hpp"
#include "transaction_stamps.hpp"

namespace mqb::sqlx {

// Numbers the messages. Threads: one.
class backlog {
public:
    backlog() = default;
    explicit backlog(std::size_t max_bytes) noexcept : max_bytes_(max_bytes) {}

    // Whether a reader that prefers pages of this size may add another message.
    bool has_room(std::size_t page_bytes) const noexcept { return bytes() < std::min(page_bytes, max_bytes_); }
    // A payload with null data is a tombstone.
    void push(std::string_view payload, sdk::metadata_view metadata, const sdk::message_id& id, std::string position = {}) {
        const std::string_view stamp = stamps_.next();
        if (to_skip_ > 0) return void(--to_skip_);
        entries_.push_back(
            {bytes_.size(), payload.size(), metadata.raw().size, stamp.size(), id, std::move(position), payload.data() == nullptr});
        bytes_.append(payload).append(sdk::view(metadata.raw())).append(stamp);
    }
    // A redelivered transaction need not have the same markers, so skip() does not count them.
    void push_marker(sdk::metadata_view metadata, const sdk::message_id& id) {
        markers_.push_back(end());
        entries_.push_back({bytes_.size(), 0, metadata.raw().size, 0, id, {}, true});
        bytes_.append(sdk::view(metadata.raw()));
    }
    // How many of the messages with numbers in [first, last) count for skip().
    std::uint64_t count_changes(std::uint64_t first, std::uint64_t last) const noexcept {
        if (last <= first) return 0;
        const auto markers = std::ranges::lower_bound(markers_, last) - std::ranges::lower_bound(markers_, first);
        return last - first - static_cast<std::uint64_t>(markers);
    }
    // count_changes() will not be asked about earlier messages.
    void forget_before(std::uint64_t number) noexcept { markers_.erase(markers_.begin(), std::ranges::lower_bound(markers_, number)); }
    transaction_stamps& stamps() noexcept { return stamps_; }
    // Discards this many of the next messages.
    void skip(std::uint64_t count) noexcept { to_skip_ = count; }
    // The position of the last message, which the route must not have taken.
    std::string& last_position() noexcept { return entries_.back().position; }

    void move_to(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
        if (entries_.empty()) return free_if_idle();
        last_use_ = broker::clock::now();
        for (; next_ < entries_.size() && to.takes(call, entries_[next_].payload_size); ++next_) {
            entry& one = entries_[next_];
            const std::string_view rest = std::string_view(bytes_).substr(one.offset);
            const sdk::metadata_view metadata(sdk::borrowed(rest.substr(one.payload_size, one.metadata_size)));
            sdk::added_message message = one.is_tombstone ? to.add_null() : to.add(rest.substr(0, one.payload_size));
            message.id(one.id.data()).lane(lane_).metadata(metadata);
            if (one.stamp_size > 0)
                message.put_entry(MQB_STAMP_TYPE, MQB_STAMP_KEY, rest.substr(one.payload_size + one.metadata_size, one.stamp_size));
            receipts.push_back({taken_++, std::move(one.position)});
        }
        if (next_ == entries_.size()) drop_entries();
    }

    // Forgets the waiting messages, and disowns those that the route has.
    void reset() noexcept {
        drop_entries();
        first_current_ = taken_;
        to_skip_ = 0;
        stamps_ = {};
    }
    // A lane ends when the route frees one of its messages unsettled.
    void end_lane() noexcept { ++lane_; }
    bool is_current(const receipt& of) const noexcept { return of.number >= first_current_; }

    std::size_t size() const noexcept { return entries_.size() - next_; }
    std::size_t bytes() const noexcept { return bytes_.size(); }
    // The number that the next pushed message gets.
    std::uint64_t end() const noexcept { return taken_ + size(); }

private:
    struct entry {
        std::size_t offset, payload_size, metadata_size, stamp_size;
        sdk::message_id id;
        std::string position;
        bool is_tombstone;
    };

    void free_if_idle() noexcept {
        if (broker::clock::now() - last_use_ < std::chrono::seconds(1)) return;
        std::string().swap(bytes_);
        std::vector<entry>().swap(entries_);
    }
    void drop_entries() noexcept {
        constexpr std::size_t max_kept_capacity = 16 << 20;
        if (bytes_.capacity() > max_kept_capacity) std::string().swap(bytes_);
        bytes_.clear();
        entries_.clear();
        next_ = 0;
    }

    std::size_t max_bytes_ = SIZE_MAX;
    broker::clock::time_point last_use_;
    transaction_stamps stamps_;
    std::string bytes_;
    std::vector<entry> entries_;
    std::vector<std::uint64_t> markers_;  // their numbers
    std::size_t next_ = 0;
    std::uint64_t taken_ = 0, first_current_ = 0, to_skip_ = 0, lane_ = 0;
};

}  // namespace mqb::sqlx
