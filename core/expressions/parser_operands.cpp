#include "core/expressions/json_document.hpp"
#include "core/expressions/parser.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <utility>

namespace mqb::core::expressions {

namespace {

// Whether the source starts like 007 or 2026-10-15.
bool looks_like_unquoted_text(std::string_view source) {
    std::string shape{source.substr(0, 10)};
    for (char& character : shape)
        if (character >= '0' && character <= '9') character = '0';
    return shape == "0000-00-00" || (source.starts_with('0') && shape.starts_with("00"));
}

}  // namespace

namespace {

std::string in_quotes(std::string_view text) { return '"' + std::string{text} + '"'; }

constexpr std::array<std::string_view, 6> comparison_signs{"==", "!=", "<", ">", "<=", ">="};

// `a.b` for a source that starts with `[a][b]`, and the length of that start.
std::pair<std::string, std::uint32_t> bracketed_path(std::string_view source) {
    std::string dotted;
    std::size_t length = 0;
    while (source.substr(length).starts_with('[')) {
        const std::size_t end = source.find_first_of("[]", length + 1);
        if (end == std::string_view::npos || source[end] != ']') break;
        const std::string_view part = source.substr(length + 1, end - length - 1);
        if (part.find_first_not_of("0123456789") == std::string_view::npos)
            dotted += source.substr(length, end + 1 - length);
        else
            dotted.append(length == 0 ? "" : ".").append(part);
        length = end + 1;
    }
    return {dotted, static_cast<std::uint32_t>(length)};
}

std::string_view between_quotes(const token& t) { return t.text.substr(1, t.text.size() - 2); }

}  // namespace

std::uint32_t parser::operand() {
    const token t = words_->now;
    switch (t.what) {
        case word::number: {
            (void)take();
            decimal d;
            if (read_decimal(t.text, d) != reading::number)
                throw mistake{t.offset, t.length,
                              "the number has more than " + std::to_string(decimal::most_digits) + " digits, or is out of range"};
            if (looks_like_unquoted_text(std::string_view{code_.source}.substr(t.offset)))
                throw mistake{t.offset, t.length,
                              "a date or a code with leading zeros would be read as a number; for a string, put quotes inside the "
                              "expression, as in \"'007'\""};
            return constant(t.offset, value::of(d));
        }
        case word::text: (void)take(); return text_constant(t.offset, unquoted(between_quotes(t), t.offset + 1));
        case word::pattern: (void)take(); return template_of(t);
        case word::name: return name(t);
        case word::sign:
            if (t.is("(")) return round_bracket(t);
            if (t.is("[")) return square_bracket(t);
            if (t.is("{")) return object(t);
            if (t.is("#")) {
                (void)take();
                if (closures_ == 0)
                    throw mistake{t.offset, 1,
                                  "\"#\" is only valid inside map, filter and similar functions, where it is the current element"};
                return add(op::element, t.offset, {});
            }
            break;
        case word::end: break;
    }
    unexpected("a value");
}

std::uint32_t parser::name(const token& t) {
    if (t.is("or") || t.is("and") || t.is("in") || t.is("not")) {
        if (words_->next.is(")") || words_->next.is(",") || words_->next.is("}") || words_->next.is(".") || words_->next.is("=="))
            throw mistake{t.offset, t.length,
                          in_quotes(t.text) + " is an operator; write $root[" + in_quotes(t.text) + "] for a field of that name"};
        unexpected("a value");
    }
    (void)take();
    if (words_->now.is("(")) return called(t);
    if (t.is("true") || t.is("false")) return constant(t.offset, value::of(t.is("true")));
    if (t.is("null")) return constant(t.offset, value{});
    if (t.is("meta")) return metadata(t);
    if (t.is("$root")) return add(op::root, t.offset, {});
    if (const auto part = std::ranges::find(message_part_names, t.text); part != message_part_names.end())
        return add(op::message_part, t.offset, {}, static_cast<std::uint32_t>(part - message_part_names.begin()));
    if (t.text.starts_with('$'))
        throw mistake{
            t.offset, t.length,
            in_quotes(t.text) + " is not defined; the message is $root (the JSON payload), $text, $bytes, $meta, $id and $tombstone"};
    const auto local = std::find_if(scope_.rbegin(), scope_.rend(), [&](std::uint32_t slot) { return code_.locals[slot] == t.text; });
    if (local != scope_.rend()) return add(op::local, t.offset, {}, *local);
    return field(t.offset, {{std::string{t.text}}});
}

std::uint32_t parser::metadata(const token& t) {
    std::string key;
    if (takes(".")) {
        if (words_->now.what != word::name) unexpected("a metadata key");
        key = take().text;
        if (words_->now.is(".") && words_->next.what == word::name)
            throw mistake{
                t.offset, words_->next.offset + words_->next.length - t.offset,
                "a metadata key that contains a dot must be written as meta[\"" + key + '.' + std::string{words_->next.text} + "\"]"};
    } else {
        if (!words_->now.is("[") || words_->next.what != word::text)
            throw mistake{t.offset, t.length,
                          "\"meta\" must be followed by a key: meta.key or meta[\"a.key\"]; $meta is all metadata as an object"};
        (void)take();
        const token text = take();
        key = unquoted(between_quotes(text), text.offset + 1);
        expect("]", "the metadata key");
    }
    const auto known = std::ranges::find(code_.metadata, key);
    const auto at = static_cast<std::uint32_t>(known - code_.metadata.begin());
    if (known == code_.metadata.end()) code_.metadata.push_back(std::move(key));
    return add(op::metadata, t.offset, {}, at);
}

std::uint32_t parser::postfix(std::uint32_t of, std::uint32_t from) {
    for (;;) {
        if (words_->now.is(".")) {
            (void)take();
            if (words_->now.what != word::name) unexpected("a name after \".\"");
            const token t = take();
            if (words_->now.is("(")) {
                of = method(of, t, from);
            } else if (const auto path = longer(of, from, std::string{t.text})) {
                of = *path;
            } else {
                of = add(op::member, from, {of}, name_of(t.text));
            }
        } else if (words_->now.is("[")) {
            of = bracket(of, from);
        } else {
            return of;
        }
    }
}

std::uint32_t parser::bracket(std::uint32_t of, std::uint32_t from) {
    const token t = take();
    enter(t.offset);
    const auto nothing = [&] { return constant(words_->now.offset, value{}); };
    const std::uint32_t first = words_->now.is(":") ? nothing() : expression(weakest);
    if (takes(":")) {
        const std::uint32_t last = words_->now.is("]") ? nothing() : expression(weakest);
        expect("]", "the end of the slice");
        leave();
        return add(op::slice, from, {of, first, last});
    }
    expect("]", "the index");
    leave();
    if (const node& n = code_.nodes[first]; n.what == op::constant) {
        const value& v = code_.constants[n.data];
        if (v.what == kind::text) {
            if (const auto path = longer(of, from, std::string{v.view()})) return *path;
            return add(op::member, from, {of}, name_of(v.view()));
        }
        if (v.what == kind::number) {
            const auto i = whole(v.number);
            if (!i) throw mistake{n.offset, n.length, "an index must be an integer"};
            if (*i >= 0 && *i <= INT32_MAX)
                if (const auto path = longer(of, from, static_cast<std::uint32_t>(*i))) return *path;
        }
    }
    return add(op::index, from, {of, first});
}

std::optional<std::uint32_t> parser::longer(std::uint32_t of, std::uint32_t from, step next) {
    const node& n = code_.nodes[of];
    if (n.what != op::field && n.what != op::root) return std::nullopt;
    path p;
    if (n.what == op::field) p = code_.fields[n.data];
    if (p.steps.size() == json_document::deepest)
        throw mistake{from, end_ - from, "the path is longer than " + std::to_string(json_document::deepest) + " steps"};
    // `$root[0]` reads no field by its name; such a path begins with an index.
    p.steps.push_back(std::move(next));
    return field(from, std::move(p));
}

std::vector<std::uint32_t> parser::arguments(std::string_view of, const function* callee) {
    std::vector<std::uint32_t> out;
    enter(words_->now.offset);
    expect("(", in_quotes(of));
    while (!words_->now.is(")")) {
        const bool is_closure = callee && !out.empty() && out.size() == callee->body.position;
        if (!is_closure && is_at_parameters())
            throw mistake{words_->now.offset, words_->now.length,
                          "argument " + std::to_string(out.size() + 1) + " of " + in_quotes(of) + " must be a value, not a closure"};
        out.push_back(is_closure ? closure_body(of, callee->body, !callee->is_lazy) : expression(weakest));
        if (!takes(",")) break;
    }
    expect(")", "the arguments of " + in_quotes(of));
    leave();
    return out;
}

void parser::check_count(const function& f, std::size_t given, std::uint32_t from) const {
    if (given >= f.least && given <= f.most) return;
    const std::string most = std::to_string(f.most);
    const std::string wanted = f.least == f.most     ? most
                               : f.most == UINT8_MAX ? "at least " + std::to_string(f.least)
                                                     : std::to_string(f.least) + " to " + most;
    throw mistake{from, end_ - from,
                  in_quotes(f.name) + " takes " + wanted + (wanted == "1" ? " argument" : " arguments") + ", not " + std::to_string(given)};
}

std::uint32_t parser::called(const token& t) {
    if (const auto c = closure_named(t.text)) return closure_call(t, *c);
    if (const auto rule = marker_named(t.text)) return marker(t, *rule);
    if (t.is("matches") || t.is("extract")) return pattern_call(t);
    const auto all = all_functions();
    const auto found = std::ranges::find(all, t.text, &function::name);
    if (found == all.end()) throw mistake{t.offset, t.length, "there is no function " + in_quotes(t.text) + near_function(t.text)};
    const auto given = arguments(t.text, &*found);
    check_count(*found, given.size(), t.offset);
    return add(op::call, t.offset, given, static_cast<std::uint32_t>(found - all.begin()), prepare(*found, given));
}

std::uint32_t parser::marker(const token& t, string_rule rule) {
    enter(t.offset);
    expect("(", in_quotes(t.text));
    const string_rule outer_rule = std::exchange(rule_, rule);
    const std::uint32_t inside = statements();
    rule_ = outer_rule;
    (void)takes(";");
    expect(")", "the argument of " + in_quotes(t.text));
    leave();
    return inside;
}

std::uint32_t parser::prepare(const function& f, std::span<const std::uint32_t> given) {
    if (!f.prepare) return 0;
    code_.prepared.push_back(f.prepare({code_, given}));
    return static_cast<std::uint32_t>(code_.prepared.size() - 1);
}

bool parser::is_at_parameters() const {
    if (words_->now.what == word::name) return words_->next.is("=>");
    if (!words_->now.is("(") || words_->next.what != word::name) return false;
    lexer ahead = words_->words;
    const token third = ahead.next();
    return third.is(",") || (third.is(")") && ahead.next().is("=>"));
}

std::uint32_t parser::closure_body(std::string_view of, const closure_argument& shape, bool binds_element) {
    if (!is_at_parameters()) {
        if (shape.min_parameters > 1) unexpected("a closure such as (total, x) => total + x in " + in_quotes(of));
        if (binds_element) ++closures_;
        const std::uint32_t body = expression(weakest);
        if (binds_element) --closures_;
        return body;
    }
    const std::uint32_t from = words_->now.offset;
    const std::size_t outer_scope = scope_.size();
    std::vector<std::uint32_t> kids;
    const bool has_parentheses = takes("(");
    do {
        if (words_->now.what != word::name) unexpected("a parameter name");
        const token parameter = take();
        if (kids.size() == shape.max_parameters)
            throw mistake{
                parameter.offset, parameter.length,
                "too many parameters: the closure of " + in_quotes(of) + " takes at most " + std::to_string(shape.max_parameters)};
        for (std::size_t i = outer_scope; i < scope_.size(); ++i)
            if (code_.locals[scope_[i]] == parameter.text)
                throw mistake{parameter.offset, parameter.length, "the parameter " + in_quotes(parameter.text) + " appears twice"};
        kids.push_back(add(op::local, parameter.offset, {}, declare(parameter)));
    } while (takes(","));
    if (has_parentheses) expect(")", "the parameters");
    if (kids.size() < shape.min_parameters)
        throw mistake{from, end_ - from,
                      "too few parameters: the closure of " + in_quotes(of) + " takes at least " + std::to_string(shape.min_parameters)};
    expect("=>", "the parameters");
    kids.push_back(expression(weakest));
    scope_.resize(outer_scope);
    return add(op::lambda, from, kids);
}

std::uint32_t parser::closure_call(const token& t, closure c) {
    enter(t.offset);
    expect("(", in_quotes(t.text));
    const std::uint32_t list = expression(weakest);
    if (!takes(",")) unexpected("\",\" and an expression using \"#\" in " + in_quotes(t.text));
    const std::uint32_t body = closure_body(t.text, {}, true);
    expect(")", "the arguments of " + in_quotes(t.text));
    leave();
    return add(op::closure, t.offset, {list, body}, static_cast<std::uint32_t>(c));
}

std::uint32_t parser::method(std::uint32_t of, const token& name, std::uint32_t from) {
    const auto all = date_methods();
    const auto found = std::ranges::find(all, name.text, &function::name);
    if (found == all.end()) throw mistake{name.offset, name.length, "there is no method " + in_quotes(name.text) + near_method(name.text)};
    std::vector<std::uint32_t> kids = arguments(name.text);
    check_count(*found, kids.size(), name.offset);
    kids.insert(kids.begin(), of);
    return add(op::method, from, kids, static_cast<std::uint32_t>(found - all.begin()), prepare(*found, kids));
}

std::uint32_t parser::pattern_call(const token& t) {
    const auto given = arguments(t.text);
    if (given.size() != 2)
        throw mistake{t.offset, end_ - t.offset, in_quotes(t.text) + " takes 2 arguments, not " + std::to_string(given.size())};
    const node& n = code_.nodes[given[1]];
    if (n.what != op::constant || code_.constants[n.data].what != kind::text)
        throw mistake{n.offset, n.length, "the pattern of " + in_quotes(t.text) + " must be a string literal"};
    RE2::Options options{RE2::Quiet};
    options.set_max_mem(4 << 20);
    const std::string_view text = code_.constants[n.data].view();
    auto pattern = std::make_unique<RE2>(re2::StringPiece{text.data(), text.size()}, options);
    if (!pattern->ok()) throw mistake{n.offset, n.length, "invalid regular expression: " + pattern->error()};
    if (pattern->NumberOfCapturingGroups() > 64) throw mistake{n.offset, n.length, "the pattern has more than 64 groups"};
    const bool is_extract = t.is("extract");
    code_.patterns.push_back(std::move(pattern));
    const std::uint32_t at = add(op::match, t.offset, given, static_cast<std::uint32_t>(code_.patterns.size() - 1));
    code_.nodes[at].flag = is_extract;
    return at;
}

std::uint32_t parser::round_bracket(const token& t) {
    (void)take();
    enter(t.offset);
    const std::uint32_t inside = statements();
    if (words_->now.is("..")) return range(t, inside);
    expect(")", "the expression in parentheses");
    leave();
    return inside;
}

std::uint32_t parser::square_bracket(const token& t) {
    (void)take();
    enter(t.offset);
    std::vector<std::uint32_t> items;
    while (!words_->now.is("]")) {
        items.push_back(expression(weakest));
        if (items.size() == 1 && words_->now.is("..")) return range(t, items.front());
        if (!takes(",")) break;
    }
    expect("]", "the elements of the array");
    leave();
    // As an array, Logstash's `[a][b]` and `[a] == 1` would be valid, and never match.
    const word next = words_->next.what;
    const bool is_indexed = words_->now.is("[") && next == word::name;
    const bool is_compared = (next == word::text || next == word::number) &&
                             std::ranges::any_of(comparison_signs, [&](std::string_view sign) { return words_->now.is(sign); });
    if (items.size() == 1 && code_.nodes[items.front()].what == op::field && (is_indexed || is_compared)) {
        const std::string_view rest = std::string_view{code_.source}.substr(t.offset);
        if (const auto [dotted, length] = bracketed_path(rest); length != 0)
            throw mistake{t.offset, length, "square brackets make an array; write the field as " + dotted};
    }
    return add(op::list, t.offset, items);
}

std::uint32_t parser::range(const token& t, std::uint32_t from) {
    (void)take();
    const std::uint32_t to = expression(weakest);
    const bool is_open = t.is("(");
    expect(is_open ? ")" : "]", "the end of the range");
    leave();
    return add(op::range, t.offset, {from, to}, is_open ? 1 : 0);
}

std::uint32_t parser::object_key() {
    const token key = words_->now;
    if (key.what == word::name) return text_constant(key.offset, take().text);
    if (key.what == word::text || key.what == word::pattern) return operand();
    if (!takes("[")) unexpected("a key (a name, a string or [expression])");
    const std::uint32_t computed = expression(weakest);
    expect("]", "the computed key");
    return computed;
}

std::uint32_t parser::object(const token& t) {
    (void)take();
    enter(t.offset);
    std::vector<std::uint32_t> kids;
    std::vector<std::uint32_t> keys_and_values;
    std::vector<std::string> keys;  // the constant ones
    while (!words_->now.is("}")) {
        keys_and_values.push_back(object_key());
        const node key = code_.nodes[keys_and_values.back()];
        if (key.what == op::constant && code_.constants[key.data].what == kind::text) {
            const std::string_view text = code_.constants[key.data].view();
            if (std::ranges::find(keys, text) != keys.end())
                throw mistake{key.offset, key.length, "the key " + in_quotes(text) + " appears twice"};
            keys.emplace_back(text);
        }
        expect(":", "the key");
        kids.push_back(expression(weakest));
        keys_and_values.push_back(kids.back());
        if (!takes(",")) break;
    }
    expect("}", "the members of the object");
    leave();
    if (keys.size() != kids.size()) return add(op::computed_object, t.offset, keys_and_values);
    const auto first = static_cast<std::uint32_t>(code_.names.size());
    code_.names.insert(code_.names.end(), keys.begin(), keys.end());
    return add(op::object, t.offset, kids, first);
}

std::uint32_t parser::template_of(const token& t) {
    enter(t.offset);
    const std::uint32_t to = t.offset + t.length - 1;
    std::vector<std::uint32_t> parts;
    std::uint32_t from = t.offset + 1;
    const std::string_view source = code_.source;
    const auto text_until = [&](std::uint32_t until) {
        if (until > from) parts.push_back(text_constant(from, unquoted(source.substr(from, until - from), from, '`')));
    };
    for (std::uint32_t i = from; i < to; ++i) {
        if (source[i] == '\\') {
            ++i;
        } else if (source[i] == '$' && i + 1 < to && source[i + 1] == '{') {
            text_until(i);
            const std::uint32_t end = end_of_hole(source, i + 2, to);
            const reading_state outside = *words_;
            const std::uint32_t last = end_;
            begin(i + 2, end);
            parts.push_back(expression(weakest));
            if (words_->now.what != word::end) unexpected("the end of \"${…}\"");
            *words_ = outside;
            end_ = last;
            i = end;
            from = end + 1;
        }
    }
    text_until(to);
    leave();
    return add(op::join, t.offset, parts);
}

}  // namespace mqb::core::expressions
