// Keeps the marks of a route's outputs in a capture's checkpoint store, so that another host notices a target that has lost commits.
#pragma once

#include "support/checkpoint.hpp"

#include <mqb/sdk/positions_control.hpp>

namespace mqb::sqlx {

// Without a checkpoint_store it does nothing, because outputs keep their marks in the state directory themselves. Threads: one.
class carried_marks {
public:
    carried_marks(const sdk::context& creation, const support::checkpoint_option& store, const std::string& key) : host_(creation.host()) {
        if (!store) return;
        const support::checkpoint_context context(creation);
        if (auto storage = context.storage(store, key))
            checkpoint_.emplace(context, key, std::move(storage), support::checkpoint_source{"marks"});
    }

    // Stores these marks. The first call returns the earlier ones, which a full copy removes at the second.
    // It throws as support::checkpoint does.
    std::vector<sdk::commit_mark> exchange(std::span<const sdk::commit_mark> newer, bool is_full_copy) {
        std::vector<sdk::commit_mark> earlier;
        if (!checkpoint_) return earlier;
        const bool must_save = std::exchange(has_dropped_marks_, false) || !newer.empty();
        if (!stored_) {
            stored_ = sdk::decode_report(checkpoint_->load().value_or("")).value_or(sdk::position_report());
            earlier = stored_->marks;
            has_dropped_marks_ = is_full_copy && !earlier.empty();
            if (is_full_copy) stored_->marks.clear();
        }
        if (!must_save) return earlier;
        sdk::merge_marks(stored_->marks, newer);
        try {
            checkpoint_->save(sdk::encode_report(stored_.value()));
        } catch (const std::exception& error) { host_.debug("cannot store the marks of the outputs: ", error.what()); }
        return earlier;
    }

    // `mqbridge checkpoint reset` removes them.
    void handle(const sdk::checkpoint_request& request) const {
        if (checkpoint_ && request.action == sdk::checkpoint_action::reset) (void)checkpoint_->handle(request);
    }

private:
    sdk::host_ref host_;
    std::optional<support::checkpoint> checkpoint_;
    std::optional<sdk::position_report> stored_;
    bool has_dropped_marks_ = false;
};

}  // namespace mqb::sqlx
