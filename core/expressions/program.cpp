#include "core/expressions/program.hpp"

#include "core/expressions/machine.hpp"
#include "core/expressions/parser.hpp"
#include "core/expressions/unread_variables.hpp"

#include <re2/re2.h>
#include <simdjson.h>

#include <algorithm>

namespace mqb::core::expressions {

namespace {

std::vector<bool> reached(const code& c) {
    std::vector<bool> is_reached(c.nodes.size());
    is_reached[c.start] = true;
    for (std::size_t i = c.start + 1; i-- > 0;)  // parents stand behind their children
        if (is_reached[i])
            for (const std::uint32_t k : c.kids_of(c.nodes[i])) is_reached[k] = true;
    return is_reached;
}

bool is_foldable(const code& c, const node& n) {
    switch (n.what) {
        case op::constant:
        case op::field:
        case op::metadata:
        case op::root:
        case op::element:
        case op::local:
        case op::assign:
        case op::sequence:
        case op::closure:
        case op::message_part:
        case op::lambda:
        case op::method: return false;
        case op::call:
            if (!all_functions()[n.data].is_pure) return false;
            break;
        case op::match: return false;
        default: break;
    }
    return std::ranges::all_of(c.kids_of(n), [&](std::uint32_t k) { return c.nodes[k].what == op::constant; });
}

// Date functions are impure so that they are not folded, but they read the clock only if the message gives them no date.
bool is_generator(const code& c, const node& n) noexcept {
    if (n.what == op::method) {
        const std::string_view name = date_methods()[n.data].name;
        return name == "isToday" || name == "isTomorrow" || name == "isYesterday";
    }
    if (n.what != op::call || all_functions()[n.data].is_pure) return false;
    const auto date_functions = functions::of_dates();
    if (std::ranges::find(date_functions, all_functions()[n.data].name, &function::name) == date_functions.end()) return true;
    return n.count == 0 || all_functions()[n.data].name == "now" || c.nodes[c.kids_of(n).front()].what == op::constant;
}

// A copy whose parts all are the program's.
value kept(code& c, const value& v) {
    value out = v;
    switch (v.what) {
        case kind::text: return value::of(c.memory.copy(v.view()));
        case kind::list:
        case kind::range: {
            const auto all = c.memory.array<value>(v.items.size);
            for (std::size_t i = 0; i < all.size(); ++i) all[i] = kept(c, v.items.data[i]);
            out.items = {all.data(), all.size()};
            return out;
        }
        case kind::object: {
            const auto all = c.memory.array<member>(v.entries.size);
            for (std::size_t i = 0; i < all.size(); ++i) all[i] = {c.memory.copy(v.entries.data[i].key), kept(c, v.entries.data[i].what)};
            out.entries = {all.data(), all.size()};
            return out;
        }
        case kind::null:
        case kind::boolean:
        case kind::number: return out;
        default: throw mistake{0, 1, "the value cannot be written as a literal"};
    }
}

// An array or an object of constants, which the program owns already. The length of an expression bounds its size.
value literal_container(code& c, const node& n) {
    const auto constant = [&](std::size_t i) { return c.constants[c.nodes[c.kids_of(n)[i]].data]; };
    if (n.what == op::list) {
        const auto elements = c.memory.array<value>(n.count);
        for (std::size_t i = 0; i < elements.size(); ++i) elements[i] = constant(i);
        return value::of(std::span<const value>{elements});
    }
    const auto fields = c.memory.array<member>(n.count);
    for (std::size_t i = 0; i < fields.size(); ++i) fields[i] = {c.memory.copy(c.names[n.data + i]), constant(i)};
    return value::of(std::span<const member>{fields});
}

// Indexes a large container once for all messages. Its `at` then holds the position of the index in code::prepared.
value with_index(code& c, const node& n, value constant) {
    if (constant.what != kind::list && constant.what != kind::object) return constant;
    const std::size_t size = constant.is_list() ? constant.items.size : constant.entries.size;
    if (size < container_notes::fewest_items || constant.at != 0) return constant;
    workspace work;
    if (const auto index = machine{c, work, nullptr}.build_index(n, constant, c.memory)) {
        constant.at = static_cast<std::uint32_t>(c.prepared.size());
        c.prepared.push_back(std::make_shared<container_index>(*index));
    }
    return constant;
}

}  // namespace

code::code() = default;
code::~code() = default;

const value* call_site::literal(std::size_t i) const noexcept {
    if (i >= size()) return nullptr;
    const node& argument = program.nodes[arguments[i]];
    return argument.what == op::constant ? &program.constants[argument.data] : nullptr;
}

std::optional<std::string_view> call_site::literal_text(std::size_t i) const noexcept {
    const value* const constant = literal(i);
    if (!constant || constant->what != kind::text) return std::nullopt;
    return constant->view();
}

void call_site::fail(std::size_t i, std::string text) const {
    const node& argument = program.nodes[arguments[i]];
    throw mistake{argument.offset, argument.length, std::move(text)};
}

void call_site::warn(std::size_t i, std::string text) const {
    const node& argument = program.nodes[arguments[i]];
    program.warnings.push_back({argument.offset, argument.length, std::move(text)});
}

void fold(code& c, std::uint32_t at) {
    node& n = c.nodes[at];
    if (!is_foldable(c, n)) return;
    // What takes longer is left to the evaluation: a file of expressions is loaded at once, whatever they hold.
    constexpr std::size_t little_memory = 64u << 10;
    constexpr std::uint64_t few_steps = 1'000;
    workspace work{little_memory, few_steps};
    try {
        const bool is_literal = n.what == op::list || n.what == op::object;
        c.constants.push_back(with_index(c, n, is_literal ? literal_container(c, n) : kept(c, machine{c, work, nullptr}.run(at))));
    } catch (const mistake&) {
        return;  // it may never be evaluated
    } catch (const arena::exhausted&) { return; }
    n.what = op::constant;
    n.data = static_cast<std::uint32_t>(c.constants.size() - 1);
    n.count = 0;
    n.depth = 1;
}

outcome<program> compile(std::string_view source, purpose meant_for) { return compile(source, meant_for, digest_check::at_compilation); }

outcome<program> compile(std::string_view source, purpose meant_for, digest_check digests) {
    const auto made = std::make_shared<code>();
    made->source = source;
    made->meant_for = meant_for;
    made->digests = digests;
    if (meant_for == purpose::fold) made->locals.emplace_back("state");
    if (!simdjson::validate_utf8(source.data(), source.size())) return mistake{0, 1, "the expression is not UTF-8"};
    try {
        parser{*made}.run();
    } catch (const mistake& m) { return m; } catch (const arena::exhausted&) {
        return mistake{0, 1, "the strings in the expression are too long"};
    }
    for (mistake& warning : unread_variables(*made)) made->warnings.push_back(std::move(warning));
    program out{made};
    made->reads_payload = !out.payload_paths().empty();
    return out;
}

const std::string& program::source() const noexcept { return code_->source; }
purpose program::meant_for() const noexcept { return code_->meant_for; }
const std::vector<std::string>& program::metadata_keys() const noexcept { return code_->metadata; }

const std::vector<mistake>& program::warnings() const noexcept { return code_->warnings; }

bool program::reads_message() const noexcept {
    if (code_->reads_payload || !code_->metadata.empty()) return true;
    return std::ranges::any_of(code_->nodes, [](const node& n) { return n.what == op::message_part; });
}

bool program::generates() const noexcept {
    return std::ranges::any_of(code_->nodes, [this](const node& n) { return is_generator(*code_, n); });
}

bool program::needs_payload() const noexcept { return code_->reads_payload; }

std::vector<std::string> program::payload_paths() const {
    const std::vector<bool> is_reached = reached(*code_);
    std::vector<std::string> out;
    for (std::size_t i = 0; i < code_->nodes.size(); ++i) {
        const node& n = code_->nodes[i];
        if (!is_reached[i] || (n.what != op::field && n.what != op::root)) continue;
        std::string text = n.what == op::root ? "$root" : code_->fields[n.data].text();
        if (std::ranges::find(out, text) == out.end()) out.push_back(std::move(text));
    }
    return out;
}

}  // namespace mqb::core::expressions
