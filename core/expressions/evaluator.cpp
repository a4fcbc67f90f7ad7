#include "core/expressions/evaluator.hpp"

#include "core/expressions/machine.hpp"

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

value state_of(std::string_view json, workspace& work) {
    if (json.empty()) return {};
    if (!work.document.read(json).empty()) throw mistake{0, 1, "the stored state is not valid JSON"};
    return lifted(work.document, work.document.at(0), work.memory);
}

// What the evaluation answers, or why it has none. Exceptions end here.
template <class T, class Work>
outcome<T> evaluated(const program& p, workspace& work, const buffer& payload, const buffer& metadata, std::string_view state,
                     Work result_of) {
    const code& c = p.internal();
    const subject of{payload, metadata};
    work.memory.reset();
    ++work.evaluation;
    try {
        if (work.fields.size() < c.fields.size()) work.fields.resize(c.fields.size());
        if (work.metadata.size() < c.metadata.size()) work.metadata.resize(c.metadata.size());
        if (work.locals.size() < c.locals.size()) work.locals.resize(c.locals.size());
        if (c.meant_for == purpose::fold) work.locals[0] = state_of(state, work);
        machine m{c, work, &of};
        return result_of(m, m.run(c.start));
    } catch (const mistake& why) { return why; } catch (const arena::exhausted&) {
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

evaluator::evaluator() : work_(std::make_unique<workspace>()) {}
evaluator::evaluator(std::shared_ptr<json_document> shared)
    : work_(std::make_unique<workspace>(workspace::most_memory, workspace::most_steps, std::move(shared))) {}
evaluator::~evaluator() = default;
evaluator::evaluator(evaluator&&) noexcept = default;
evaluator& evaluator::operator=(evaluator&&) noexcept = default;

outcome<bool> evaluator::holds(const program& p, const buffer& payload, const buffer& metadata) {
    const auto result = evaluated<bool>(p, *work_, payload, metadata, {}, [&](machine& m, const value& v) -> outcome<bool> {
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
    if (out_.capacity() > kept_result) std::string{}.swap(out_);
    out_.clear();
    auto result =
        evaluated<std::string_view>(p, *work_, payload, metadata, state, [&](machine& m, const value& v) -> outcome<std::string_view> {
            m.append_json(out_, v);
            return std::string_view{out_};
        });
    work_->document.shrink();
    return result;
}

}  // namespace mqb::core::expressions
