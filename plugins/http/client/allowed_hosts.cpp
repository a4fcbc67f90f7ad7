#include "client/allowed_hosts.hpp"

#include "http_pages/links.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::http {

allowed_hosts::allowed_hosts(std::string configured_url, const std::vector<std::string>& entries, bool requires_tls)
    : configured_url_(std::move(configured_url)), trusted_origin_(http_pages::origin_of(configured_url_)) {
    for (const std::string& entry : entries) {
        patterns_.push_back(parse(entry));
        if (requires_tls && patterns_.back().scheme != "https")
            throw sdk::bad_config("allowed_hosts: \"", entry, "\" does not use TLS, but tls.required is set");
    }
}

allowed_hosts::pattern allowed_hosts::parse(const std::string& entry) try {
    const base::url_parts parts = base::split_url(entry);
    const std::string scheme(parts.has_scheme ? parts.scheme : "https");
    const bool is_wildcard = parts.authority.starts_with("*.");
    const std::string_view host = parts.authority.substr(is_wildcard ? 2 : 0);
    const auto is_host_character = [](char c) { return base::is_unreserved(c) || c == ':' || c == '[' || c == ']'; };
    if (scheme != "http" && scheme != "https") throw sdk::rejected("its scheme is not http or https");
    if (!parts.target.empty() && parts.target != "/") throw sdk::rejected("it has a path or a query");
    if (!std::ranges::all_of(host, is_host_character)) throw sdk::rejected("it has an invalid character");
    const std::string origin = http_pages::origin_of(sdk::join(scheme, "://", host));
    return {scheme, sdk::join(is_wildcard ? "." : "", base::split_url(origin).host), is_wildcard};
} catch (const sdk::failure& error) {
    throw sdk::bad_config("allowed_hosts: \"", base::without_user_info(entry),
                          "\" is not a host such as example.com, *.example.com or http://example.com:8080: ", error.what());
}

bool allowed_hosts::pattern::matches(std::string_view origin) const {
    const base::url_parts parts = base::split_url(origin);
    if (parts.scheme != scheme || !parts.after_scheme.ends_with(host_and_port)) return false;
    const std::string_view subdomain = parts.after_scheme.substr(0, parts.after_scheme.size() - host_and_port.size());
    if (!is_wildcard) return subdomain.empty();
    return !subdomain.empty() && std::ranges::all_of(subdomain, base::is_unreserved);
}

// Any text is a valid relative reference, so a field without a link would otherwise cause a request.
allowed_url allowed_hosts::of_message(std::string_view link) const {
    const std::string start = base::lower_case(link.substr(0, std::string_view("https://").size()));
    if (!start.starts_with("https://") && !start.starts_with("http://") && !start.starts_with('/'))
        throw sdk::rejected("url_from: the value does not start with https://, http:// or /");
    return admit(http_pages::resolve_url(configured_url_, link), "url_from: the message refers");
}

allowed_url allowed_hosts::of_redirect(const std::string& request_url, std::string_view location) const {
    const std::string url = http_pages::resolve_url(request_url, location);
    if (request_url.starts_with("https:") && !url.starts_with("https:"))
        throw sdk::rejected("the server redirects to ", http_pages::origin_of(url), ", which does not use TLS");
    return admit(url, "the server redirects");
}

allowed_url allowed_hosts::admit(const std::string& url, std::string_view referrer) const {
    const std::string origin = http_pages::origin_of(url);
    if (origin == trusted_origin_) return {http_pages::with_credentials(url, configured_url_), true};
    if (std::ranges::none_of(patterns_, [&](const pattern& entry) { return entry.matches(origin); }))
        throw sdk::rejected(referrer, " to ", origin, ", which is not in allowed_hosts");
    return {http_pages::without_credentials(url, configured_url_), false};
}

}  // namespace mqb::http
