#include "core/middlewares/types/key_shapes.hpp"

#include "core/expressions/functions.hpp"
#include "core/expressions/machine.hpp"

#include <algorithm>

namespace mqb::core::shapes {

namespace {

// Evaluates a closure for the names of members. Its functions throw what the machine throws.
class key_closure {
public:
    key_closure(const expressions::code& code, const expressions::node& body) : code_(code), body_(body) {
        work_.locals.resize(code.locals.size());
    }

    [[nodiscard]] bool reads_only_key() const {
        return reads_only_key(has_parameters() ? code_.nodes[code_.kids_of(body_).back()] : body_);
    }

    [[nodiscard]] shape filtered(shape object) {
        if (!object.is(type_kind::object)) return object.is(type_kind::interval) ? shape{} : object;
        std::erase_if(object.children, [this](const shape& member) { return !machine_.satisfies(body_, {key_of(member), {}}); });
        return object;
    }

    [[nodiscard]] shape mapped(shape value, bool is_deep) {
        if (value.is(type_kind::interval)) return {};
        if (value.is(type_kind::map)) value.children.front().type = {type_kind::string};
        if (value.type.is_repeated() && is_deep) value.children.back() = mapped(std::move(value.children.back()), true);
        if (!value.is(type_kind::object)) return value;
        for (const shape& member : std::exchange(value.children, {})) {
            const std::string_view name = machine_.key_of(body_, machine_.apply(body_, {key_of(member), {}}));
            const shape content = is_deep ? mapped(member, true) : member;
            const shape* const namesake = value.find(name);
            value.put(name, namesake ? either(*namesake, content) : content);
        }
        return value;
    }

private:
    static expressions::value key_of(const shape& member) { return expressions::value::of(std::string_view{member.name}); }

    [[nodiscard]] bool has_parameters() const { return body_.what == expressions::op::lambda; }

    [[nodiscard]] bool reads_only_key(const expressions::node& term) const {
        using expressions::op;
        if (term.what == op::element) return !has_parameters();
        if (term.what == op::local) return has_parameters() && term.data == code_.nodes[code_.kids_of(body_).front()].data;
        if (term.what == op::field || term.what == op::root || term.what == op::metadata || term.what == op::message_part) return false;
        if (term.what == op::method || (term.what == op::call && !expressions::all_functions()[term.data].is_pure)) return false;
        return std::ranges::all_of(code_.kids_of(term), [this](std::uint32_t operand) { return reads_only_key(code_.nodes[operand]); });
    }

    const expressions::code& code_;
    const expressions::node& body_;
    expressions::workspace work_;
    expressions::machine machine_{code_, work_, nullptr};
};

bool holds_json_null(const shape& value) {
    return (value.is_any_json() && value.is_required) || std::ranges::any_of(value.children, holds_json_null);
}

// Only the message knows the keys inside a map, a list or JSON, so those leaves get no types.
void add_leaves(shape& flat, const std::string& prefix, const shape& object, std::string_view separator, bool enters_lists) {
    for (const shape& member : object.children) {
        std::string key = prefix + member.name;
        const bool is_opaque = member.is(type_kind::map) || member.is(type_kind::interval) || member.is_any_json();
        const bool is_untyped = member.is(type_kind::unknown) && !member.is_mixed();
        if (member.is(type_kind::object))
            add_leaves(flat, key.append(separator), member, separator, enters_lists);
        else if (is_opaque || is_untyped || (enters_lists && member.is(type_kind::list)))
            flat.rest = std::max(flat.rest, others::possible);
        else
            flat.put(key, flat.find(key) ? shape{} : nullable(member));
    }
}

shape flattened(const expressions::code& code, const expressions::node& call, const shape& object) {
    std::string_view separator = ".";
    bool enters_lists = false;
    for (const std::uint32_t argument : code.kids_of(call).subspan(1)) {
        if (code.nodes[argument].what != expressions::op::constant) return {};
        const expressions::value& option = code.constants[code.nodes[argument].data];
        if (option.is_text())
            separator = option.view();
        else
            enters_lists = option.flag;
    }
    if (!object.is(type_kind::object)) return {};
    shape flat = empty_object(std::max(object.rest, others::unlikely));
    add_leaves(flat, {}, object, separator, enters_lists);
    flat.has_unmarked_null = holds_json_null(object);
    return flat;
}

}  // namespace

shape with_changed_keys(const expressions::code& code, const expressions::node& call, const shape& subject) {
    const std::string_view function = expressions::all_functions()[call.data].name;
    if (function == "flattenKeys") return flattened(code, call, subject);
    const bool filters = function == "filterKeys";
    key_closure closure{code, code.nodes[code.kids_of(call).back()]};
    try {
        if (closure.reads_only_key()) return filters ? closure.filtered(subject) : closure.mapped(subject, function == "mapKeysDeep");
    } catch (const expressions::mistake&) {
        // It fails for a key that messages may lack.
    }
    return filters ? thinned(subject) : shape{};
}

}  // namespace mqb::core::shapes
