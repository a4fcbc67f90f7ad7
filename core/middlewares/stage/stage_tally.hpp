// Observes a message_stage from inside, because no probe can stand between fused stages.
#pragma once

#include "core/middlewares/stage/message_stage.hpp"
#include "core/points/point.hpp"

namespace mqb::core {

// Belongs to one instance of a stage, so counting a message needs no atomic operation.
class stage_tally {
public:
    // Without a point, it only applies the stage.
    stage_tally() = default;
    explicit stage_tally(point* where, std::string place = {}) : point_(where), place_(std::move(place)) {}

    [[nodiscard]] bool has_viewer() const noexcept {
        return point_ != nullptr && point_->wants(kinds_of(point_event_kind::entered, point_event_kind::left));
    }
    // Only with a point. Reports `entered` and `left`.
    staged apply_viewed(message_stage& stage, message& subject, std::vector<counted_block>& made, std::string& why) const;
    staged apply(message_stage& stage, message& subject, std::vector<counted_block>& made, std::string& why) const {
        if (has_viewer()) [[unlikely]]
            return apply_viewed(stage, subject, made, why);
        return stage.apply(subject, made, why);
    }
    // Also appends the step's place to an error.
    void note_removed(staged what, const message& subject, std::string& why) {
        ++(what == staged::refused ? failed_ : dropped_);
        if (point_ != nullptr && point_->wants(kinds_of(point_event_kind::dropped, point_event_kind::failed))) report(what, subject, why);
        if (!why.empty()) why += place_;
    }
    // Adds a batch to the point's counts. Returns how many messages have passed.
    std::uint64_t flush(std::uint64_t received) noexcept;

private:
    void report(staged what, const message& subject, std::string_view why) const noexcept;

    point* point_ = nullptr;
    std::string place_;  // as in step_keys
    std::uint64_t dropped_ = 0, failed_ = 0;
};

// For a stage outside a stage_chain. Returns `stage` itself if there is neither a point nor a place.
[[nodiscard]] std::unique_ptr<message_stage> with_tally(std::unique_ptr<message_stage> stage, point* where, const std::string& place = {});

}  // namespace mqb::core
