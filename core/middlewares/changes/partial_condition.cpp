#include "core/middlewares/changes/partial_condition.hpp"

#include "core/expressions/node_text.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

using expressions::op;

bool reads_whole_payload(const expressions::program& test) {
    const auto reads_bytes = [](const expressions::node& part) {
        const auto which = static_cast<expressions::message_part>(part.data);
        return part.what == op::message_part && (which == expressions::message_part::text || which == expressions::message_part::bytes);
    };
    return std::ranges::any_of(test.internal().nodes, reads_bytes) || std::ranges::contains(test.payload_paths(), "$root");
}

// It walks the tree, because the list of fields can have entries that no node reads.
bool reads_only_fields(const expressions::program& test, const partial_condition::field_test& is_allowed) {
    const expressions::code& code = test.internal();
    const auto visit = [&](this const auto& self, const expressions::node& part) -> bool {
        if (part.what == op::field) return is_allowed(code.fields[part.data]);
        return std::ranges::all_of(code.kids_of(part), [&](std::uint32_t kid) { return self(code.nodes[kid]); });
    };
    return visit(code.nodes[code.start]);
}

}  // namespace

partial_condition::partial_condition(const expressions::program& condition)
    : condition_(condition), root_(term_of(condition.internal().nodes[condition.internal().start])) {}

partial_condition::term partial_condition::term_of(const expressions::node& part) const {
    const expressions::code& code = condition_.internal();
    if (part.what == op::and_ || part.what == op::or_ || part.what == op::not_) {
        term result{part.what == op::and_ ? term::kind::all : part.what == op::or_ ? term::kind::any : term::kind::negation};
        for (const std::uint32_t kid : code.kids_of(part)) result.operands.push_back(term_of(code.nodes[kid]));
        return result;
    }
    auto test = expressions::compile(expressions::node_text(code, part), expressions::purpose::filter);
    if (!test || test->generates() || reads_whole_payload(*test)) return {};
    return {term::kind::test, {}, std::move(*test)};
}

bool partial_condition::may_hold(const message& subject, std::string_view row, const field_test& is_known) {
    return value_of(root_, {subject, row, is_known}).value_or(true);
}

bool partial_condition::reads_only(const field_test& is_allowed) const {
    return !reads_whole_payload(condition_) && reads_only_fields(condition_, is_allowed);
}

std::optional<bool> partial_condition::value_of(const term& part, const question& asked) {
    if (part.what == term::kind::opaque) return std::nullopt;
    if (part.test) return value_of_test(*part.test, asked);
    if (part.what == term::kind::negation) return value_of(part.operands.front(), asked).transform(std::logical_not{});
    const bool decisive = part.what == term::kind::any;
    std::optional<bool> result = !decisive;
    for (const term& operand : part.operands) {
        const std::optional<bool> value = value_of(operand, asked);
        if (value == decisive) return value;
        if (!value.has_value()) result.reset();
    }
    return result;
}

std::optional<bool> partial_condition::value_of_test(const expressions::program& test, const question& asked) {
    message subject = asked.subject;
    if (test.needs_payload()) {
        if (!reads_only_fields(test, asked.is_known)) return std::nullopt;
        subject.payload = {reinterpret_cast<const std::uint8_t*>(asked.row.data()), asked.row.size()};
    }
    const auto holds = evaluator_.holds(test, subject);
    return holds ? std::optional{*holds} : std::nullopt;
}

}  // namespace mqb::core
