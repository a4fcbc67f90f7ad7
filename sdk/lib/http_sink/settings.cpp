#include "http_sink/settings.hpp"

#include "http_client/status.hpp"
#include "net/headers.hpp"

#include <boost/url/parse.hpp>

#include <algorithm>

namespace mqb::http_sink {

namespace {

void add_fixed_header(sdk::metadata_block& headers, std::string_view name, std::string_view value) {
    if (!net::is_token(name)) throw sdk::bad_config("headers: \"", name, "\" is not a valid header name");
    std::string key;
    net::assign_lower_case(key, name);
    if (key != "host" && net::is_connection_header(key)) throw sdk::bad_config("headers: ", name, " is set by the endpoint; remove it");
    if (!net::is_header_value(value) || value.size() > (32U << 10))
        throw sdk::bad_config("the value for the header ", name, " contains a control character or exceeds 32 KiB");
    if (headers.view().get(key)) throw sdk::bad_config("two options set the header ", name, "; remove one of them");
    headers.text(key, value);
}

}  // namespace

void check_url(std::string_view option, std::string_view url) {
    using boost::urls::scheme;
    const auto parsed = boost::urls::parse_uri(url);
    const bool is_http = parsed && (parsed->scheme_id() == scheme::http || parsed->scheme_id() == scheme::https);
    if (!is_http || parsed->encoded_host().empty())
        throw sdk::bad_config(option, ": expected a URL such as https://example.com/orders, with special characters percent-encoded");
}

void settings::check_client(const http_sink::server& destination) const {
    if (authorizations().size() + (oauth2 ? 1 : 0) > 1) throw sdk::bad_config("set only one of username, token and oauth2");
    for (const std::uint16_t status : reject_statuses)
        if (std::ranges::count(retry_statuses, status) != 0)
            throw sdk::bad_config("reject_statuses: ", status, " is also in retry_statuses; remove one of them");
    if (oauth2) check_url("oauth2.token_url", oauth2->token_url);
    (void)fixed_headers(destination);
    if (destination.url.empty()) return tls.check_client(true);
    const std::string first_url = parse_servers(destination.url).url;
    check_url("url", first_url);
    tls.check_client(boost::urls::url_view(first_url).scheme_id() == boost::urls::scheme::https);
}

sdk::metadata_block settings::fixed_headers(const http_sink::server& destination) const {
    sdk::metadata_block block;
    for (const std::string& value : authorizations()) block.text("authorization", value);
    for (const auto& [name, value] : destination.credentials) add_fixed_header(block, name, value);
    for (const auto& [name, value] : headers) add_fixed_header(block, name, value);
    return block;
}

bool settings::is_retryable(int status) const noexcept {
    return http_client::is_retryable_status(status) || std::ranges::count(retry_statuses, status) != 0;
}

}  // namespace mqb::http_sink
