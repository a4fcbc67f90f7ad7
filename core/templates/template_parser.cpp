#include "core/templates/template_parser.hpp"

#include "core/expressions/notation.hpp"
#include "core/load_snapshot.hpp"
#include "core/templates/expression_token.hpp"
#include "core/templates/text_forms.hpp"
#include "core/templates/text_template.hpp"

#include <mqb/base/base64.hpp>
#include <mqb/base/text.hpp>

#include <simdjson.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <optional>

namespace mqb::core::templates {

namespace {

using expressions::mistake;

// What a route file of a person has is far below.
constexpr std::size_t most_tokens = 10'000;

bool is_digit(char c) noexcept { return c >= '0' && c <= '9'; }

std::optional<std::int64_t> whole_number(std::string_view text) noexcept {
    std::int64_t out = 0;
    const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), out);
    return failed == std::errc{} && end == text.data() + text.size() ? std::optional{out} : std::nullopt;
}

}  // namespace

void template_parser::run() {
    std::size_t at = 0;
    while (at < source_.size()) {
        const std::size_t dollar = std::min(source_.find('$', at), source_.size());
        literal(source_.substr(at, dollar - at));
        const std::string_view rest = source_.substr(dollar);
        at = dollar + 1;
        if (rest.starts_with("$${")) {
            literal("${");
            at = dollar + 3;
        } else if (rest.starts_with("${")) {
            const std::size_t brace = token_end(rest);
            const std::size_t end = brace == std::string_view::npos ? brace : dollar + brace;
            token_at_ = dollar;
            token_size_ = end == std::string_view::npos ? 2 : end + 1 - dollar;
            if (end == std::string_view::npos && starts_expression_token(rest)) fail({}, std::string{unclosed_expression_token});
            if (end == std::string_view::npos) fail({}, "\"${\" has no closing \"}\"; write \"$${\" for a literal \"${\"");
            token(dollar, end);
            at = end + 1;
        } else if (!rest.empty()) {
            literal("$");
        }
    }
}

void template_parser::token(std::size_t from, std::size_t end) {
    const std::string_view inside = source_.substr(from + 2, end - from - 2);
    const bool is_expression = starts_expression_token(source_.substr(from));
    const std::size_t bar = is_expression ? expression_filter_position(inside) : inside.find('|');
    const std::string_view what = base::trim(inside.substr(0, bar));
    const std::size_t colon = what.find(':');
    const std::string_view space = base::trim(what.substr(0, colon));
    const std::string_view selector = base::trim(what.substr(colon == std::string_view::npos ? what.size() : colon + 1));
    const bool is_known = space == "payload" || space == "metadata" || space == "message" || space == "gen" || space == "env";
    if (!is_known && !is_expression) return literal(source_.substr(from, end + 1 - from));
    if (to_.parts.size() >= 2 * most_tokens) fail({}, "the template has more than " + std::to_string(most_tokens) + " tokens");
    template_part part;
    part.offset = static_cast<std::uint32_t>(token_at_);
    part.length = static_cast<std::uint32_t>(token_size_);
    part.is_in_quotes = is_in_quotes_;
    if (bar != std::string_view::npos) part.through = filter(base::trim(inside.substr(bar + 1)));
    if (space == "env") {
        if (environment(selector, part)) return;
    } else if (is_expression) {
        expression(selector, part);
    } else if (space == "payload") {
        payload(selector, part);
    } else if (space == "metadata") {
        if (selector.empty()) fail({}, "${metadata:…} needs a key");
        if (expressions::notation_of(selector) != expressions::notation::path)
            fail(selector, R"(${metadata:…} takes a key, not an expression; write ${expr:…}, in which meta["KEY"] reads a key)");
        part.from = token_source::metadata;
        part.text = selector;
    } else if (space == "message") {
        message(selector, part);
    } else {
        generated(selector, part);
    }
    // It would escape the first character of the value, and take the escape of a quote away.
    if (to_.escapes_json && is_behind_backslash_)
        fail({}, "a token in a JSON template must not follow a backslash; write \\\\ for a literal backslash");
    to_.generates |= is_expression ? part.expression->generates() : space == "gen";
    to_.reads_message |= is_expression ? part.expression->reads_message() : space != "gen";
    to_.parts.push_back(std::move(part));
}

// Follows the quotes of a JSON text, so that each token knows whether it stands in some.
void template_parser::literal(std::string_view text) {
    if (text.empty()) return;
    if (text.size() > longest_template - literal_size_)
        fail({}, "the template is longer than " + std::to_string(longest_template >> 20) + " MiB after its variables are expanded");
    literal_size_ += text.size();
    for (const char c : text) {
        if (c == '"' && !is_behind_backslash_) is_in_quotes_ = !is_in_quotes_;
        is_behind_backslash_ = c == '\\' && !is_behind_backslash_;
    }
    if (to_.parts.empty() || to_.parts.back().from != token_source::literal) to_.parts.emplace_back();
    to_.parts.back().text += text;
}

bool template_parser::environment(std::string_view name, template_part& part) {
    if (name.empty()) fail({}, "${env:…} needs the name of a variable");
    const std::optional<std::string> content = load_snapshot::variable(std::string{name});
    const char* const value = content ? content->c_str() : nullptr;
    if (!value) fail(name, "the variable " + std::string{name} + " is not set");
    if (part.through == token_filter::base64) {
        std::string text;
        base::append_base64(text, value);
        literal(text);
        return true;
    }
    if (!simdjson::validate_utf8(std::string_view{value})) fail(name, "the value of the variable " + std::string{name} + " is not UTF-8");
    literal(value);
    return true;
}

// path := name ("." name)*      empty: the whole payload
void template_parser::payload(std::string_view path, template_part& part) const {
    if (path == "$" || path.starts_with("$.")) fail(path, "a path in ${payload:…} begins with a name; remove the \"$\" and its dot");
    if (expressions::notation_of(path) != expressions::notation::path)
        fail(path, R"(${payload:…} takes a path, not an expression; write ${expr:…}, in which $root["NAME"] reads a field of any name)");
    part.from = token_source::payload_field;
    for (std::string_view rest = path; !path.empty();) {
        const std::size_t dot = rest.find('.');
        const std::string_view name = rest.substr(0, dot);
        if (name.empty()) fail(path, "the path has an empty name");
        path_step& step = part.path.emplace_back();
        step.name = name;
        // As many digits as a place in a list can have.
        if (name.size() <= 10 && std::ranges::all_of(name, is_digit)) std::from_chars(name.data(), name.data() + name.size(), step.index);
        if (dot == std::string_view::npos) break;
        rest.remove_prefix(dot + 1);
    }
}

void template_parser::message(std::string_view selector, template_part& part) const {
    if (selector == "id")
        part.from = token_source::message_id;
    else if (selector == "payload")
        part.from = token_source::message_payload;
    else
        fail(selector, "unknown selector: ${message:…} supports id and payload");
}

void template_parser::expression(std::string_view text, template_part& part) const {
    if (text.empty()) fail({}, "${expr:…} needs an expression");
    auto compiled = expressions::compile(text, expressions::purpose::transform);
    if (!compiled) {
        // An error at the end of the expression marks the character after it.
        const mistake& error = compiled.error();
        const auto begin = static_cast<std::size_t>(text.data() - source_.data());
        fail(source_.substr(begin + std::min<std::size_t>(error.offset, text.size()), std::max(error.length, 1u)), error.text);
    }
    part.from = token_source::expression;
    part.expression = std::move(*compiled);
}

void template_parser::generated(std::string_view selector, template_part& part) const {
    constexpr std::pair<std::string_view, token_source> known[] = {{"uuid", token_source::uuid},
                                                                   {"uuid4", token_source::random_uuid},
                                                                   {"now", token_source::now},
                                                                   {"timestamp", token_source::timestamp},
                                                                   {"counter", token_source::counter}};
    for (const auto& [name, source] : known)
        if (selector == name) {
            part.from = source;
            return;
        }
    const std::string_view arguments = selector.starts_with("random") ? base::trim(selector.substr(6)) : std::string_view{};
    if (arguments.starts_with('(') && arguments.ends_with(')')) return random(arguments.substr(1, arguments.size() - 2), part);
    if (selector.starts_with("random")) fail(selector, "random needs two integers, such as random(1,6)");
    fail(selector, "unknown selector: ${gen:…} supports uuid, uuid4, now, timestamp, counter and random(a,b)");
}

void template_parser::random(std::string_view inside, template_part& part) const {
    const std::size_t comma = inside.find(',');
    const auto least = whole_number(base::trim(inside.substr(0, comma)));
    const auto most = comma == std::string_view::npos ? std::nullopt : whole_number(base::trim(inside.substr(comma + 1)));
    if (!least || !most) fail(inside, "random needs two integers, such as random(1,6)");
    if (*most < *least) fail(inside, "the first argument of random is greater than the second");
    part.from = token_source::random;
    part.least = *least;
    part.most = *most;
}

token_filter template_parser::filter(std::string_view name) const {
    if (name == "raw") return token_filter::raw;
    if (name == "base64" && to_.is_path) fail(name, "base64 cannot be used in a file path, because its output may contain /");
    if (name == "base64") return token_filter::base64;
    fail(name, "unknown filter: the filters are raw and base64");
}

void template_parser::fail(std::string_view at, std::string text) const {
    if (at.empty()) throw mistake{static_cast<std::uint32_t>(token_at_), static_cast<std::uint32_t>(token_size_), std::move(text)};
    throw mistake{static_cast<std::uint32_t>(at.data() - source_.data()), static_cast<std::uint32_t>(at.size()), std::move(text)};
}

}  // namespace mqb::core::templates
