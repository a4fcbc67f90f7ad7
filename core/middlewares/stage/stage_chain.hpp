// Adjacent stateless stages as one, so that a payload is parsed once for all that do not change it.
#pragma once

#include "core/middlewares/stage/stage_tally.hpp"

#include <memory>
#include <string>
#include <vector>

namespace mqb::core {

class step_cost;

// Every reason and warning begins with the name of the middleware that gave it.
class stage_chain final : public message_stage {
public:
    struct member {
        std::string name;
        std::unique_ptr<message_stage> stage;
        step_cost* cost = nullptr;  // null in a chain that is not measured
        stage_tally tally{};
        std::string warning{};  // about a message that passed it, kept here because a later member may remove that message
    };
    // In the order in which a message passes them.
    explicit stage_chain(std::vector<member> members);

    staged apply(message& m, std::vector<counted_block>& made, std::string& why) override;
    void end_batch() noexcept override;
    [[nodiscard]] std::string take_warning() override;
    [[nodiscard]] bool is_stateless() const noexcept override { return true; }

private:
    template <class Observer>
    staged apply_members(message& m, std::vector<counted_block>& made, std::string& why, Observer after_member);
    staged apply_timed(message& m, std::vector<counted_block>& made, std::string& why);

    std::vector<member> members_;
    const std::shared_ptr<expressions::json_document> document_;
    const bool is_measured_;
    std::int64_t until_sample_ = 0;  // messages
    std::uint64_t received_ = 0;     // of the current batch
};

}  // namespace mqb::core
