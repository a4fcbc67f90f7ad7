#include "core/middlewares/absent_fields/watched_fields.hpp"

#include "core/expressions/functions.hpp"

#include <algorithm>
#include <optional>

namespace mqb::core {

namespace {

class field_collector {
public:
    field_collector(const expressions::code& code, bool has_case_check, std::vector<watched_field>& fields)
        : code_(code), has_case_check_(has_case_check), fields_(fields) {}

    // The recursion is bounded by expressions::deepest_tree.
    void visit(std::uint32_t index, reliance level) {
        const expressions::node& node = code_.nodes[index];
        if (node.what == op::field) add({code_.fields[node.data], false, level, has_case_check_});
        if (node.what == op::metadata) add({{{code_.metadata[node.data]}}, true, level});
        if (is_call_of(node, "omit")) add_literal_paths(node, reliance::expected);
        if (is_call_of(node, "pick")) add_literal_paths(node, reliance::optional);
        const auto operands = code_.kids_of(node);
        for (std::size_t i = 0; i < operands.size(); ++i) visit(operands[i], std::min(level, limit_for_operand(node, i)));
        if (node.what == op::closure) add_element_fields(code_.nodes[operands[0]], code_.nodes[operands[1]]);
    }

private:
    using op = expressions::op;

    [[nodiscard]] static bool is_call_of(const expressions::node& node, std::string_view name) {
        return node.what == op::call && expressions::all_functions()[node.data].name == name;
    }

    [[nodiscard]] const expressions::value* constant_at(std::uint32_t index) const {
        const expressions::node& node = code_.nodes[index];
        return node.what == op::constant ? &code_.constants[node.data] : nullptr;
    }

    [[nodiscard]] bool tests_for_null(const expressions::node& node) const {
        if (node.what != op::equal && node.what != op::not_equal) return false;
        return std::ranges::any_of(code_.kids_of(node), [this](std::uint32_t operand) {
            const expressions::value* constant = constant_at(operand);
            return constant && constant->is_null();
        });
    }

    [[nodiscard]] reliance limit_for_operand(const expressions::node& node, std::size_t position) const {
        if (node.what == op::coalesce || tests_for_null(node) || is_call_of(node, "type") || is_call_of(node, "try") ||
            is_call_of(node, "isEmpty"))
            return reliance::optional;
        const bool may_skip = node.what == op::and_ || node.what == op::or_ || node.what == op::conditional;
        return may_skip && position > 0 ? reliance::conditional : reliance::required;
    }

    // The first element stands for all of them, so its fields are optional.
    void add_element_fields(const expressions::node& array, const expressions::node& body) {
        if (array.what != op::field) return;
        expressions::path element = code_.fields[array.data];
        element.steps.emplace_back(std::uint32_t{0});
        const expressions::node unnamed{op::element};
        add_members(body, body.what == op::lambda ? code_.nodes[code_.kids_of(body).front()] : unnamed, element);
    }

    // Returns the path of `term` if it is the parameter or one of its members.
    std::optional<expressions::path> add_members(const expressions::node& term, const expressions::node& parameter,
                                                 const expressions::path& element) {
        if (term.what == parameter.what && term.data == parameter.data) return element;
        const bool has_closure =
            term.what == op::closure || (term.what == op::call && expressions::all_functions()[term.data].body.position != 0);
        const auto operands = code_.kids_of(term);
        std::optional<expressions::path> path;
        for (const std::uint32_t operand : has_closure ? operands.first(1) : operands)
            path = add_members(code_.nodes[operand], parameter, element);
        if (term.what != op::member || !path) return std::nullopt;
        path->steps.emplace_back(code_.names[term.data]);
        add({*path, false, reliance::optional});
        return path;
    }

    void add_literal_paths(const expressions::node& invocation, reliance level) {
        const auto arguments = code_.kids_of(invocation);
        if (code_.nodes[arguments.front()].what != op::root) return;
        for (const std::uint32_t argument : arguments.subspan(1)) {
            const expressions::value* constant = constant_at(argument);
            if (constant && constant->is_text()) add_dotted_path(constant->view(), level);
        }
    }

    // Paths with indexes, wildcards or escapes are not watched.
    void add_dotted_path(std::string_view text, reliance level) {
        if (text.empty() || text.find_first_of("[*\\\"'") != std::string_view::npos) return;
        expressions::path path;
        while (!text.empty()) {
            const std::string_view name = text.substr(0, text.find('.'));
            if (name.find_first_not_of("-0123456789") == std::string_view::npos) return;
            path.steps.emplace_back(std::string{name});
            text.remove_prefix(std::min(name.size() + 1, text.size()));
        }
        add({std::move(path), false, level});
    }

    // The first use of a field decides, since a test for null precedes the uses that it guards. It guards nested fields too.
    void add(watched_field field) {
        for (const watched_field& earlier : fields_) {
            if (earlier.is_metadata != field.is_metadata) continue;
            if (earlier.path == field.path) return;
            const bool is_parent = std::ranges::mismatch(earlier.path.steps, field.path.steps).in1 == earlier.path.steps.end();
            if (is_parent) field.level = std::min(field.level, earlier.level);
        }
        if (fields_.size() < max_watched_fields) fields_.push_back(std::move(field));
    }

    const expressions::code& code_;
    const bool has_case_check_;
    std::vector<watched_field>& fields_;
};

}  // namespace

void add_watched_fields(const expressions::program& expression, reliance level, bool has_case_check, std::vector<watched_field>& fields) {
    field_collector{expression.internal(), has_case_check, fields}.visit(expression.internal().start, level);
}

}  // namespace mqb::core
