#include "core/middlewares/types/expression_shape.hpp"

#include "core/expressions/functions.hpp"
#include "core/expressions/machine.hpp"
#include "core/middlewares/types/function_rules.hpp"
#include "core/middlewares/types/key_shapes.hpp"
#include "core/middlewares/types/path_shapes.hpp"

namespace mqb::core::shapes {

namespace {

// Walks the tree as the machine does, with shapes in place of values. Throws arena::exhausted at its limits.
class shape_machine {
public:
    shape_machine(const expressions::code& code, const shape& payload) : code_(code), payload_(payload), locals_(code.locals.size()) {}

    shape run(const expressions::node& term) {
        shape result = derive(term);
        charge(result, 0);
        return result;
    }

private:
    using node = expressions::node;
    using op = expressions::op;
    using path_segment = expressions::collections::path_segment;

    // Variables can double a shape with each statement.
    void charge(const shape& result, int depth) {
        constexpr int max_depth = 4 * types::max_depth;
        bytes_ += sizeof(shape) + result.name.size();
        if (bytes_ > expressions::workspace::most_memory || depth > max_depth) throw expressions::arena::exhausted{};
        for (const shape& child : result.children) charge(child, depth + 1);
    }

    [[nodiscard]] const node& operand_node(const node& term, std::size_t index) const { return code_.nodes[code_.kids_of(term)[index]]; }
    shape operand(const node& term, std::size_t index) { return run(operand_node(term, index)); }

    // Null unless the operand is constant.
    [[nodiscard]] const expressions::value* literal(const node& term, std::size_t index) const {
        const node& argument = operand_node(term, index);
        return argument.what == op::constant ? &code_.constants[argument.data] : nullptr;
    }

    shape any_operand(const node& term, std::size_t first) {
        shape result = computed(type_kind::null);
        for (std::size_t i = first; i < term.count; ++i) result = either(result, operand(term, i));
        return result;
    }

    shape apply(const node& body, const shape& argument, const shape& position = {}) {
        if (body.what == op::lambda) {
            locals_[operand_node(body, 0).data] = argument;
            if (body.count > 2) locals_[operand_node(body, 1).data] = position;
            return run(body);
        }
        shape outer = std::exchange(element_, argument);
        shape result = run(body);
        element_ = std::move(outer);
        return result;
    }

    shape derive(const node& term) {
        switch (term.what) {
            case op::constant: return of_constant(code_.constants[term.data]);
            case op::field: return read_at(payload_, code_.fields[term.data]);
            case op::root: return payload_;
            case op::element: return element_;
            case op::local: return locals_[term.data];
            case op::assign: return locals_[term.data] = operand(term, 0);
            case op::sequence:
                for (std::size_t i = 0; i + 1 < term.count; ++i) operand(term, i);
                [[fallthrough]];
            case op::lambda: return operand(term, term.count - 1);
            case op::member: return member_of(operand(term, 0), code_.names[term.data]);
            case op::index: return of_index(term);
            case op::slice: return part_of(operand(term, 0));
            case op::list: return list_of(any_operand(term, 0));
            case op::object: return of_object(term);
            case op::coalesce: return of_coalesce(term);
            case op::conditional: return any_operand(term, 1);
            case op::add: return of_sum(term);
            case op::join: return computed(type_kind::string);
            case op::match: return term.flag ? list_of(computed(type_kind::string)) : computed(type_kind::boolean);
            case op::closure: return of_closure(term);
            case op::call: return of_call(term);
            case op::not_:
            case op::and_:
            case op::or_:
            case op::equal:
            case op::not_equal:
            case op::less:
            case op::at_most:
            case op::greater:
            case op::at_least:
            case op::in:
            case op::not_in: return computed(type_kind::boolean);
            default: return {};
        }
    }

    shape of_constant(const expressions::value& constant) try {
        std::string json;
        expressions::machine{code_, work_, nullptr}.append_json(json, constant);
        return from_literal(json);
    } catch (const expressions::mistake&) { return {}; }

    // It replaces a JSON null on purpose.
    shape of_coalesce(const node& term) {
        shape result = any_operand(term, 0);
        if (result.is_any_json()) result.has_unmarked_null = false;
        return result;
    }

    shape of_index(const node& term) {
        const expressions::value* const key = literal(term, 1);
        return key && key->is_text() ? member_of(operand(term, 0), key->view()) : any_child_of(operand(term, 0));
    }

    shape of_object(const node& term) {
        shape object = empty_object(others::none);
        object.is_required = true;
        for (std::size_t i = 0; i < term.count; ++i) object.put(code_.names[term.data + i], operand(term, i)).is_written = true;
        return object;
    }

    shape of_sum(const node& term) {
        const bool joins = operand(term, 0).is(type_kind::string) || operand(term, 1).is(type_kind::string);
        return joins ? computed(type_kind::string) : shape{};
    }

    // A part of a date or of binary data has another type.
    static shape part_of(const shape& whole) {
        return whole.is(type_kind::list) || whole.is(type_kind::string) || whole.rest == others::typed ? whole : shape{};
    }

    shape of_closure(const node& term) {
        using expressions::closure;
        const auto function = static_cast<closure>(term.data);
        if (function == closure::count) return computed(type_kind::signed_integer, 64);
        if (function == closure::filter) return part_of(operand(term, 0));
        if (function != closure::map && function != closure::flat_map) return computed(type_kind::boolean);
        const shape result = apply(operand_node(term, 1), element_of(operand(term, 0)), computed(type_kind::signed_integer, 64));
        return list_of(function == closure::map ? result : element_of(result));
    }

    shape of_call(const node& call) {
        const std::string_view function = expressions::all_functions()[call.data].name;
        switch (rule_of(function)) {
            case function_rule::string: return computed(type_kind::string);
            case function_rule::strings: return list_of(computed(type_kind::string));
            case function_rule::boolean: return computed(type_kind::boolean);
            case function_rule::integer: return computed(type_kind::signed_integer, 64);
            case function_rule::uuid: return computed(type_kind::uuid);
            case function_rule::clock: return computed(type_kind::timestamp, 0, 6);
            case function_rule::never: return computed(type_kind::null);
            case function_rule::same: return operand(call, 0);
            case function_rule::thinned: return thinned(operand(call, 0));
            case function_rule::some_elements: return part_of(operand(call, 0));
            case function_rule::one_element: return element_of(operand(call, 0));
            case function_rule::groups: return list_of(list_of(element_of(operand(call, 0))));
            case function_rule::any_argument: return function == "try" ? any_operand(call, 0) : part_of(any_operand(call, 0));
            case function_rule::append: return list_of(either(element_of(operand(call, 0)), any_operand(call, 1)));
            case function_rule::flatten: return list_of(element_of(element_of(operand(call, 0))));
            case function_rule::values: return list_of(any_child_of(operand(call, 0)));
            case function_rule::merge: return of_merge(call, function == "mergeDeep");
            case function_rule::path: return of_path_function(call, function);
            case function_rule::keys: return with_changed_keys(code_, call, operand(call, 0));
            case function_rule::unknown: break;
        }
        return {};
    }

    shape of_merge(const node& call, bool is_deep) {
        const bool has_list = call.count == 1 && operand_node(call, 0).what == op::list;
        const node& objects = has_list ? operand_node(call, 0) : call;
        if (objects.count < 2) return {};
        shape result = operand(objects, 0);
        for (std::size_t i = 1; i < objects.count; ++i) result = merged(std::move(result), operand(objects, i), is_deep);
        return result;
    }

    // Empty unless the value is a valid path.
    field_path path_in(const expressions::value* source) {
        if (source && source->is_text()) return expressions::collections::parse_field_path(source->view(), work_.memory);
        if (!source || !source->is_list() || source->items.size > std::size_t{types::max_depth}) return {};
        const auto segments = work_.memory.array<path_segment>(source->items.size);
        for (std::size_t i = 0; i < segments.size(); ++i) {
            const expressions::value& key = source->items.data[i];
            if (!key.is_text()) return {};
            segments[i] = {path_segment::form::name, key.view()};
        }
        return segments;
    }

    // The paths in the arguments from the second to before `end`. Empty unless all are constant.
    path_list paths_in(const node& call, std::size_t end, bool takes_lists) {
        path_list paths;
        for (std::size_t i = 1; i < end; ++i) {
            const expressions::value* const argument = literal(call, i);
            if (!takes_lists || !argument || !argument->is_list())
                paths.push_back(path_in(argument));
            else
                for (const expressions::value& item : argument->elements_view()) paths.push_back(path_in(&item));
        }
        if (std::ranges::any_of(paths, [](field_path path) { return path.empty(); })) paths.clear();
        return paths;
    }

    shape of_path_function(const node& call, std::string_view function) {
        if (function == "set") return of_set(call);
        const shape subject = operand(call, 0);
        const bool selects = function == "omit" || function == "pick";
        const path_list paths = paths_in(call, selects || function == "rename" ? call.count : 2, selects || function == "update");
        if (paths.empty()) return selects ? thinned(subject) : shape{};
        if (function == "omit") return omitted(subject, paths);
        if (function == "pick") return picked(subject, paths);
        if (function == "rename") return renamed(subject, paths);
        if (function == "update") return updated(subject, paths, [&](const shape& old) { return apply(operand_node(call, 2), old); });
        if (expressions::collections::has_wildcard(paths.front())) return {};
        const shape content = read_at(subject, paths.front());
        if (function == "get") return either(content, any_operand(call, 2));
        return list_of(written_at(subject, paths.front(), element_of(content)));
    }

    shape of_set(const node& call) {
        shape result = operand(call, 0);
        for (std::size_t i = 1; i + 1 < call.count; i += 2) {
            const field_path path = path_in(literal(call, i));
            shape content = operand(call, i + 1);
            content.is_written = true;
            result = path.empty() ? shape{} : written_at(std::move(result), path, std::move(content));
        }
        return result;
    }

    const expressions::code& code_;
    const shape& payload_;
    std::vector<shape> locals_;
    shape element_;
    expressions::workspace work_;
    std::size_t bytes_ = 0;  // of all results so far
};

}  // namespace

shape result_of(const expressions::program& expression, const shape& payload) try {
    const expressions::code& code = expression.internal();
    return shape_machine{code, payload}.run(code.nodes[code.start]);
} catch (const expressions::arena::exhausted&) { return {}; }

}  // namespace mqb::core::shapes
