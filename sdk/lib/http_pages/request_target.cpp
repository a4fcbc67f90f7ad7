#include "http_pages/request_target.hpp"

#include "http_pages/links.hpp"
#include "net/headers.hpp"

#include <mqb/sdk/status.hpp>

namespace mqb::http_pages {

void request_target::begin(std::string configured_url, std::string method, std::string body) {
    configured_url_ = std::move(configured_url);
    url_ = configured_url_;
    method_ = std::move(method);
    body_ = std::move(body);
    redirects_ = 0;
    is_trusted_ = true;
}

std::string request_target::absolute(std::string_view reference) const {
    return without_credentials(resolve_url(url_, reference), configured_url_);
}

void request_target::follow_link(std::string_view reference) {
    const std::string url = resolve_url(url_, reference);
    const std::string origin = origin_of(url);
    const auto refuse = [&](std::string_view reason) {
        throw sdk::rejected("the server refers to ", origin, ", which is not followed because ", reason);
    };
    if (origin.starts_with("http:") && origin_of(url_).starts_with("https:")) refuse("it does not use TLS");
    const bool is_same_origin = origin == origin_of(configured_url_);
    if (!is_same_origin && has_client_certificate_) refuse("that origin would get the client certificate");
    if (!is_same_origin && !body_.empty()) refuse("that origin would get the request's body");
    is_trusted_ = is_same_origin;
    url_ = is_trusted_ ? with_credentials(url, configured_url_) : without_credentials(url, configured_url_);
}

// 301 and 302 keep the method, because a query without its body would list something else.
bool request_target::follow_redirect(const http_client::response& response) {
    constexpr int max_redirects = 10;
    const int status = response.status;
    const bool is_redirect = status == 301 || status == 302 || status == 303 || status == 307 || status == 308;
    const std::string_view location = net::value_of(response.headers.view(), "location");
    if (!is_redirect || location.empty()) return false;
    if (++redirects_ > max_redirects) throw sdk::rejected("the server has redirected a request more than ", max_redirects, " times");
    if (status == 303 && method_ != "HEAD") {
        method_ = "GET";
        body_.clear();
    }
    follow_link(location);
    return true;
}

void request_target::apply(http_client::request& request) const {
    request.method = method_;
    request.url = url_;
    request.body = body_;
}

}  // namespace mqb::http_pages
