#include "host/config/foreign_syntax.hpp"

#include "core/schema/component_description.hpp"
#include "host/config/equivalents.hpp"
#include "host/config/surface/surface.hpp"
#include "host/config/url_password.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>
#include <array>
#include <format>
#include <optional>
#include <ranges>

namespace mqb::config {

namespace {

constexpr std::size_t longest_checked_value = 2048;
constexpr std::string_view literal_advice = "; to keep it as it is, take the value from a variable";

// What a token reads: `${space:selector}` in our syntax.
struct token_source {
    std::string space;
    std::string selector;
};

struct marked_token {
    std::size_t offset = 0;
    std::size_t size = 0;
    bool is_ours = false;
    std::optional<token_source> source;
};

bool is_word_character(char c) { return base::is_alphanumeric(c) || c == '_'; }

bool is_field_path(std::string_view text) {
    const auto is_part = [](char c) { return is_word_character(c) || c == '.' || c == '-'; };
    return !text.empty() && (base::is_letter(text.front()) || text.front() == '_') && std::ranges::all_of(text, is_part);
}

// `yyyy.MM.dd` as `%Y.%m.%d`.
std::string percent_date_format(std::string format) {
    constexpr std::array<std::pair<std::string_view, std::string_view>, 7> fields{
        {{"YYYY", "%Y"}, {"yyyy", "%Y"}, {"mm", "%M"}, {"MM", "%m"}, {"dd", "%d"}, {"HH", "%H"}, {"ss", "%S"}}};
    for (const auto& [theirs, ours] : fields)
        if (const std::size_t at = format.find(theirs); at != std::string::npos) format.replace(at, theirs.size(), ours);
    return format;
}

// `[a][b]` as `a.b`.
std::string dotted_brackets(std::string_view text) {
    std::string path;
    for (const char c : text.substr(1))
        if (c != ']') path += c == '[' ? '.' : c;
    return path;
}

// `broker.url` as `BROKER_URL`.
std::string as_variable_name(std::string path) {
    for (char& c : path) {
        if (base::is_lower(c)) c = static_cast<char>(c - 'a' + 'A');
        if (!is_word_character(c)) c = '_';
    }
    return path;
}

std::optional<token_source> source_of_token(std::string_view inside) {
    struct notation {
        std::string_view before, after, space;
    };
    constexpr auto notations = std::to_array<notation>({{"json(\"", "\")", "payload"},
                                                        {"meta(\"", "\")", "metadata"},
                                                        {"metadata(\"", "\")", "metadata"},
                                                        {"env(\"", "\")", "env"},
                                                        {"payload:", "", "payload"},
                                                        {"metadata:", "", "metadata"},
                                                        {"meta:", "", "metadata"},
                                                        {"this.", "", "payload"},
                                                        {"payload.", "", "payload"},
                                                        {"body.", "", "payload"},
                                                        {"@metadata.", "", "metadata"},
                                                        {"metadata.", "", "metadata"},
                                                        {"meta.", "", "metadata"},
                                                        {"header.", "", "metadata"},
                                                        {"headers.", "", "metadata"},
                                                        {"message.", "", "message"},
                                                        {"env.", "", "env"},
                                                        {".Env.", "", "env"},
                                                        {"@", "", "metadata"},
                                                        {"%", "", "metadata"},
                                                        {"$.", "", "payload"},
                                                        {".", "", "payload"},
                                                        {"", "", "payload"}});
    std::string text{base::trim(inside)};
    std::ranges::replace(text, '\'', '"');
    if (text == "uuid_v4()") return token_source{"gen", "uuid4"};
    if (text == "now()") return token_source{"gen", "now"};
    if (text == "content()") return token_source{"message", "payload"};
    if (text.starts_with('+')) return token_source{"expr", std::format("formatDate(now(), '{}')", percent_date_format(text.substr(1)))};
    if (constexpr std::string_view helm = ".Values."; text.starts_with(helm) && is_field_path(text.substr(helm.size())))
        return token_source{"env", as_variable_name(text.substr(helm.size()))};
    if (text.starts_with('[')) text = dotted_brackets(text);
    for (const notation& one : notations) {
        if (text.size() <= one.before.size() + one.after.size() || !text.starts_with(one.before) || !text.ends_with(one.after)) continue;
        std::string selector = text.substr(one.before.size(), text.size() - one.before.size() - one.after.size());
        if (is_field_path(selector)) return token_source{std::string{one.space}, std::move(selector)};
    }
    return std::nullopt;
}

std::optional<marked_token> token_at(std::string_view text, std::size_t offset) {
    const std::string_view rest = text.substr(offset);
    if (const std::size_t end = rest.starts_with("$(") ? rest.find(')') : std::string_view::npos; end != std::string_view::npos) {
        const std::string name{rest.substr(2, end - 2)};
        if (is_field_path(name) && name == as_variable_name(name)) return marked_token{offset, end + 1, false, token_source{"env", name}};
    }
    for (const std::string_view opening : {"${{", "{{", "%{", "${!", "${"}) {
        if (!rest.starts_with(opening)) continue;
        const std::string_view closing = opening.ends_with("{{") ? "}}" : "}";
        const std::size_t end = rest.find(closing, opening.size());
        if (end == std::string_view::npos) return std::nullopt;
        const std::string_view inside = rest.substr(opening.size(), end - opening.size());
        marked_token token{offset, end + closing.size(), opening == "${", source_of_token(inside)};
        if (token.is_ours && !inside.contains(':') && !inside.contains('.')) token.source.reset();  // a variable
        if (token.is_ours && inside.contains('.') && !inside.contains(':')) token.is_ours = false;
        if (opening == "%{" && !token.source) return std::nullopt;  // a Grok pattern
        return token;
    }
    return std::nullopt;
}

std::vector<marked_token> marked_tokens(std::string_view text) {
    std::vector<marked_token> tokens;
    if (text.size() > longest_checked_value || text.find_first_of("{(") == std::string_view::npos) return tokens;
    for (std::size_t at = 0; at < text.size(); ++at) {
        auto token = token_at(text, at);
        if (!token) continue;
        at += token->size - 1;
        tokens.push_back(std::move(*token));
    }
    return tokens;
}

// Whether the text around the tokens is a name or a sentence, and not code or JSON.
bool is_plain_around(std::string_view text, const std::vector<marked_token>& tokens, bool may_have_spaces) {
    std::string around{text};
    for (const marked_token& token : tokens | std::views::reverse) around.erase(token.offset, token.size);
    return around.find_first_of("{}\"\\\n") == std::string::npos && (may_have_spaces || !around.contains(' '));
}

bool holds_free_text(std::string_view option) { return has_listed_word("free_text", option); }

std::string in_yaml_quotes(const std::string& text) { return text.contains('"') ? '\'' + text + '\'' : '"' + text + '"'; }

// Empty unless the text has a date such as `%Y-%m-%d`, which other tools fill in.
std::string with_date_token(std::string_view text) {
    const std::size_t start = text.contains("${") ? std::string_view::npos : text.find("%Y");
    if (start == std::string_view::npos) return {};
    std::size_t end = start;
    for (std::size_t at = start; at + 1 < text.size(); ++at)
        if (text[at] == '%' && std::string_view{"YmdHMS"}.contains(text[at + 1])) end = at + 2;
    return std::format("{}${{expr:formatDate(now(), '{}')}}{}", text.substr(0, start), text.substr(start, end - start), text.substr(end));
}

// Empty unless the pattern has a wildcard that is not one in this syntax.
std::string as_own_pattern(std::string_view pattern, const wildcard_syntax& own) {
    const char other_separator = own.separator == '/' ? '.' : '/';
    const char separator = pattern.contains(own.separator) ? own.separator : other_separator;
    std::string result;
    bool is_foreign = false;
    for (const auto part : std::views::split(pattern, separator)) {
        const std::string_view level{part};
        std::string_view ours = level;
        if (level == "*" || level == "+") ours = own.level;
        if (level == "#" || level == ">" || level == "**") ours = own.rest;
        const bool is_wildcard = ours == own.level || ours == own.rest;
        is_foreign |= ours != level || (is_wildcard && separator != own.separator && level != pattern);
        result.append(ours) += own.separator;
    }
    return is_foreign ? result.substr(0, result.size() - 1) : std::string{};
}

void refuse_foreign_pattern(const node& value, const std::string& path, const wildcard_syntax& own, findings& to) {
    for (std::size_t i = 0; i < value.items.size(); ++i) refuse_foreign_pattern(*value.items[i], std::format("{}[{}]", path, i), own, to);
    if (value.is_external || value.is_secret) return;
    const std::string ours = as_own_pattern(value.text, own);
    if (ours.empty()) return;
    to.error(value.at, path,
             std::format("has the wildcard of another broker, which matches only itself here; write {}, where {} is one level and {} is "
                         "the rest{}",
                         in_yaml_quotes(ours), own.level, own.rest, literal_advice));
}

void warn_of_source_key(const node& value, const std::string& path, const std::vector<std::string>& source_keys, findings& to) {
    for (const entry& member : value.entries) warn_of_source_key(*member.value, joined(path, member.name()), source_keys, to);
    for (std::size_t i = 0; i < value.items.size(); ++i)
        warn_of_source_key(*value.items[i], std::format("{}[{}]", path, i), source_keys, to);
    if (value.is_secret || !value.text.contains("meta")) return;
    for (const std::string_view opening : {"meta.", "meta[\"", "meta['", "${metadata:"}) {
        for (const std::string& prefix : source_keys) {
            const std::size_t at = prefix.ends_with('_') ? value.text.find(std::string{opening} + prefix) : std::string::npos;
            if (at == std::string::npos || (at != 0 && opening.starts_with('m') && is_word_character(value.text[at - 1]))) continue;
            const std::string_view rest = std::string_view{value.text}.substr(at + opening.size());
            const std::string key{rest.begin(), std::ranges::find_if_not(rest, is_word_character)};
            const std::string common = key.substr(prefix.size());
            const std::string ours = "mqb.src." + (std::ranges::contains(source_keys, common) ? common : key);
            to.warning(value.at, path,
                       std::format("the input does not set the metadata \"{}\"; write {}", key,
                                   opening.starts_with('$') ? "${metadata:" + ours + '}' : "meta[\"" + ours + "\"]"));
        }
    }
}

}  // namespace

std::string with_hidden_url_secrets(std::string url) {
    if (!url.contains("://")) return url;
    if (url.size() > longest_checked_value) return "***";
    const auto hide = [&](std::size_t start, std::size_t end) {
        const std::string_view secret = std::string_view{url}.substr(start, end - start);
        const bool is_variable = secret.starts_with("${") && secret.find('}') == secret.size() - 1 && !secret.contains(":-");
        if (!secret.empty() && !is_variable) url.replace(start, secret.size(), "***");
    };
    std::size_t start = 0;
    while (start < url.size() && !may_be_in_password(url, start)) ++start;
    std::size_t end = start;
    while (end < url.size() && may_be_in_password(url, end)) ++end;
    if (end != start && url[start - 1] == ':') hide(start, end);  // otherwise it is a parameter
    for (std::size_t sign = url.find('='); sign != std::string::npos; sign = url.find('=', sign + 1)) {
        const std::size_t before = url.find_last_of("?&;", sign);
        if (before == std::string::npos) continue;
        const std::string name = base::lower_case(url.substr(before + 1, sign - before - 1));
        if (has_listed_word("secret_key", name) || name.ends_with("key")) hide(sign + 1, url.find_first_of("&;", sign));
    }
    return url;
}

std::string advice_to_write(const std::string& value) { return "write " + in_yaml_quotes(value); }

std::string as_our_template(std::string_view text) {
    std::string result{text};
    const std::vector<marked_token> tokens = marked_tokens(text);
    for (const marked_token& token : tokens | std::views::reverse) {
        if (token.is_ours) continue;
        if (!token.source) return {};
        result.replace(token.offset, token.size, "${" + token.source->space + ':' + token.source->selector + '}');
    }
    return result == text ? std::string{} : result;
}

std::vector<std::string> row_templates(std::string_view text) {
    constexpr std::size_t most_tokens = 8;
    const std::vector<marked_token> tokens = marked_tokens(text);
    if (tokens.size() > most_tokens) return {};
    const auto put_column = [&](const marked_token& token, std::string& into) {
        const std::string path = token.source ? token.source->selector : std::string{text.substr(token.offset + 2, token.size - 3)};
        if (is_field_path(path)) into.replace(token.offset, token.size, "${row:" + path.substr(path.rfind('.') + 1) + '}');
    };
    std::vector<std::string> templates{std::string{text}};
    for (const marked_token& token : tokens | std::views::reverse) {
        put_column(token, templates.front());
        if (tokens.size() == 1) break;
        std::string one{text};
        put_column(token, one);
        if (one == text) continue;
        const std::string with_others = as_our_template(one);
        templates.push_back(with_others.empty() ? one : with_others);
    }
    std::erase(templates, text);
    return templates;
}

std::string as_our_expression(std::string_view text) {
    std::string result{text};
    const std::vector<marked_token> tokens = marked_tokens(text);
    for (const marked_token& token : tokens | std::views::reverse) {
        if (!token.source) continue;
        const auto& [space, selector] = *token.source;
        std::string ours = selector;
        if (space == "metadata")
            ours = std::ranges::all_of(selector, is_word_character) ? "meta." + selector : "meta[\"" + selector + "\"]";
        if (space == "env") ours = "env(\"" + selector + "\")";
        if (space == "gen" || space == "message") return {};
        // Quotes around a token only made its value a string.
        const std::size_t end = token.offset + token.size;
        const bool is_quoted =
            token.offset > 0 && end < text.size() && text[token.offset - 1] == text[end] && (text[end] == '"' || text[end] == '\'');
        const std::size_t quote = is_quoted ? 1 : 0;
        result.replace(token.offset - quote, token.size + (2 * quote), ours);
    }
    return result == text ? std::string{} : result;
}

std::string foreign_template_error(std::string_view text, const text_option& option) {
    const std::vector<marked_token> tokens = marked_tokens(text);
    const bool is_plain_template = option.takes_template && !option.is_secret && tokens.empty() && !text.contains('@');
    if (const std::string ours = is_plain_template ? with_date_token(text) : ""; !ours.empty() && !holds_free_text(option.name))
        return std::format("%Y is not replaced by the date; {}{}", advice_to_write(with_hidden_url_secrets(ours)), literal_advice);
    const auto foreign = std::ranges::find(tokens, false, &marked_token::is_ours);
    if (foreign == tokens.end() || text.substr(foreign->offset).starts_with("${")) return {};  // that is left of `$${`
    if (holds_free_text(option.name) || !is_plain_around(text, tokens, option.takes_template)) return {};
    if (option.is_secret || may_be_in_password(text, foreign->offset)) {
        if (foreign->size != text.size() || !foreign->source) return {};
        return std::format("is a template of another tool; write \"${{NAME}}\" for a variable, or \"${{file:PATH}}\"{}", literal_advice);
    }
    const std::string cause = std::format("{} is a template of another tool", text.substr(foreign->offset, foreign->size));
    const auto is_fixed = [](const marked_token& token) { return token.is_ours || (token.source && token.source->space == "env"); };
    if (!option.takes_template && !std::ranges::all_of(tokens, is_fixed))
        return cause + R"(, and this option is the same for all messages; write fixed text, or "${NAME}" for a variable)" +
               std::string{literal_advice};
    const std::string ours = with_hidden_url_secrets(as_our_template(text));
    const std::string fix = ours.empty() ? R"(write "${payload:FIELD}", "${metadata:KEY}" or "${expr:EXPRESSION}")" : advice_to_write(ours);
    return std::format("{}; {}{}", cause, fix, literal_advice);
}

std::string bare_variable_error(std::string_view text, std::size_t offset, bool is_set, std::string_view option) {
    if (text.size() > longest_checked_value) return {};
    const std::string_view rest = text.substr(offset + 1);
    const std::string_view name{rest.begin(), std::ranges::find_if_not(rest, is_word_character)};
    if (name.size() < 2 || !base::is_upper(name.front()) || std::ranges::any_of(name, base::is_lower)) return {};
    if (holds_free_text(option) || !is_plain_around(text, marked_tokens(text), false)) return {};
    // Brokers have names such as $SYS/#, and a password can contain a dollar.
    const bool is_whole = name.size() + 1 == text.size();
    const bool is_secret = has_listed_word("secret_key", option) || may_be_in_password(text, offset);
    const bool looks_like_variable = is_secret ? is_whole && name.contains('_') : is_whole || name.contains('_');
    if (!is_set && !looks_like_variable) return {};
    return std::format(R"(a variable needs braces; write "${{{}}}", or "$$" for a literal "$")", name);
}

void refuse_foreign_wildcards(const typed_config& component, const schema& options, findings& to) {
    if (!component.config || !options.appearance) return;
    for (const wildcard_syntax& own : options.appearance->wildcards)
        if (const entry* const given = component.config->find(own.option))
            refuse_foreign_pattern(*given->value, joined(component.path, given->name()), own, to);
}

void warn_of_foreign_metadata(const typed_config& component, const core::component_description& input, findings& to) {
    if (component.config) warn_of_source_key(*component.config, component.path, input.source_keys, to);
    if (component.keys.when) warn_of_source_key(*component.keys.when, joined(component.place, "when"), input.source_keys, to);
}

}  // namespace mqb::config
