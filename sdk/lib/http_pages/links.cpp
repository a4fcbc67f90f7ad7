#include "http_pages/links.hpp"

#include "net/credential_names.hpp"
#include "net/headers.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/status.hpp>

#include <curl/curl.h>

#include <algorithm>
#include <memory>
#include <vector>

namespace mqb::http_pages {

namespace {

// Removes and returns the text before the first separator that is outside quotes.
std::string_view pop_unquoted(std::string_view& text, char separator) noexcept {
    bool is_quoted = false;
    std::size_t end = 0;
    for (; end < text.size() && (is_quoted || text[end] != separator); ++end) {
        if (text[end] == '"')
            is_quoted = !is_quoted;
        else if (is_quoted && text[end] == '\\')
            ++end;
    }
    const std::string_view element = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    return element;
}

bool has_next_relation(std::string_view parameters) noexcept {
    while (!parameters.empty()) {
        std::string_view value = pop_unquoted(parameters, ';');
        if (!net::equals_ignoring_case(net::pop_element(value, '='), "rel")) continue;
        value = net::trim_spaces(value);
        if (value.starts_with('"') || value.starts_with('\'')) value.remove_prefix(1);
        if (value.ends_with('"') || value.ends_with('\'')) value.remove_suffix(1);
        while (!value.empty())
            if (net::equals_ignoring_case(net::pop_element(value, ' '), "next")) return true;
    }
    return false;
}

// The parser that also makes the request, so the two cannot disagree about the host.
class parsed_url {
public:
    explicit parsed_url(const std::string& text) { navigate(text); }

    void navigate(const std::string& reference) {
        const CURLUcode result = curl_url_set(handle_.get(), CURLUPART_URL, reference.c_str(), 0);
        if (result != CURLUE_OK) throw sdk::rejected("a URL is not valid: ", curl_url_strerror(result));
    }

    void remove(CURLUPart part) noexcept { curl_url_set(handle_.get(), part, nullptr, 0); }

    std::string get(CURLUPart part, unsigned flags = 0) const {
        char* text = nullptr;
        curl_url_get(handle_.get(), part, &text, flags);
        const std::unique_ptr<char, void (*)(void*)> owner(text, curl_free);
        return text == nullptr ? "" : text;
    }

private:
    std::unique_ptr<CURLU, void (*)(CURLU*)> handle_{curl_url(), curl_url_cleanup};
};

std::vector<std::string_view> query_parameters(std::string_view url) {
    std::vector<std::string_view> parameters;
    net::pop_element(url, '?');
    while (!url.empty()) parameters.push_back(net::pop_element(url, '&'));
    return parameters;
}

std::string_view parameter_name(std::string_view parameter) noexcept { return parameter.substr(0, parameter.find('=')); }

std::vector<std::string_view> credential_parameters(std::string_view url) {
    std::vector<std::string_view> parameters = query_parameters(url);
    std::erase_if(parameters, [](std::string_view parameter) {
        const std::string_view name = parameter_name(parameter);
        return name != "key" && !net::is_credential_name(name);
    });
    return parameters;
}

void append_parameter(std::string& url, std::string_view parameter) {
    url += url.find('?') == std::string::npos ? '?' : '&';
    url += parameter;
}

std::string unescaped(std::string_view text) {
    int size = 0;
    const std::unique_ptr<char, void (*)(void*)> bytes(curl_easy_unescape(nullptr, std::string(text).c_str(), 0, &size), curl_free);
    if (!bytes) throw std::bad_alloc();
    return {bytes.get(), static_cast<std::size_t>(size)};
}

// Servers leave spaces and non-ASCII characters in their links.
std::string escaped_reference(std::string_view reference) {
    if (std::ranges::any_of(reference, [](unsigned char byte) { return byte < ' '; }))
        throw sdk::rejected("a URL contains a control character");
    std::string escaped;
    base::append_percent_encoded(escaped, reference, [](char byte) { return byte != ' ' && static_cast<unsigned char>(byte) < 0x7f; });
    return escaped;
}

}  // namespace

std::optional<std::string_view> next_link(std::string_view value) {
    for (;;) {
        value.remove_prefix(std::min(value.find_first_not_of(", \t"), value.size()));
        const std::size_t end = value.find('>');
        if (!value.starts_with('<') || end == std::string_view::npos) break;
        const std::string_view target = value.substr(1, end - 1);
        value.remove_prefix(end + 1);
        if (has_next_relation(pop_unquoted(value, ','))) return target;
    }
    if (value.find("next") != std::string_view::npos) throw sdk::rejected("the Link header is malformed: expected <URL>; rel=\"next\"");
    return std::nullopt;
}

std::optional<std::string_view> next_link(sdk::metadata_view headers) {
    for (const sdk::metadata_entry header : headers) {
        if (header.key() != "link") continue;
        if (const auto target = next_link(header.value())) return target;
    }
    return std::nullopt;
}

std::string resolve_url(const std::string& base, std::string_view reference) {
    if (reference.size() > (32U << 10)) throw sdk::rejected("a URL exceeds 32 KiB");
    parsed_url url(base);
    url.remove(CURLUPART_FRAGMENT);
    reference = reference.substr(0, reference.find('#'));
    if (!reference.empty()) url.navigate(escaped_reference(reference));
    const std::string scheme = url.get(CURLUPART_SCHEME);
    if (scheme != "http" && scheme != "https") throw sdk::rejected("a URL has the scheme ", scheme, " instead of http or https");
    url.remove(CURLUPART_USER);
    url.remove(CURLUPART_PASSWORD);
    return url.get(CURLUPART_URL);
}

std::string origin_of(const std::string& url) {
    const parsed_url parts(url);
    std::string host;
    net::assign_lower_case(host, parts.get(CURLUPART_HOST));
    return sdk::join(parts.get(CURLUPART_SCHEME), "://", host, ':', parts.get(CURLUPART_PORT, CURLU_DEFAULT_PORT));
}

std::string without_credentials(const std::string& url, const std::string& configured) {
    const std::vector<std::string_view> credentials = credential_parameters(configured);
    if (credentials.empty()) return url;
    std::string result = url.substr(0, url.find('?'));
    for (const std::string_view parameter : query_parameters(url))
        if (std::ranges::count(credentials, unescaped(parameter), unescaped) == 0) append_parameter(result, parameter);
    return result;
}

std::string with_credentials(std::string url, const std::string& configured) {
    for (const std::string_view credential : credential_parameters(configured))
        if (std::ranges::count(query_parameters(url), parameter_name(credential), parameter_name) == 0) append_parameter(url, credential);
    const parsed_url parts(configured);
    const std::string login = sdk::join(parts.get(CURLUPART_USER), ':', parts.get(CURLUPART_PASSWORD), '@');
    if (login != ":@") url.insert(url.find("://") + 3, login);
    return url;
}

}  // namespace mqb::http_pages
