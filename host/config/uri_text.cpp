#include "host/config/uri_text.hpp"

#include "core/templates/expression_token.hpp"
#include "host/config/url_password.hpp"

#include <mqb/base/hex.hpp>

namespace mqb::host {

namespace {

core::failure bad(std::string text) { return {core::status::bad_config, std::move(text)}; }

std::string in_quotes(std::string_view text) { return '"' + std::string{text} + '"'; }

// The length of the `${…}` that the text begins with; 0: it does not begin with one.
std::size_t variable_length(std::string_view text) noexcept {
    if (!text.starts_with("${")) return 0;
    const std::size_t end = core::templates::token_end(text);
    return end == std::string_view::npos ? 0 : end + 1;
}

// The first `what` outside of variables.
std::size_t find_outside(std::string_view text, char what) noexcept {
    for (std::size_t i = 0; i < text.size();) {
        if (text[i] == what) return i;
        const std::size_t variable = variable_length(text.substr(i));
        i += variable == 0 ? 1 : variable;
    }
    return std::string_view::npos;
}

std::vector<std::string_view> split(std::string_view text, char at) {
    std::vector<std::string_view> out;
    for (std::size_t end = find_outside(text, at); end != std::string_view::npos; end = find_outside(text, at)) {
        out.push_back(text.substr(0, end));
        text.remove_prefix(end + 1);
    }
    out.push_back(text);
    return out;
}

bool is_word(std::string_view text) noexcept {
    if (text.empty()) return false;
    for (const char c : text) {
        const bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
        if (!is_letter && c != '_' && c != '-' && c != '+' && c != '.') return false;
    }
    return true;
}

core::result<uri_parameters> read_parameters(std::string_view text) {
    uri_parameters out;
    for (const std::string_view one : split(text, '&')) {
        if (one.empty()) continue;
        const std::size_t equals = find_outside(one, '=');
        if (equals == std::string_view::npos) return bad("the parameter " + in_quotes(one) + " has no value; expected FIELD=VALUE");
        const auto name = percent_decoded(one.substr(0, equals));
        if (!name) return name.error();
        if (name->empty()) return bad("the parameter " + in_quotes(one) + " has no name; expected FIELD=VALUE");
        out.emplace_back(*name, one.substr(equals + 1));
    }
    return out;
}

struct without_parameters {
    std::string_view head;
    std::string_view parameters;
};

without_parameters cut(std::string_view text) noexcept {
    const std::size_t mark = find_outside(text, '?');
    if (mark == std::string_view::npos) return {text, {}};
    return {text.substr(0, mark), text.substr(mark + 1)};
}

core::result<uri_endpoint> read_endpoint(std::string_view text) {
    const auto [head, behind] = cut(text);
    uri_endpoint out;
    std::string_view rest;
    if (head == "-" || head == "stdio:") {
        out.scheme = "-";
    } else {
        const std::size_t colon = head.find(':');
        if (head.empty()) return bad("the URI is empty");
        if (colon == std::string_view::npos)
            return bad(in_quotes(head) + " has no scheme: a URI begins with SCHEME:, such as file:" + std::string{head} + ", or is -");
        out.scheme = head.substr(0, colon);
        if (!is_word(out.scheme) || out.scheme == "-")
            return bad("the scheme " + in_quotes(out.scheme) + " is not valid; use letters, digits, +, - and .");
        rest = head.substr(colon + 1);
    }
    if (rest.starts_with("//")) {
        rest.remove_prefix(2);
        const std::size_t slash = find_outside(rest, '/');
        out.authority = rest.substr(0, slash);
        rest = slash == std::string_view::npos ? std::string_view{} : rest.substr(slash);
    }
    out.path = rest;
    auto parameters = read_parameters(behind);
    if (!parameters) return parameters.error();
    out.parameters = std::move(*parameters);
    return out;
}

core::result<std::string> resolved(std::string_view text, bool is_for_variables) {
    std::string out;
    for (std::size_t i = 0; i < text.size();) {
        if (const std::size_t variable = variable_length(text.substr(i)); variable != 0) {
            out += text.substr(i, variable);
            i += variable;
            continue;
        }
        char c = text[i];
        std::size_t length = 1;
        if (c == '%') {
            const int high = i + 1 < text.size() ? base::hex_value(text[i + 1]) : -1;
            const int low = i + 2 < text.size() ? base::hex_value(text[i + 2]) : -1;
            if (high < 0 || low < 0)
                return bad(in_quotes(text.substr(i, 3)) +
                           " is not a valid escape; expected % and two hexadecimal digits, or %25 for a literal %");
            c = static_cast<char>(high * 16 + low);
            length = 3;
        }
        if (c == '$' && is_for_variables) out += '$';
        out += c;
        i += length;
    }
    return out;
}

}  // namespace

bool uri_endpoint::has_user() const noexcept {
    const std::size_t at = find_outside(authority, '@');
    return at != std::string_view::npos && find_outside(authority, ':') < at;
}

core::result<uri_text> split_uri(std::string_view text) {
    if (config::has_cut_password(text)) return bad(std::string{config::cut_password_error});
    uri_text out;
    const std::vector<std::string_view> parts = split(text, '|');
    auto endpoint = read_endpoint(parts.front());
    if (!endpoint) return endpoint.error();
    out.endpoint = std::move(*endpoint);
    for (std::size_t i = 1; i < parts.size(); ++i) {
        const auto [name, behind] = cut(parts[i]);
        if (!is_word(name))
            return bad("the middleware " + in_quotes(name) +
                       " after | has no valid name; expected NAME?FIELD=VALUE, or %7C for a literal |");
        auto parameters = read_parameters(behind);
        if (!parameters) return parameters.error();
        out.middlewares.push_back({std::string{name}, std::move(*parameters)});
    }
    return out;
}

core::result<std::string> percent_decoded(std::string_view text) { return resolved(text, false); }

core::result<std::string> value_text(std::string_view text) { return resolved(text, true); }

}  // namespace mqb::host
