#include "object_feed.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::object_store {

using std::chrono::milliseconds;

object_feed::object_feed(sdk::host_ref host, const config& with, selection& from, progress start, bool reads_ranges,
                         std::uint64_t byte_budget)
    : host_(host), config_(with), objects_(from),
      max_object_bytes_(with.max_object_bytes.value_or(with.encryption ? 256 << 20 : UINT64_MAX)), reads_ranges_(reads_ranges),
      max_chunks_(std::clamp<std::uint64_t>(byte_budget / 2 / chunk_bytes, 1, 4)), listed_(std::move(start)) {}

const object_info* object_feed::next(bool drains) {
    if (queue_.empty()) {
        const auto now = broker::clock::now();
        if (!pass_ && ((drains && absent_since_.empty()) || now >= next_poll_))
            pass_ = pass{drains || now >= next_rescan_ ? "" : listed_.last_key(), listed_.keys(), marks().keys()};
        if (pass_) list_page(*pass_, drains);
    }
    return queue_.empty() ? nullptr : &queue_.front().object;
}

void object_feed::list_page(pass& current, bool drains) {
    constexpr std::size_t cheap_listing = 1000;
    selection::page page = objects_.list(current.after, current.continuation);
    current.scanned += page.scanned;
    current.listed += page.objects.size();
    current.continuation = std::move(page.continuation);
    for (object_info& object : page.objects) {
        current.newest_ms = std::max(current.newest_ms, object.modified_ms);
        const std::uint64_t key = digest_of(object.key);
        current.unlisted.erase(key);
        absent_since_.erase(key);
        if (listed_.has_read(object, current.earlier_keys)) continue;
        listed_.add(object);
        const std::optional<object_mark> mark = marks().find(key);
        count_found(current, object, mark.has_value());
        const bool skips_start = object.is_append_only() && mark && mark->line_offset > 0;
        const bool prefetches = can_prefetch(object) && !skips_start;
        queue_.push_back({std::move(object), prefetches});
    }
    is_caught_up_ = page.is_complete && current.after.empty() && current.found == 0;
    if (!page.is_complete) return;
    const auto now = broker::clock::now();
    if (current.after.empty()) {
        if (current.listed == 0 && drains) report_no_objects();
        report_unmarked(current);
        const bool had_absences = !absent_since_.empty();
        object_marks::key_set deleted = confirm_deletions(current.unlisted, now);
        if (!absent_since_.empty()) is_caught_up_ = false;
        // The store's clock had reached this time before the pass began, so the pass saw every object that is older by the margin.
        survey_ = {newest_ms_ - progress::margin_ms, current.listed + absent_since_.size(), std::move(deleted)};
        survey_->unlisted_undecodable = listed_.undecodable_keys();  // add() has removed those that were listed
        if (current.listed > listed_.known_objects() && !config_.removes_objects())
            broker::report_gap(
                host_,
                sdk::join(
                    current.listed - listed_.known_objects(), " objects in ", config_.url,
                    " are not read, because they appeared with an old modification time and a key before the position; write them again"));
        listed_.adopt(*survey_);
        next_rescan_ = now + milliseconds(current.scanned < cheap_listing ? 0 : config_.rescan_interval_ms);
        if (!had_absences && !absent_since_.empty()) next_rescan_ = std::min(next_rescan_, now + deletion_delay);
    }
    // If delivered objects are removed, no object counts as read because of its age, so the horizon stays at its start.
    if (!config_.removes_objects()) newest_ms_ = std::max(newest_ms_, current.newest_ms);
    next_poll_ = now + milliseconds(current.found > 0 ? 0 : config_.poll_interval_ms);
    if (current.after.empty() && !absent_since_.empty()) next_poll_ = std::min(next_poll_, now + deletion_delay);
    pass_.reset();
}

object_marks::key_set object_feed::confirm_deletions(const object_marks::key_set& unlisted, broker::clock::time_point now) {
    if (config_.removes_objects()) return unlisted;
    const auto earlier = std::exchange(absent_since_, {});
    object_marks::key_set deleted;
    for (const std::uint64_t key : unlisted) {
        const auto since = earlier.contains(key) ? earlier.at(key) : now;
        if (now - since >= deletion_delay)
            deleted.insert(key);
        else
            absent_since_.emplace(key, since);
    }
    return deleted;
}

void object_feed::count_found(pass& current, const object_info& object, bool has_mark) const {
    const bool is_automatic = config_.on_change == change_policy::by_store && object.is_append_only();
    const bool should_continue = is_automatic || config_.on_change == change_policy::continue_reading;
    ++current.found;
    if (has_mark) {
        ++current.marked;
    } else if (should_continue && current.earlier_keys.contains(object.key)) {
        ++current.unmarked;
        current.unmarked_key = object.key;
    }
}

// Without a mark, a changed object looks like a new one, except that the number of objects has not grown.
void object_feed::report_unmarked(const pass& complete) {
    const std::uint64_t explained = complete.listed + complete.marked + complete.unlisted.size();
    if (listed_.known_objects() <= explained) return;
    const std::uint64_t changed = listed_.known_objects() - explained;
    if (changed > complete.unmarked || std::exchange(has_reported_unmarked_, true)) return;
    host_.warning("objects without a saved digest seem to have changed, and are delivered again in full: ", changed, " of the ",
                  complete.unmarked, " found up to ", objects_.store().url_of(complete.unmarked_key),
                  ". If as many others were deleted instead, nothing is repeated");
}

void object_feed::report_no_objects() const {
    if (config_.must_exist.value_or(false) && listed_.last_key().empty() && !objects_.has_empty_object())
        throw sdk::bad_config("url: there is no object at or below ", config_.url, "; correct the name, or set must_exist: false");
    if (config_.removes_objects()) return;
    host_.warning("there are no objects below ", config_.url, ", and none with content matches it as a name or a pattern");
}

bool object_feed::can_prefetch(const object_info& object) const noexcept {
    if (config_.is_whole() && object.size > config_.max_record_bytes) return false;
    return !is_too_large(object) && (!reads_ranges_ || object.size <= chunk_bytes);
}

void object_feed::prefetch() {
    std::size_t chunks = 0;
    for (auto one = queue_.begin(); one != queue_.end() && chunks < max_chunks_ && one - queue_.begin() < 16; ++one) {
        for (chunks += one->chunks.size(); chunks < max_chunks_ && one->requested < one->object.size && one->is_prefetched; ++chunks) {
            const std::size_t size = std::min<std::uint64_t>(chunk_bytes, one->object.size - one->requested);
            one->chunks.push_back(objects_.store().start_read(one->object, one->requested, size));
            one->requested += size;
        }
    }
}

void object_feed::advance_to(waiting& entry, std::uint64_t offset) {
    const std::uint64_t chunk_start = offset - offset % chunk_bytes;
    if (chunk_start < entry.current_offset || chunk_start > entry.requested) {
        entry.chunks.clear();
        entry.current.clear();
        entry.current_offset = entry.requested = chunk_start;
    }
    while (offset >= entry.current_offset + entry.current.size()) {
        prefetch();
        std::string bytes = entry.chunks.front()();
        entry.chunks.pop_front();
        entry.current_offset += entry.current.size();
        entry.current = std::move(bytes);
    }
}

std::size_t object_feed::read_at(std::uint64_t offset, std::span<char> buffer) {
    constexpr std::size_t max_range_bytes = 16 << 20;
    waiting& entry = queue_.front();
    if (offset >= entry.object.size || buffer.empty()) return 0;
    if (!entry.is_prefetched) {
        const std::size_t length = std::min<std::uint64_t>({buffer.size(), entry.object.size - offset, max_range_bytes});
        return range(offset, length).copy(buffer.data(), length);
    }
    advance_to(entry, offset);
    return entry.current.copy(buffer.data(), buffer.size(), offset - entry.current_offset);
}

std::string object_feed::range(std::uint64_t offset, std::size_t size) {
    const waiting& entry = queue_.front();
    if (entry.is_prefetched && offset + size <= chunk_bytes) return std::string(chunk_at(0).substr(offset, size));
    const bucket::pending_read bytes = objects_.store().start_read(entry.object, offset, size);
    return bytes();
}

std::string_view object_feed::chunk_at(std::uint64_t offset) {
    advance_to(queue_.front(), offset);
    return queue_.front().current;
}

void object_feed::pop() { queue_.pop_front(); }

milliseconds object_feed::pause() const noexcept {
    return pass_ ? milliseconds{} : std::max(std::chrono::ceil<milliseconds>(next_poll_ - broker::clock::now()), milliseconds{});
}

std::optional<progress::survey> object_feed::take_survey() noexcept { return queue_.empty() ? std::exchange(survey_, {}) : std::nullopt; }

std::uint64_t object_feed::waiting_bytes() const noexcept {
    std::uint64_t bytes = 0;
    for (const waiting& one : queue_) bytes += one.object.size;
    return bytes;
}

}  // namespace mqb::object_store
