#include "core/middlewares/stage/stage_tally.hpp"

#include <utility>

namespace mqb::core {

namespace {

// The outermost decorator of a stage, which therefore gets neither a document nor a field watch.
class tallied_stage final : public message_stage {
public:
    tallied_stage(std::unique_ptr<message_stage> stage, stage_tally tally) : stage_(std::move(stage)), tally_(std::move(tally)) {}

    void begin_batch(const message_list& all) override { stage_->begin_batch(all); }
    staged apply(message& subject, std::vector<counted_block>& made, std::string& why) override {
        ++received_;
        const staged what = tally_.apply(*stage_, subject, made, why);
        if (what != staged::passes && what != staged::changed) tally_.note_removed(what, subject, why);
        return what;
    }
    void end_batch() noexcept override {
        stage_->end_batch();
        tally_.flush(std::exchange(received_, 0));
    }
    bool takes_answers() const noexcept override { return stage_->takes_answers(); }
    void apply_to_answer(message& response, std::vector<counted_block>& made, std::string& why) override {
        stage_->apply_to_answer(response, made, why);
    }
    std::string take_warning() override { return stage_->take_warning(); }

private:
    const std::unique_ptr<message_stage> stage_;
    stage_tally tally_;
    std::uint64_t received_ = 0;
};

}  // namespace

// Not inlined, so that a caller needs no stack frame for the events.
[[gnu::noinline]] staged stage_tally::apply_viewed(message_stage& stage, message& subject, std::vector<counted_block>& made,
                                                   std::string& why) const {
    const message before = subject;
    point_->report({*point_, point_event_kind::entered, before});
    const staged what = stage.apply(subject, made, why);
    if (what == staged::passes || what == staged::changed) point_->report({*point_, point_event_kind::left, subject, {}, &before});
    return what;
}

[[gnu::noinline]] void stage_tally::report(staged what, const message& subject, std::string_view why) const noexcept {
    if (what == staged::filtered) why = "filtered";
    if (what == staged::discarded && why.empty()) why = "discarded";
    point_->report({*point_, what == staged::refused ? point_event_kind::failed : point_event_kind::dropped, subject, why});
}

std::uint64_t stage_tally::flush(std::uint64_t received) noexcept {
    if (received == 0) return 0;
    const std::uint64_t passed = received - dropped_ - failed_;
    if (point_ != nullptr) point_->add({.received = received, .passed = passed, .dropped = dropped_, .failed = failed_});
    dropped_ = 0;
    failed_ = 0;
    return passed;
}

std::unique_ptr<message_stage> with_tally(std::unique_ptr<message_stage> stage, point* where, const std::string& place) {
    if (where == nullptr && place.empty()) return stage;
    return std::make_unique<tallied_stage>(std::move(stage), stage_tally{where, place});
}

}  // namespace mqb::core
