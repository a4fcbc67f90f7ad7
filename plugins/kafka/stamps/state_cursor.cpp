#include "state_cursor.hpp"

namespace mqb::kafka::stamps {

bool state_cursor::begin_reading(std::int64_t last_offset) {
    state_.ids().open();
    state_.ids().begin_loading();
    awaited_anchor_ = state_.ids().anchor();
    if (!awaited_anchor_) return true;
    const id_anchor anchor = *awaited_anchor_;
    next_offset_ = anchor.follows_logs ? std::min(next_offset_, anchor.offset) : anchor.offset;
    return anchor.offset < last_offset;
}

state_cursor::result state_cursor::read(std::int64_t offset, std::string_view key, std::optional<std::string_view> value) {
    const std::optional<id_group> group = id_group_of(key);
    const bool is_indexed = awaited_anchor_ && group;
    if (awaited_anchor_ && offset >= awaited_anchor_->offset) {
        if (offset != awaited_anchor_->offset || group != awaited_anchor_->group) return result::other_history;
        awaited_anchor_.reset();
    }
    if (is_indexed) {
        next_offset_ = offset + 1;
        return result::applied;
    }
    if (!apply(key, value)) return result::unreadable;
    pass(offset, key, value.has_value());
    return result::applied;
}

// New ids are the last of the changes.
void state_cursor::commit(const std::vector<state_record>& changes, std::int64_t last_offset) {
    for (const state_record& record : changes) {
        if (!apply(record.key, record.value)) throw std::logic_error("a state record cannot be read back");
    }
    if (!changes.empty()) pass(last_offset, changes.back().key, changes.back().value.has_value());
}

bool state_cursor::apply(std::string_view key, std::optional<std::string_view> value) {
    if (key != takeover_key && !id_group_of(key)) has_logs_ = true;
    return state_.apply(key, value);
}

void state_cursor::pass(std::int64_t offset, std::string_view key, bool has_value) {
    next_offset_ = offset + 1;
    const std::optional<id_group> group = id_group_of(key);
    if (group && has_value) state_.ids().set_anchor({offset, *group, has_logs_});
}

void state_cursor::start_over() {
    state_.clear();
    next_offset_ = beginning;
    awaited_anchor_.reset();
    has_logs_ = false;
}

}  // namespace mqb::kafka::stamps
