// Runs rows through a row_layout and through the general path of the same schema.
#pragma once

#include "core/middlewares/transform/row_layout.hpp"
#include "core/middlewares/transform/transform_failure.hpp"
#include "core/middlewares/transform/transform_schema.hpp"

#include <optional>
#include <stdexcept>
#include <utility>

namespace mqb::core {

class row_comparison {
public:
    enum class verdict { declined, same, different };

    row_comparison(std::string_view schema, transform_schema::options options) {
        if (!document_.read(schema).empty()) throw std::invalid_argument("the schema is not JSON");
        auto parsed = transform_schema::read({document_, document_.at(0), memory_}, options);
        if (!parsed) throw std::invalid_argument(parsed.error().text);
        schema_ = std::move(*parsed);
    }

    // The first suitable row after construction or `forget` gives the layout.
    verdict compare(std::string_view row) {
        const std::optional<std::string_view> expected = general_result(row);
        if (expected && !layout_) layout_ = schema_->layout_of(document_, memory_);
        const std::string_view actual = layout_ ? layout_->apply(row) : std::string_view{};
        if (actual.empty()) return verdict::declined;
        if (expected != actual) return verdict::different;
        const bool agree_on_change = (actual.data() == row.data()) == (expected->data() == row.data());
        return agree_on_change ? verdict::same : verdict::different;
    }
    void forget() noexcept { layout_.reset(); }

private:
    std::optional<std::string_view> general_result(std::string_view row) try {
        memory_.reset();
        text_.clear();
        if (!document_.read(row).empty()) return std::nullopt;
        return schema_->write(document_, memory_, text_) ? text_ : row;
    } catch (const transform_failure&) { return std::nullopt; }

    expressions::json_document document_;
    expressions::arena memory_{64 << 20};
    std::unique_ptr<transform_schema> schema_;
    std::unique_ptr<row_layout> layout_;
    std::string text_;
};

}  // namespace mqb::core
