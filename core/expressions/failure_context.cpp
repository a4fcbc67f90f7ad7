#include "core/expressions/failure_context.hpp"

#include "core/expressions/functions.hpp"
#include "core/expressions/lexer.hpp"
#include "core/expressions/library/collections.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>
#include <new>

namespace mqb::core::expressions {

namespace {

constexpr std::size_t max_quotation_bytes = 80;

// A part of the source on one line. String literals may be secrets, so only those that name a field are shown.
std::string quotation(std::string_view source, std::uint32_t offset, std::uint32_t length) try {
    lexer tokens{source, offset, std::min(offset + length, static_cast<std::uint32_t>(source.size()))};
    std::string text;
    token previous{word::end, offset, 0, {}};
    bool is_subscript = false;
    for (token next = tokens.next(); next.what != word::end; next = tokens.next()) {
        const bool is_adjacent = next.offset == previous.offset + previous.length;
        const bool is_hidden = next.what == word::pattern || (next.what == word::text && !is_subscript);
        const std::string_view shown = is_hidden ? "\"…\"" : source.substr(next.offset, next.length);
        if (text.size() + shown.size() > max_quotation_bytes) return text + "…";
        text.append(is_adjacent ? "" : " ").append(shown);
        const bool follows_keyword = previous.is("in") || previous.is("and") || previous.is("or") || previous.is("not");
        const bool follows_value = (previous.what == word::name && !follows_keyword) || previous.is("#") || previous.is("]");
        is_subscript = next.is("[") && follows_value;
        previous = next;
    }
    return text;
} catch (const mistake&) { return {}; }

bool iterates_array(const node& term) {
    if (term.what != op::call) return term.what == op::closure;
    const std::string_view name = all_functions()[term.data].name;
    const auto has_it = [name](std::span<const function> table) { return std::ranges::count(table, name, &function::name) != 0; };
    return has_it(collections::array_functions()) || has_it(collections::sorting_functions());
}

// Null if the closure does not run over an array.
const node* iterated_array(const code& program_code, const node& body) {
    const auto index = static_cast<std::uint32_t>(&body - program_code.nodes.data());
    for (const node& term : std::span{program_code.nodes}.subspan(index)) {
        const auto operands = program_code.kids_of(term);
        if (std::ranges::count(operands, index) != 0) return iterates_array(term) ? &program_code.nodes[operands.front()] : nullptr;
    }
    return nullptr;
}

// Such as orders[0].items[1].
std::string element_path(const code& program_code, std::span<const closure_frame> frames) {
    std::string text;
    for (auto frame = frames.rbegin(); frame != frames.rend(); ++frame) {
        const node* const array = iterated_array(program_code, *frame->body);
        if (array == nullptr || frame->position.what != kind::number) continue;
        const std::string name = quotation(program_code.source, array->offset, array->length);
        if (text.empty())
            text = name;
        else
            text += name.starts_with('#') ? name.substr(1) : ", " + name;
        text += '[' + std::to_string(whole(frame->position.number).value_or(0)) + ']';
    }
    return text;
}

void add_context(const code& program_code, mistake& failure, std::span<const closure_frame> frames) {
    const std::string_view source = program_code.source;
    std::string context;
    const auto add = [&](const std::string& part) { context.append(context.empty() ? "" : ", ").append(part); };
    const bool has_lines = base::trim(source).find('\n') != std::string_view::npos;
    if (has_lines) add("line " + std::to_string(1 + std::ranges::count(source.substr(0, failure.offset), '\n')) + " of the expression");
    const std::string operation = quotation(source, failure.offset, failure.length);
    const bool is_quoted = failure.text.find('"' + operation + "\" ") != std::string::npos;
    const bool is_raised = operation.starts_with("error(") || operation.starts_with("required(");
    if (!operation.empty() && !is_quoted && !is_raised) add("in `" + operation + '`');
    const std::string element = element_path(program_code, frames);
    if (!element.empty()) add("at " + element);
    failure.context = std::move(context);
    failure.names_line_or_element = has_lines || !element.empty();
}

}  // namespace

mistake with_context(const code& program_code, mistake failure, std::span<const closure_frame> frames) {
    try {
        if (failure.payload == payload_fault::none) add_context(program_code, failure, frames);
    } catch (const std::bad_alloc&) {}
    return failure;
}

}  // namespace mqb::core::expressions
