// Finds the objects that have not been read, and downloads them in order, a few chunks ahead.
#pragma once

#include "formats/reader.hpp"
#include "progress.hpp"
#include "selection.hpp"

#include <deque>

namespace mqb::object_store {

// Threads: one. Errors: as for bucket.
class object_feed {
public:
    static constexpr std::size_t chunk_bytes = 4 << 20;

    // `with` and `from` must outlive it. `start` is what counts as read. With `reads_ranges`, a large object is not downloaded ahead.
    object_feed(sdk::host_ref host, const config& with, selection& from, progress start, bool reads_ranges, std::uint64_t byte_budget);

    // The next object, or null if there is none now. It lists at most one page.
    const object_info* next(bool drains);
    // The bytes of that object. Throws object_changed.
    std::size_t read_at(std::uint64_t offset, std::span<char> buffer);
    std::string range(std::uint64_t offset, std::size_t size);
    // The chunk that begins there, of an object that is prefetched. It is valid until the next read.
    std::string_view chunk_at(std::uint64_t offset);
    void pop();
    // After its removal, so that an upload of the same bytes is read too.
    void forget(const object_info& object) { listed_.forget(object); }
    bool is_prefetched() const noexcept { return queue_.front().is_prefetched; }
    // Of what has been read, which may not be settled yet.
    object_marks& marks() noexcept { return listed_.marks(); }
    // Whether the object is not downloaded, because of its size.
    bool is_too_large(const object_info& object) const noexcept { return object.size > max_object_bytes_; }

    // After next() has returned null: how long until it may find something.
    std::chrono::milliseconds pause() const noexcept;
    // Whether a listing from the first key has found nothing new.
    bool is_caught_up() const noexcept { return is_caught_up_; }
    // Once, when everything that a complete listing found has been popped.
    std::optional<progress::survey> take_survey() noexcept;
    // The size of what has been listed and not popped.
    std::uint64_t waiting_bytes() const noexcept;

private:
    // A listing can omit an object while it is overwritten, so one counts as deleted only after it has been absent for this long.
    static constexpr std::chrono::milliseconds deletion_delay{500};

    // `chunks` follow `current` without a gap, and end at `requested`.
    struct waiting {
        object_info object;
        bool is_prefetched;
        std::uint64_t requested = 0;
        std::deque<bucket::pending_read> chunks = {};
        std::string current = {};
        std::uint64_t current_offset = 0;
    };
    struct pass {
        std::string after;
        key_bounds earlier_keys;
        object_marks::key_set unlisted;  // the marked objects that it has not seen yet
        std::string continuation = {};
        std::size_t scanned = 0, listed = 0, found = 0;
        std::int64_t newest_ms = 0;
        std::size_t marked = 0;    // of those found
        std::size_t unmarked = 0;  // of those found among `earlier_keys` that should continue an earlier version
        std::string unmarked_key = {};
    };

    void list_page(pass& current, bool drains);
    void count_found(pass& current, const object_info& object, bool has_mark) const;
    void report_unmarked(const pass& complete);
    object_marks::key_set confirm_deletions(const object_marks::key_set& unlisted, broker::clock::time_point now);
    void report_no_objects() const;
    bool can_prefetch(const object_info& object) const noexcept;
    void prefetch();
    void advance_to(waiting& entry, std::uint64_t offset);

    sdk::host_ref host_;
    const config& config_;
    selection& objects_;
    const std::uint64_t max_object_bytes_;
    const bool reads_ranges_;
    const std::size_t max_chunks_;  // that are downloaded at once
    progress listed_;
    std::deque<waiting> queue_;
    std::optional<pass> pass_;
    std::unordered_map<std::uint64_t, broker::clock::time_point> absent_since_;  // of marked objects that do not count as deleted yet
    std::int64_t newest_ms_ = 0;                                                 // of the passes that have ended
    std::optional<progress::survey> survey_;
    broker::clock::time_point next_poll_, next_rescan_;
    bool is_caught_up_ = false;
    bool has_reported_unmarked_ = false;
};

}  // namespace mqb::object_store
