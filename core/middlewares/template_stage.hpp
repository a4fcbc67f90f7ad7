// The base of stages that render templates into metadata.
#pragma once

#include "core/expressions/call_counters.hpp"
#include "core/middlewares/stage/message_stage.hpp"
#include "core/templates/renderer.hpp"

#include <atomic>
#include <memory>

namespace mqb::core {

class template_stage : public message_stage {
public:
    // A stage that parses no payload is too cheap to gain from a chain or from more threads.
    [[nodiscard]] bool is_stateless() const noexcept override { return parses_payload_ && !depends_on_order_; }
    void use_document(const std::shared_ptr<expressions::json_document>& shared) override { renderer_.use_document(shared); }
    void use_warning_flag(const std::shared_ptr<std::atomic<bool>>& shared) override { has_warned_ = shared; }
    void end_batch() noexcept override { renderer_.trim(); }
    [[nodiscard]] std::string take_warning() override {
        const expressions::mistake* warning = renderer_.take_warning();
        return warning ? warning->text : std::string{};
    }

protected:
    // The constructor calls it for each template.
    void declare(const templates::text_template& source) noexcept {
        depends_on_order_ |= source.generates();
        for (const templates::template_part& part : source.internal().parts) {
            parses_payload_ |= part.from == templates::token_source::payload_field;
            if (!part.expression) continue;
            parses_payload_ |= part.expression->needs_payload();
            depends_on_order_ |= expressions::calls_counter(*part.expression);
        }
    }
    // True once among all instances of the step.
    [[nodiscard]] bool claim_warning() noexcept { return !has_warned_->load() && !has_warned_->exchange(true); }

    templates::renderer renderer_;

private:
    std::shared_ptr<std::atomic<bool>> has_warned_ = std::make_shared<std::atomic<bool>>(false);
    bool parses_payload_ = false;
    bool depends_on_order_ = false;
};

}  // namespace mqb::core
