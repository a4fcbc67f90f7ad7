#include "core/expressions/evaluator.hpp"

#include "core/expressions/embedded_null.hpp"
#include "core/expressions/failure_context.hpp"
#include "core/expressions/functions.hpp"
#include "core/expressions/machine.hpp"
#include "core/expressions/scratch.hpp"

#include <exception>
#include <new>

namespace mqb::core::expressions {

namespace {

// A null result of these comes from a missing field that they were given, as in `startsWith(name, "a")`; such a filter does not hold.
bool is_computed(op what) noexcept {
    switch (what) {
        case op::call:
        case op::closure:
        case op::match:
        case op::method:
        case op::negate:
        case op::add:
        case op::subtract:
        case op::multiply:
        case op::divide:
        case op::remainder:
        case op::power: return true;
        default: return false;
    }
}

constexpr std::size_t kept_result = 1u << 20;

// A value that needs its document no more, only the text of it.
value lifted(const json_document& in, const value& v, arena& memory) {
    if (v.what == kind::raw_list) {
        const auto from = in.elements_of(v.at, memory);
        const auto to = memory.array<value>(from.size());
        std::ranges::transform(from, to.begin(), [&](const value& one) { return lifted(in, one, memory); });
        return value::of(std::span<const value>{to});
    }
    if (v.what != kind::raw_object) return v;
    const auto from = in.members_of(v.at, memory);
    const auto to = memory.array<member>(from.size());
    std::ranges::transform(from, to.begin(), [&](const member& one) { return member{one.key, lifted(in, one.what, memory)}; });
    return value::of(std::span<const member>{to});
}

kind plain_kind(const value& v) noexcept {
    if (v.is_number()) return kind::number;
    if (v.is_text()) return kind::text;
    if (v.is_list()) return kind::list;
    return v.is_object() ? kind::object : v.what;
}

value state_of(std::string_view json, workspace& work) {
    if (json.empty()) return {};
    if (!work.document.read(json).empty()) throw mistake{0, 1, "the stored state is not valid JSON"};
    return lifted(work.document, work.document.at(0), work.memory);
}

// Fails for a missing field inside a text. Returns the name of one inside an array or an object, where a null can be meant.
std::string_view check_embedded_null(const code& program_code, const workspace& work, const machine& by) {
    const embedded_null found = find_embedded_null(program_code, work);
    if (!found.field) return {};
    if (found.place == embedding::in_structure)
        return std::string_view{program_code.source}.substr(found.field->offset, found.field->length);
    by.fail(*found.field,
            '"' + by.described(*found.field) +
                "\" is missing or null in a message, but a text or key was built from it; correct the name, or give it a default with ??");
}

// What the evaluation answers, or why it has none. Exceptions end here.
template <class T, class Work>
outcome<T> evaluated(const program& p, workspace& work, const message& input, std::string_view state, Work result_of) {
    const code& c = p.internal();
    const subject of{input.payload, input.metadata, input.id};
    work.memory.reset();
    ++work.evaluation;
    try {
        if (work.fields.size() < c.fields.size()) work.fields.resize(c.fields.size());
        if (work.metadata.size() < c.metadata.size()) work.metadata.resize(c.metadata.size());
        if (work.locals.size() < c.locals.size()) work.locals.resize(c.locals.size());
        if (c.meant_for == purpose::fold) work.locals[0] = state_of(state, work);
        machine m{c, work, &of};
        return result_of(m, m.run(c.start));
    } catch (const closure_failure& why) {
        return with_context(c, static_cast<const mistake&>(why), why.frames);
    } catch (const mistake& why) { return with_context(c, why); } catch (const arena::exhausted&) {
        const node& whole = c.nodes[c.start];
        return mistake{whole.offset, whole.length,
                       "the expression needs more than " + std::to_string(workspace::most_memory >> 20) + " MiB of memory"};
    } catch (const std::bad_alloc&) {
        const node& whole = c.nodes[c.start];
        return mistake{whole.offset, whole.length, "out of memory while evaluating the expression"};
    } catch (const std::exception& why) {
        const node& whole = c.nodes[c.start];
        return mistake{whole.offset, whole.length, std::string{"the expression cannot be evaluated: "} + why.what()};
    }
}

}  // namespace

std::string typed_result::why_incomplete() const {
    const std::string name{null_field};
    return '"' + name + "\" is missing or null; correct the name, or write " + name + " ?? null if that is expected";
}

evaluator::evaluator() : work_(std::make_unique<workspace>()) {}
evaluator::evaluator(std::shared_ptr<json_document> shared)
    : work_(std::make_unique<workspace>(workspace::most_memory, workspace::most_steps, std::move(shared))) {}
evaluator::~evaluator() = default;
evaluator::evaluator(evaluator&&) noexcept = default;
evaluator& evaluator::operator=(evaluator&&) noexcept = default;

outcome<bool> evaluator::holds(const program& p, const buffer& payload, const buffer& metadata) {
    return holds(p, message{.payload = payload, .metadata = metadata});
}

outcome<bool> evaluator::holds(const program& p, const message& input) {
    const auto result = evaluated<bool>(p, *work_, input, {}, [&](machine& m, const value& v) -> outcome<bool> {
        if (v.what == kind::boolean) return {boost::system::in_place_value, v.flag};
        const node& whole = p.internal().nodes[p.internal().start];
        if (v.is_null() && is_computed(whole.what)) return {boost::system::in_place_value, false};
        m.fail(whole, "the result must be a boolean, but is " +
                          (v.is_null() ? std::string{"null: the field is missing"} : "of type " + std::string{type_name(v.what)}));
    });
    work_->document.shrink();
    return result;
}

outcome<std::string_view> evaluator::json(const program& p, const buffer& payload, const buffer& metadata, std::string_view state) {
    return json(p, message{.payload = payload, .metadata = metadata}, state);
}

outcome<std::string_view> evaluator::json_of(const program& p, const message& input, std::string_view state) {
    if (out_.capacity() > kept_result) std::string{}.swap(out_);
    out_.clear();
    auto result = evaluated<std::string_view>(p, *work_, input, state, [&](machine& m, const value& v) -> outcome<std::string_view> {
        m.append_json(out_, v);
        return std::string_view{out_};
    });
    work_->document.shrink();
    return result;
}

outcome<typed_result> evaluator::evaluate(const program& p, const message& input) {
    if (out_.capacity() > kept_result) std::string{}.swap(out_);
    out_.clear();
    auto result = evaluated<typed_result>(p, *work_, input, {}, [&](machine& m, const value& v) -> outcome<typed_result> {
        if (v.is_text() || v.is_bytes()) {
            out_ += m.text_of(v);
        } else if (v.what == kind::date) {
            out_ += m.text_form(p.internal().nodes[p.internal().start], v);
        } else {
            m.append_json(out_, v);
        }
        return typed_result{plain_kind(v), out_, v.is_null() ? std::string_view{} : check_embedded_null(p.internal(), *work_, m)};
    });
    work_->document.shrink();
    return result;
}

void evaluator::trim() noexcept {
    work_->document.shrink_to(max_idle_scratch);
    work_->memory.reset();
    trim_scratch(out_);
}

const mistake* evaluator::take_warning() noexcept {
    if (!work_->warning || work_->is_warning_taken) return nullptr;
    work_->is_warning_taken = true;
    return &*work_->warning;
}

}  // namespace mqb::core::expressions
