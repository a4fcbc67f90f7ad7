#include "config.hpp"

#include "net/headers.hpp"

#include <boost/url/parse.hpp>

namespace mqb::http {

namespace {

// The result refers to the text.
boost::urls::url_view checked_url(std::string_view option, std::string_view text) {
    const auto url = boost::urls::parse_uri(text);
    if (!url || (url->scheme_id() != boost::urls::scheme::http && url->scheme_id() != boost::urls::scheme::https) ||
        url->encoded_host().empty())
        throw sdk::bad_config(option, ": expected a URL such as https://example.com/orders, with special characters percent-encoded");
    return *url;
}

}  // namespace

void config::check(std::uint32_t side) const {
    const bool is_input = side == MQB_SIDE_CONSUMER;
    if (is_input && url.has_tokens()) throw sdk::bad_config("url: templates are supported only on outputs");
    if (method && !net::is_token(*method)) throw sdk::bad_config("method: expected a method such as POST");
    if (!message_id_header.empty() && !net::is_token(message_id_header)) throw sdk::bad_config("message_id_header: expected a header name");
    if (path) net::check_path(*path);
    for (const auto& [name, value] : custom_headers) {
        net::check_custom_header(name, value);
        if (is_input && value.has_tokens()) throw sdk::bad_config("custom_headers.", name, ": templates are supported only on outputs");
    }
    if (is_input && mode == input_mode::listen)
        check_listener();
    else
        check_client();
}

void config::check_listener() const {
    tls.check_server(address().has_tls_scheme);
    check_access(hmac.has_value());
    if (hmac && receive_streamable)
        throw sdk::bad_config(
            "hmac cannot be used with receive_streamable, because items would be delivered before the signature is "
            "verified. Use the split middleware instead");
}

void config::check_client() const {
    if (authorizations().size() + (oauth2 ? 1 : 0) > 1) throw sdk::bad_config("set only one of basic_auth, bearer_token and oauth2");
    for (const std::uint16_t status : reject_statuses)
        if (std::ranges::count(retry_statuses, status) != 0)
            throw sdk::bad_config("reject_statuses: ", status, " is also in retry_statuses; remove one of them");
    if (oauth2) checked_url("oauth2.token_url", oauth2->token_url);
    if (batch != batch_format::none && stream_response_to) throw sdk::bad_config("stream_response_to cannot be used with batch_format");
    if (batch != batch_format::none && method && (net::equals_ignoring_case(*method, "GET") || net::equals_ignoring_case(*method, "HEAD")))
        throw sdk::bad_config("batch_format needs a method that has a body, such as POST");
    if (url.has_tokens()) {
        if (path) throw sdk::bad_config("path cannot be used with a template in url; put the path into url");
        return tls.check_client(true);  // the scheme is checked for each request
    }
    const boost::urls::url_view parsed = checked_url("url", url);
    if (path && parsed.encoded_path().size() > 1) throw sdk::bad_config("url already has a path; remove `path` or the path in url");
    tls.check_client(parsed.scheme_id() == boost::urls::scheme::https);
}

net::listen_address config::address() const { return net::listen_address::parse(url, "http", path); }

bool config::is_retryable(int status) const noexcept {
    return status == 408 || status == 429 || status >= 500 || std::ranges::find(retry_statuses, status) != retry_statuses.end();
}

}  // namespace mqb::http
