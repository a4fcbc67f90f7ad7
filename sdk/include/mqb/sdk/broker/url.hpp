// url: where a server is: [scheme://][user[:password]@]host[:port][/path][?name=value&…]
#pragma once

#include <mqb/base/url.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

namespace mqb::sdk::broker {

// Threads: all [any].
// The parts between the separators, without blanks around them; also empty ones.
inline std::vector<std::string> split(std::string_view text, char separator) {
    std::vector<std::string> parts;
    for (std::size_t at = 0; at <= text.size();) {
        const std::string_view part = text.substr(at, text.find(separator, at) - at);
        at += part.size() + 1;
        parts.emplace_back(base::trim(part, " "));
    }
    return parts;
}

struct scheme {
    std::string_view name;
    std::uint16_t port;
    bool has_tls = false;
};

// Escapes are resolved. No error repeats the text, which may hold a password.
struct url {
    std::optional<std::string> user, password;
    std::string host, path;  // the path without its first /
    std::uint16_t port = 0;
    bool has_tls = false;
    std::map<std::string, std::string> parameters;

    // The first of the schemes is meant where none is written. Throws bad_config.
    url(std::string_view text, std::span<const scheme> schemes) {
        take_scheme(text, schemes);
        if (const auto query = cut(text, text.find('?')))
            for (const std::string& pair : split(*query, '&')) {
                std::string_view name = pair;
                const auto value = cut(name, name.find('='));
                parameters[base::percent_decoded(name)] = base::percent_decoded(value.value_or(""));
            }
        path = base::percent_decoded(cut(text, text.find('/')).value_or(""));
        if (const auto place = cut(text, text.rfind('@'))) {
            if (const auto secret = cut(text, text.find(':'))) password = base::percent_decoded(*secret);
            user = base::percent_decoded(std::exchange(text, *place));
        }
        const bool is_v6 = text.starts_with('[');
        if (const auto digits = cut(text, text.find(':', is_v6 ? text.find(']') : 0))) port = number_in<std::uint16_t>(*digits).value_or(0);
        if (port == 0) throw bad_config("url: the port must be a number from 1 to 65535; in a password, write / and ? as %2F and %3F");
        host = is_v6 && text.ends_with(']') ? text.substr(1, text.size() - 2) : text;
        if (host.empty())
            throw bad_config("url: the host is missing; for example, use ", schemes[0].name, "://localhost:", schemes[0].port);
    }
    // host:port, for people and for clients.
    std::string address() const { return host.find(':') == host.npos ? join(host, ':', port) : join('[', host, "]:", port); }

private:
    // What stands behind the separator at `at`, which leaves the text with it.
    static std::optional<std::string_view> cut(std::string_view& text, std::size_t at) {
        if (at == text.npos) return {};
        return std::exchange(text, text.substr(0, at)).substr(at + 1);
    }
    void take_scheme(std::string_view& text, std::span<const scheme> schemes) {
        const base::url_parts parts = base::split_url(text);
        const auto found = parts.has_scheme ? std::ranges::find(schemes, parts.scheme, &scheme::name) : schemes.begin();
        if (found == schemes.end()) {
            std::string all;
            for (const scheme& one : schemes) all += join(' ', one.name, "://");
            throw bad_config("url: must begin with one of", all);
        }
        text = parts.after_scheme;
        port = found->port, has_tls = found->has_tls;
    }
};

}  // namespace mqb::sdk::broker
