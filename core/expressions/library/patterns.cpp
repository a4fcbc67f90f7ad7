// Functions that find, replace and split with a regular expression. The pattern is argument 1 and is compiled at load.
#include "core/expressions/library/text_library.hpp"
#include "core/expressions/library/text_support.hpp"

#include <re2/re2.h>

#include <ctime>

namespace mqb::core::expressions::text_library {

namespace {

constexpr int max_pattern_groups = 64;

// Rewrites (?<name>…) as (?P<name>…), the only form that RE2 accepted before 2023.
std::string with_python_groups(std::string_view rest) {
    std::string source;
    bool is_in_class = false;
    while (!rest.empty()) {
        if (rest[0] == '[' || rest[0] == ']') is_in_class = rest[0] == '[';
        const bool is_lookbehind = rest.starts_with("(?<=") || rest.starts_with("(?<!");
        if (!is_in_class && !is_lookbehind && take_prefix(rest, "(?<")) {
            source += "(?P<";
        } else {
            source += take_bytes(rest, rest[0] == '\\' ? 2 : 1);
        }
    }
    return source;
}

std::shared_ptr<const RE2> compile_regex(const call_site& site) {
    const auto source = site.literal_text(1);
    if (!source) site.fail(1, "the pattern must be a string literal");
    RE2::Options options{RE2::Quiet};
    options.set_max_mem(4 << 20);
    auto regex = std::make_shared<const RE2>(std::string{*source}, options);
    if (!regex->ok()) regex = std::make_shared<const RE2>(with_python_groups(*source), options);
    if (!regex->ok()) site.fail(1, "invalid regular expression: " + regex->error());
    if (regex->NumberOfCapturingGroups() > max_pattern_groups) site.fail(1, "the pattern has more than 64 groups");
    if (regex->NamedCapturingGroups().size() != regex->CapturingGroupNames().size()) site.fail(1, "two groups have the same name");
    return regex;
}

prepared_data prepare_regex(const call_site& site) { return compile_regex(site); }

prepared_data prepare_named_groups(const call_site& site) {
    auto regex = compile_regex(site);
    if (regex->CapturingGroupNames().empty())
        site.fail(1, "the pattern has no named group; write (?P<name>…), or use \"extract\" for numbered groups");
    return regex;
}

// Takes what follows a "$" in a replacement: 1, name, <1>, <name>, {1} or {name}. None if the pattern has no such group.
std::optional<std::size_t> take_group_reference(std::string_view& rest, const RE2& regex) {
    std::size_t length = 0;
    std::string_view name;
    if (rest.starts_with('<') || rest.starts_with('{')) {
        length = rest.find(rest[0] == '<' ? '>' : '}');
        if (length == npos) return std::nullopt;
        name = take_bytes(rest, length + 1).substr(1, length - 1);
    } else if (name = take_digits(rest); name.empty()) {
        while (length < rest.size() && (digit_value(rest[length]) != no_digit || rest[length] == '_')) ++length;
        name = take_bytes(rest, length);
    }
    for (const auto& [index, group_name] : regex.CapturingGroupNames())
        if (group_name == name) return static_cast<std::size_t>(index);
    return parse_count(name, static_cast<std::size_t>(regex.NumberOfCapturingGroups()));
}

// Literal text, followed by a group unless that is npos.
struct replacement_part {
    std::string_view literal;
    std::size_t group_index = npos;
};

struct prepared_replacement {
    std::shared_ptr<const RE2> regex;
    std::vector<replacement_part> parts;  // empty if the replacement is computed, so that a "$" in a message stays text
};

prepared_data prepare_replacement(const call_site& site) {
    auto plan = std::make_shared<prepared_replacement>();
    plan->regex = compile_regex(site);
    std::string_view rest = site.literal_text(2).value_or("");
    if (plan->regex->NumberOfCapturingGroups() > 0) {
        if (rest.find("\\1") != npos) site.fail(2, "\\1 would be inserted as text; write $1 for the first group");
        if (!site.literal(2)) site.warn(2, "a computed replacement cannot refer to groups; use \"replaceWith\", or write them as (?:…)");
    }
    while (!rest.empty()) {
        replacement_part& part = plan->parts.emplace_back();
        const std::size_t dollar = rest.find('$');
        if (dollar != npos && rest.substr(dollar).starts_with("$$")) {
            part.literal = take_bytes(rest, dollar + 2).substr(0, dollar + 1);
            continue;
        }
        part.literal = take_until(rest, "$");
        if (dollar == npos) break;
        const auto index = take_group_reference(rest, *plan->regex);
        if (!index)
            site.fail(2, "the replacement refers to a group that the pattern does not have; a dollar sign is $$, or $$$$ in a route file");
        part.group_index = *index;
    }
    return plan;
}

// Visits the matches in argument 0 from left to right. They do not overlap, and an empty match directly after another is skipped.
class match_cursor {
public:
    explicit match_cursor(const call& c) : match_cursor(c, *static_cast<const RE2*>(c.prepared)) {}
    match_cursor(const call& c, const RE2& regex)
        : call_(c), regex_(regex), text_(read_text(c, 0)),
          groups_(c.by.memory().array<re2::StringPiece>(static_cast<std::size_t>(regex.NumberOfCapturingGroups()) + 1)) {
        c.by.spend(c.at, search_cost());
    }

    bool advance() {
        const re2::StringPiece input{text_.data(), text_.size()};
        while (search_from_ <= text_.size()) {
            if (search_from_ != 0) charge_repeated_search();
            if (!regex_.Match(input, search_from_, text_.size(), RE2::UNANCHORED, groups_.data(), static_cast<int>(groups_.size()))) break;
            const auto start = static_cast<std::size_t>(groups_[0].data() - text_.data());
            const bool follows_match = search_from_ != 0 && start == match_end_;
            const bool is_inside_character = start < text_.size() && base::is_utf8_continuation(text_[start]);
            search_from_ = start + std::max<std::size_t>(groups_[0].size(), 1);
            if (groups_[0].empty() && (follows_match || is_inside_character)) continue;
            for (std::size_t i = 0; i < groups_.size(); ++i)
                if (!base::is_utf8(group_text(i))) reject(call_, 1, "matched only a part of a character");
            gap_ = text_.substr(match_end_, start - match_end_);
            match_end_ = start + groups_[0].size();
            return true;
        }
        return false;
    }

    // The text between the previous match and this one, and the text after this one.
    [[nodiscard]] std::string_view gap() const noexcept { return gap_; }
    [[nodiscard]] std::string_view tail() const noexcept { return text_.substr(match_end_); }
    [[nodiscard]] std::string_view group_text(std::size_t i) const noexcept { return {groups_[i].data(), groups_[i].size()}; }

    [[nodiscard]] value whole_match() const { return group_value(0); }
    [[nodiscard]] value numbered_groups() const {
        builder<value> out{call_, groups_.size()};
        for (std::size_t i = 0; i < groups_.size(); ++i) out.push(group_value(i));
        return out.finish();
    }
    [[nodiscard]] value named_groups() const {
        builder<member> out{call_, regex_.CapturingGroupNames().size()};
        for (const auto& [index, name] : regex_.CapturingGroupNames()) out.push({name, group_value(static_cast<std::size_t>(index))});
        return out.finish();
    }

private:
    [[nodiscard]] value group_value(std::size_t i) const noexcept { return groups_[i].data() ? value::of(group_text(i)) : value{}; }

    // The worst case of one search, as for `matches`.
    [[nodiscard]] std::uint64_t search_cost() const {
        const std::uint64_t weight = static_cast<std::uint64_t>(regex_.ProgramSize()) * (groups_.size() + 8) / 8;
        return (text_.size() - search_from_) * std::max<std::uint64_t>(weight, 16) / 128;
    }

    // With a pattern such as "a.*z|a", every search reads to the end of the text, and RE2 does not report how far it read. Charging that
    // worst case would reject ordinary patterns on long texts, so the charge is capped by the processor time that was really used.
    void charge_repeated_search() {
        constexpr std::uint64_t steps_between_readings = 4096;
        constexpr std::uint64_t nanoseconds_per_step = 200;
        call_.by.spend(call_.at, 2);
        worst_case_steps_ += search_cost();
        if (worst_case_steps_ < steps_between_readings) return;
        timespec used{};
        ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
        const std::uint64_t clock_steps = static_cast<std::uint64_t>(used.tv_sec * 1'000'000'000 + used.tv_nsec) / nanoseconds_per_step;
        if (last_clock_steps_ != 0) call_.by.spend(call_.at, std::min(worst_case_steps_, clock_steps - last_clock_steps_));
        last_clock_steps_ = clock_steps;
        worst_case_steps_ = 0;
    }

    const call& call_;
    const RE2& regex_;
    std::string_view text_;
    std::span<re2::StringPiece> groups_;
    std::string_view gap_;
    std::size_t search_from_ = 0;
    std::size_t match_end_ = 0;
    std::uint64_t worst_case_steps_ = 0;
    std::uint64_t last_clock_steps_ = 0;
};

value capture_first(const call& c) {
    match_cursor cursor{c};
    if (!cursor.advance()) reject(c, 0, "does not match the pattern");
    return cursor.named_groups();
}

template <value (match_cursor::*Select)() const>
value collect_matches(const call& c) {
    match_cursor cursor{c};
    builder<value> out{c};
    while (cursor.advance()) out.push((cursor.*Select)());
    return out.finish();
}

value split_pattern(const call& c) {
    match_cursor cursor{c};
    const std::size_t max_parts = read_count(c, 2, npos);
    if (max_parts == 0) reject(c, 2, "must be at least 1");
    builder<value> out{c};
    while (out.size() + 1 < max_parts && cursor.advance()) out.push(value::of(cursor.gap()));
    out.push(value::of(cursor.tail()));
    return out.finish();
}

value replace_pattern(const call& c) {
    const auto& plan = *static_cast<const prepared_replacement*>(c.prepared);
    match_cursor cursor{c, *plan.regex};
    const std::string_view replacement = read_scalar(c, 2, c[2]);
    text_builder out{c, cursor.tail().size()};
    for (std::size_t left = read_count(c, 3, npos); left > 0 && cursor.advance(); --left) {
        c.by.spend(c.at, plan.parts.size());
        out.append(cursor.gap());
        if (plan.parts.empty()) out.append(replacement);
        for (const replacement_part& part : plan.parts) {
            out.append(part.literal);
            if (part.group_index != npos) out.append(cursor.group_text(part.group_index));
        }
    }
    out.append(cursor.tail());
    return out.finish();
}

value replace_with(const call& c) {
    match_cursor cursor{c};
    text_builder out{c, cursor.tail().size()};
    while (cursor.advance()) {
        const value replacement = c.by.apply(c.by.argument_node(c.at, 2), {cursor.whole_match(), cursor.numbered_groups()});
        if (replacement.is_null() && c.by.is_filter()) return {};
        if (replacement.is_null()) reject(c, 2, "is missing or null");
        out.append(cursor.gap());
        out.append(read_scalar(c, 2, replacement));
    }
    out.append(cursor.tail());
    return out.finish();
}

constexpr function pattern_table[] = {
    {"capture", 2, 2, false, true, &capture_first, &prepare_named_groups},
    {"captureAll", 2, 2, false, true, &collect_matches<&match_cursor::named_groups>, &prepare_named_groups},
    {"extractAll", 2, 2, false, true, &collect_matches<&match_cursor::numbered_groups>, &prepare_regex},
    {"findAll", 2, 2, false, true, &collect_matches<&match_cursor::whole_match>, &prepare_regex},
    {"splitPattern", 2, 3, false, true, &split_pattern, &prepare_regex},
    {"replacePattern", 3, 4, false, true, &replace_pattern, &prepare_replacement},
    {"replaceWith", 3, 3, false, true, &replace_with, &prepare_regex, {.position = 2}},
};

}  // namespace

std::span<const function> pattern_functions() noexcept { return pattern_table; }

}  // namespace mqb::core::expressions::text_library
