#include "config.hpp"

#include "client/allowed_hosts.hpp"
#include "client/paged_source.hpp"
#include "http_pages/placeholders.hpp"
#include "net/headers.hpp"

#include <boost/url/parse.hpp>

namespace mqb::http {

void config::check(std::uint32_t side) const {
    const bool is_input = side == MQB_SIDE_CONSUMER;
    if (is_input && url.has_tokens()) throw sdk::bad_config("url: templates are supported only on outputs");
    if (method && !net::is_token(*method)) throw sdk::bad_config("method: expected a method such as POST");
    if (!message_id_header.empty() && !net::is_token(message_id_header)) throw sdk::bad_config("message_id_header: expected a header name");
    if (!is_input && concurrency > 10000U) throw sdk::bad_config("concurrency: must be at most 10000");
    if (path) net::check_path(*path);
    for (const auto& [name, value] : custom_headers) {
        if (!is_input && net::equals_ignoring_case(name, "expect"))
            throw sdk::bad_config("headers: ", name, " is set by the endpoint; remove it and set `expect_continue: true`");
        net::check_custom_header(name, value);
        if (is_input && value.has_tokens()) throw sdk::bad_config("headers.", name, ": templates are supported only on outputs");
    }
    check_format(side);
    if (stream_format == "lines" && mode == input_mode::sse) throw sdk::bad_config("stream_format: lines needs mode: poll or a listener");
    if (stream_format && !receive_streamable && mode != input_mode::sse)
        throw sdk::bad_config("stream_format: needs `receive_streamable: true`");
    if (format) check_format_conflicts(is_input);
    if (!is_input && joins_messages()) check_joined_method();
    if (is_input && mode != input_mode::listen && !http_sink::parse_servers(url).other_hosts.empty())
        throw sdk::bad_config("url: an input takes one server, not a list");
    if (is_input && pages) check_pages();
    if (is_input && mode == input_mode::listen)
        check_listener();
    else
        check_client();
}

void config::check_format_conflicts(bool is_input) const {
    if (is_input) {
        if (pages) throw sdk::bad_config("format cannot be used with pages; use pages.items or the split step");
        if (mode == input_mode::sse) throw sdk::bad_config("format cannot be used with mode: sse; use the split step");
        if (receive_streamable) throw sdk::bad_config("format and receive_streamable both split a body; remove one of them");
        return;
    }
    if (batch != batch_format::none) throw sdk::bad_config("format and batch_format both join messages; remove one of them");
    if (stream_response_to) throw sdk::bad_config("stream_response_to cannot be used with format");
}

void config::check_joined_method() const {
    const std::string_view option = format ? "format" : "batch_format";
    const std::string verb = net::upper_case(method.value_or("POST"));
    if (verb == "GET" || verb == "HEAD") throw sdk::bad_config(option, " needs a method that has a body, such as POST");
    if (verb == "PUT" && !url.has_tokens())
        throw sdk::bad_config("method: ", option,
                              " sends one request for each batch, and each PUT to this URL would replace the one before. ",
                              "Use POST or a template in url; for an API that appends with PUT, use the endpoint http_bulk");
}

void config::check_listener() const {
    tls.check_server(address().has_tls_scheme);
    (void)authorizations();
    if (hmac && receive_streamable)
        throw sdk::bad_config(
            "hmac cannot be used with receive_streamable, because items would be delivered before the signature is "
            "verified. Use the split step instead");
}

void config::check_pages() const {
    if (mode != input_mode::poll) throw sdk::bad_config("pages: needs mode: poll");
    if (path) throw sdk::bad_config("path cannot be used with pages; put the path into url");
    if (receive_streamable) throw sdk::bad_config("receive_streamable cannot be used with pages; use pages.items or the split step");
    listing_of(*this).check();
}

void config::check_client() const {
    if (batch != batch_format::none && stream_response_to) throw sdk::bad_config("stream_response_to cannot be used with batch_format");
    if (method == "*") throw sdk::bad_config("method: only a listener takes `*`; name the method to send");
    if (path && url.has_tokens()) throw sdk::bad_config("path cannot be used with a template in url; put the path into url");
    const std::string first_url = url.has_tokens() ? "" : http_sink::parse_servers(url).url;
    if (!url.has_tokens() && !pages) http_sink::check_url("url", first_url);
    if (path && boost::urls::url_view(first_url).encoded_path().size() > 1)
        throw sdk::bad_config("url already has a path; remove `path` or the path in url");
    http_sink::settings::check_client(server());
    if (url_from.is_set()) check_url_from();
    if (!url_from.is_set() && !allowed_hosts.empty()) throw sdk::bad_config("allowed_hosts: needs url_from");
}

void config::check_url_from() const {
    if (!url_from.has_tokens()) throw sdk::bad_config("url_from: expected a template such as ${payload:link}");
    if (url.has_tokens() || !server().other_hosts.empty())
        throw sdk::bad_config("url_from: needs one fixed server in url, not a template or a list");
    if (boost::urls::url_view(configured_url(*this)).encoded_path().size() > 1)
        throw sdk::bad_config("url_from: a message can name any path of the server, so remove the configured path");
    if (joins_messages() || stream_response_to || allow_metadata_override)
        throw sdk::bad_config("url_from cannot be used with format, batch_format, stream_response_to or allow_metadata_override");
    (void)http::allowed_hosts(configured_url(*this), allowed_hosts, tls.required);
}

net::listen_address config::address() const { return net::listen_address::parse(url, "http", path); }

http_sink::server config::server() const {
    if (pages) return {http_pages::fill_url(url, {})};
    if (url.has_tokens()) return {};
    return {.url = configured_url(*this), .other_hosts = http_sink::parse_servers(url).other_hosts};
}

std::string configured_url(const config& with) {
    if (with.url.has_tokens()) return std::string(std::string_view(with.url));
    std::string first_url = http_sink::parse_servers(with.url).url;
    if (!with.path) return first_url;
    const boost::urls::url_view url(first_url);
    return sdk::join(url.encoded_origin(), net::absolute_path(*with.path), url.has_query() ? "?" : "", url.encoded_query());
}

}  // namespace mqb::http
