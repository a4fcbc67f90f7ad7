// Evaluates a condition for a row of which only some fields are known, as of a deleted one.
#pragma once

#include "core/expressions/evaluator.hpp"

#include <functional>
#include <optional>
#include <vector>

namespace mqb::core {

namespace expressions {
struct node;
struct path;
}  // namespace expressions

// `and`, `or` and `not` follow three-valued logic. Any other term is unknown if it reads an unknown field, or fails. Threads: one.
class partial_condition {
public:
    using field_test = std::function<bool(const expressions::path&)>;

    explicit partial_condition(const expressions::program& condition);

    // False only if the condition is false for every value of the unknown fields. `row` is JSON with the known ones.
    [[nodiscard]] bool may_hold(const message& subject, std::string_view row, const field_test& is_known);
    [[nodiscard]] bool reads_only(const field_test& is_allowed) const;
    void trim() noexcept { evaluator_.trim(); }

private:
    struct term {
        enum class kind : std::uint8_t { all, any, negation, test, opaque } what = kind::opaque;
        std::vector<term> operands = {};
        std::optional<expressions::program> test = {};
    };
    struct question {
        const message& subject;
        std::string_view row;
        const field_test& is_known;
    };

    [[nodiscard]] term term_of(const expressions::node& part) const;
    [[nodiscard]] std::optional<bool> value_of(const term& part, const question& asked);
    [[nodiscard]] std::optional<bool> value_of_test(const expressions::program& test, const question& asked);

    const expressions::program condition_;
    const term root_;
    expressions::evaluator evaluator_;
};

}  // namespace mqb::core
