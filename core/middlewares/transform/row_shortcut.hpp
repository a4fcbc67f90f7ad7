// Keeps the row_layout of a transform's recent payloads.
#pragma once

#include "core/middlewares/transform/row_layout.hpp"
#include "core/middlewares/transform/transform_schema.hpp"

namespace mqb::core {

// A layout is dropped after a few misses in a row, and only one parsed payload in `learning_interval` yields a new one. Payloads of
// changing shapes therefore pay almost nothing for it. One thread.
class row_shortcut {
public:
    // As row_layout::apply.
    [[nodiscard]] std::string_view apply(std::string_view payload) {
        if (!layout_) return {};
        const std::string_view result = layout_->apply(payload);
        misses_ = result.empty() ? misses_ + 1 : 0;
        if (misses_ == max_misses) layout_.reset();
        return result;
    }

    // Call with each payload that `apply` has declined and the schema has accepted.
    void learn(const transform_schema& schema, const expressions::json_document& payload, expressions::arena& memory) {
        const bool is_due = parsed_ % learning_interval == 0;
        ++parsed_;
        if (!is_due) return;
        layout_ = schema.layout_of(payload, memory);
        misses_ = 0;
    }

private:
    static constexpr unsigned max_misses = 8;
    static constexpr unsigned learning_interval = 512;

    std::unique_ptr<row_layout> layout_;
    unsigned misses_ = 0;
    unsigned parsed_ = 0;
};

}  // namespace mqb::core
