#include "core/expressions/string_rules.hpp"

#include "core/expressions/date_format.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>
#include <ranges>

namespace mqb::core::expressions {

namespace {

constexpr std::size_t max_lookalike_size = 40;

bool looks_like_timestamp(std::string_view text) noexcept {
    constexpr std::size_t min_size = std::string_view{"2026-01-31T10:00Z"}.size();
    return text.size() >= min_size && text.size() <= max_lookalike_size && text[4] == '-' && text[13] == ':';
}

// Two such timestamps have the same order as text and in time, so they need no parsing.
bool have_same_layout(std::string_view left, std::string_view right) noexcept {
    const std::size_t zone_size = left.ends_with('Z') ? 1 : 6;
    return left.size() == right.size() && left[10] == right[10] && right.ends_with(left.substr(left.size() - zone_size));
}

bool looks_like_boolean(std::string_view text) noexcept {
    constexpr std::string_view words[] = {"true", "false", "yes", "no", "t", "f", "y", "n", "1", "0"};
    return std::ranges::any_of(words, [text](std::string_view word) { return std::ranges::equal(text, word, {}, base::to_lower); });
}

}  // namespace

std::optional<string_rule> marker_named(std::string_view name) noexcept {
    for (const string_rule rule : {string_rule::as_text, string_rule::as_numbers})
        if (name == marker_of(rule)) return rule;
    return std::nullopt;
}

std::string_view marker_of(string_rule rule) noexcept {
    if (rule == string_rule::standard) return {};
    return rule == string_rule::as_text ? "asText" : "asNumbers";
}

bool is_ordering(op what) noexcept { return what == op::less || what == op::at_most || what == op::greater || what == op::at_least; }

// These operations have no other use for `flag`, and an ordering has none for `data`.
void set_rule(node& operation, string_rule rule) noexcept {
    constexpr op affected[] = {op::add, op::equal, op::not_equal, op::in, op::not_in, op::call};
    if (is_ordering(operation.what)) operation.data = rule == string_rule::as_numbers ? 1 : 0;
    if (is_ordering(operation.what) || std::ranges::contains(affected, operation.what)) operation.flag = rule == string_rule::as_text;
}

string_rule rule_of(const node& operation) noexcept {
    if (operation.flag && operation.what != op::match && operation.what != op::constant) return string_rule::as_text;
    return is_ordering(operation.what) && operation.data == 1 ? string_rule::as_numbers : string_rule::standard;
}

bool is_numeric_text(std::string_view text) noexcept {
    decimal number;
    return read_decimal(base::trim(text), number) == reading::number;
}

std::optional<value::moment> instant_of(std::string_view text) noexcept {
    if (!looks_like_timestamp(text)) return std::nullopt;
    const base::scanned_time time = scan_date(text);
    if (!time || !time.offset) return std::nullopt;
    return precise_date(nanosecond_count{time.utc_seconds()} * ns_per_second + time.fraction_ticks(9), nullptr);
}

int order_strings(std::string_view left, std::string_view right, string_rule rule) noexcept {
    if (rule == string_rule::as_numbers) {
        decimal first, second;
        if (read_decimal(base::trim(left), first) == reading::number && read_decimal(base::trim(right), second) == reading::number)
            return compare(first, second);
    }
    if (rule != string_rule::as_text && looks_like_timestamp(left) && !have_same_layout(left, right)) {
        const auto first = instant_of(left), second = instant_of(right);
        if (first && second) return (since_epoch(*first) > since_epoch(*second)) - (since_epoch(*first) < since_epoch(*second));
    }
    return std::clamp(left.compare(right), -1, 1);
}

const char* missing_conversion(std::string_view text, kind other) noexcept {
    if (text.size() > max_lookalike_size) return nullptr;
    if (other == kind::date) return !text.empty() && text.front() >= '0' && text.front() <= '9' ? "parseDate(x)" : nullptr;
    if (other == kind::boolean) return looks_like_boolean(text) ? "bool(x)" : nullptr;
    return (other == kind::number || other == kind::raw_number) && is_numeric_text(text) ? "number(x)" : nullptr;
}

const path* field_behind(const code& program_code, const node& operand) {
    const node* term = &operand;
    while (term->what == op::coalesce || term->what == op::local) {
        if (term->what == op::local) {
            const auto assigns = [slot = term->data](const node& other) { return other.what == op::assign && other.data == slot; };
            const auto assignment = std::ranges::find_if(program_code.nodes, assigns);
            if (assignment == program_code.nodes.end()) return nullptr;
            term = &*assignment;
        }
        term = &program_code.nodes[program_code.kids_of(*term).front()];
    }
    return term->what == op::field ? &program_code.fields[term->data] : nullptr;
}

std::string with_markers(const code& program_code, string_rule rule, const std::function<bool(const node&)>& selects) {
    std::string source = program_code.source;
    std::size_t marked_from = source.size();
    // In reverse, an operation comes before its operands and before those to its left, so an insertion moves none that is still to come.
    for (const node& operation : program_code.nodes | std::views::reverse) {
        if (operation.offset >= marked_from || rule_of(operation) != string_rule::standard || !selects(operation)) continue;
        source.insert(operation.offset + operation.length, ")");
        source.insert(operation.offset, std::string{marker_of(rule)} + '(');
        marked_from = operation.offset;
    }
    return source;
}

}  // namespace mqb::core::expressions
