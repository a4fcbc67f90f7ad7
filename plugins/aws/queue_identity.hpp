// Notices that an SQS queue was deleted and created again, by its creation time, which is kept in the state directory.
#pragma once

#include "support/checkpoint.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::aws {

// Threads: one. Errors: as for support::checkpoint.
class queue_identity {
public:
    queue_identity(const sdk::context& context, std::string_view queue) : host_(context.host()), queue_(queue) {
        const support::checkpoint_context checkpoints(context);
        if (auto storage = checkpoints.storage({}, queue_))
            checkpoint_.emplace(checkpoints, queue_, std::move(storage), support::checkpoint_source{"sqs:" + queue_});
    }

    // `created` is empty if the caller may not read the queue's attributes.
    void compare(const std::string& created) {
        if (!created_ && checkpoint_) created_ = checkpoint_->load();
        if (created.empty() || created_ == created) return;
        if (checkpoint_) checkpoint_->save(created);
        if (created_)
            sdk::broker::report_gap(host_,
                                    sdk::join("the queue \"", queue_, "\" was recreated; unread messages of the previous queue are lost"));
        created_ = created;
    }

    sdk::checkpoint_reports handle(const sdk::checkpoint_request& request) const {
        if (request.action == sdk::checkpoint_action::set)
            throw sdk::rejected("an SQS queue has no position; the checkpoint only records when the queue was created");
        if (!checkpoint_) return {};
        return {checkpoint_->handle(request)};
    }

private:
    sdk::host_ref host_;
    std::string queue_;
    std::optional<support::checkpoint> checkpoint_;
    std::optional<std::string> created_;
};

}  // namespace mqb::aws
