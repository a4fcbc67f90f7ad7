// Makes and verifies the marks of an output that keeps a committed_set for each log.
#pragma once

#include <mqb/sdk/log_source.hpp>
#include <mqb/sdk/position_witness.hpp>

namespace mqb::sdk {

// A mark's note is the output's own name for the set, a space, and the stamp's parts in hexadecimal.
inline std::string_view set_name_of(const commit_mark& mark) { return std::string_view(mark.note).substr(0, mark.note.rfind(' ')); }

// Nothing: the set has the message. `set` is null if the target has none.
inline std::optional<mark_loss> loss_of(const commit_mark& mark, const committed_set* set) {
    if (set == nullptr) return mark_loss{mark.origin, true, false};
    if (mark.end <= set->floor()) {
        if (set->has_written(mark.end) || set->has_forgotten(mark.end)) return std::nullopt;
        return mark_loss{set->written_run_end(mark.origin), false, true};
    }
    const std::string parts = base::from_hex(std::string_view(mark.note).substr(mark.note.rfind(' ') + 1)).value_or("");
    stamp message;
    message.end = mark.end;
    if (parts.size() % stamp_part_size == 0) message.parts = parts;
    if (set->contains(message)) return std::nullopt;
    return mark_loss{.resume = set->settled_run_end(mark.origin), .top = set->top()};
}

// What one transaction adds to the set of one log. Threads: one.
class log_progress {
public:
    // Throws bad_config if `set`, as the transaction has read it, lacks the log's mark. The witness must outlive this object.
    log_progress(position_witness& witness, std::string_view source, std::string_view incarnation, const committed_set& set,
                 std::string_view set_name)
        : witness_(&witness), known_end_(witness.restored_top(source, incarnation)), origin_(witness.origin_of(source, incarnation)),
          holds_floor_(witness.is_in_doubt()), checks_floor_(!witness.has_own_mark(source, incarnation)) {
        mark_.log = source;
        mark_.incarnation = incarnation;
        mark_.note = set_name;
        const commit_mark* const known = witness.find(source, incarnation);
        const auto loss_in_set = [&](const commit_mark& mark) {
            return set_name_of(mark) == set_name ? loss_of(mark, &set) : std::nullopt;
        };
        if (known == nullptr) witness.verify_rewind(source, incarnation, loss_in_set);
        if (known == nullptr || set_name_of(*known) != set_name) return;
        if (const std::optional<mark_loss> loss = loss_of(*known, &set)) {
            witness.report(*known, *loss);
            return;
        }
        known_end_ = std::max(known_end_, known->end);
    }

    // Use these two instead of the set's own functions. A duplicate makes a mark too, because the response to its commit may have been lost.
    void add(committed_set& set, const stamp& value) {
        if (std::exchange(checks_floor_, false)) check_floor(set, value);
        const bool is_new = holds_floor(set) ? set.add(without_floor(value)) : set.add(value);
        if (is_new && !has_new_message_) mark_.end = {};
        if (is_new) has_new_message_ = true;
        if (!is_new && (has_new_message_ || value.end <= known_end_ || !set.has_written(value.end))) return;
        if (origin_) origin_ = std::min(*origin_, value.begin);
        if (!origin_) origin_ = set.origin();
        if (value.end < mark_.end) return;
        mark_.end = value.end;
        parts_ = value.parts;
    }
    void note_refusal(committed_set& set, const stamp& value) const {
        if (checks_floor_) check_floor(set, value);
        set.note_refusal(holds_floor(set) ? without_floor(value) : value);
    }

    // Once, after the commit.
    void confirm() {
        if (mark_.end == log_position()) return;
        mark_.origin = origin_.value_or(log_position());
        mark_.note += join(' ', base::to_hex(parts_));
        witness_->note(mark_);
    }

private:
    // Some inputs have no floor until they have settled a message. Neither a new epoch nor the number of a transaction shows that one was passed.
    void check_floor(const committed_set& set, const stamp& value) const {
        const log_position written = set.written_run_end(std::max(set.floor(), set.origin()));
        const bool has_messages = set.top() != log_position();
        const bool uses_begin = value.floor == log_position() && has_messages && value.begin.low != written.low;
        const log_position reached = uses_begin ? value.begin : value.floor;
        if (reached <= written) return;
        const bool has_every_message = has_messages && set.written_run_end(set.origin()) == set.top();
        const bool starts_transaction = reached == log_position(value.end.high, 0);
        witness_->report_unwritten(mark_.log, written, reached, has_every_message && !starts_transaction);
    }

    // The source's floor includes what other writers have lost, and would make the set skip those messages when they come again.
    [[nodiscard]] bool holds_floor(const committed_set& set) const noexcept {
        constexpr std::size_t max_intervals = 1024;
        return holds_floor_ && set.size() < max_intervals;
    }
    static stamp without_floor(stamp value) noexcept {
        value.floor = {};
        return value;
    }

    position_witness* witness_;
    commit_mark mark_;
    std::string parts_;
    log_position known_end_;
    std::optional<log_position> origin_;
    bool holds_floor_;
    bool checks_floor_;
    bool has_new_message_ = false;
};

}  // namespace mqb::sdk
