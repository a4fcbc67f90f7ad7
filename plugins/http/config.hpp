// The options of the http endpoint.
#pragma once

#include "body_format.hpp"
#include "http_pages/settings.hpp"
#include "http_sink/settings.hpp"
#include "net/listen_address.hpp"
#include "net/path_pattern.hpp"
#include "net/settings.hpp"

#include <mqb/sdk/broker/plain_headers.hpp>

namespace mqb::http {

enum class input_mode { listen, poll, sse };
enum class protocols { both, http1, http2 };
enum class batch_format { none, ndjson, json_array, lines };
enum class signature_scheme { body, stripe, slack, standard_webhooks };

struct hmac_settings {
    std::string secret, header, algorithm, encoding;
    signature_scheme scheme = signature_scheme::body;
    std::uint32_t tolerance_ms = 0;

    static constexpr auto options() {
        using sdk::option;
        using self = hmac_settings;
        return sdk::options(
            option("secret", &self::secret).required().not_empty().secret().doc("The secret with which the sender signs its requests."),
            option("scheme", &self::scheme)
                .by_default("body")
                .value("body", signature_scheme::body)
                .value("stripe", signature_scheme::stripe)
                .value("slack", signature_scheme::slack)
                .value("standard_webhooks", signature_scheme::standard_webhooks)
                .doc(
                    "The signature scheme. `body` signs only the body, as GitHub and Shopify do. The other schemes also sign a timestamp."),
            option("header", &self::header)
                .by_default("x-hub-signature-256")
                .doc("With `scheme: body`, the header that holds the signature. The signature may follow a prefix such as `sha256=`."),
            option("algorithm", &self::algorithm)
                .by_default("sha256")
                .value("sha1")
                .value("sha256")
                .value("sha512")
                .doc("With `scheme: body`, the hash function of the signature."),
            option("encoding", &self::encoding)
                .by_default("hex")
                .value("hex")
                .value("base64")
                .doc("With `scheme: body`, the encoding of the signature."),
            option("tolerance", &self::tolerance_ms)
                .duration()
                .by_default(300000)
                .doc("How far a signed timestamp may differ from the current time."));
    }
};

struct config : http_sink::settings, body_format, sdk::broker::header_settings {
    sdk::name_field url;
    std::optional<std::string> path, method;
    std::map<std::string, sdk::name_field> custom_headers;
    std::string message_id_header;
    std::vector<std::string> keep_names;
    std::optional<std::uint32_t> concurrency;
    bool pass_through_status = false, compression_enabled = false;

    input_mode mode = input_mode::listen;
    protocols server_protocol = protocols::both;
    std::optional<hmac_settings> hmac;
    std::optional<std::vector<std::string>> forward_headers;
    std::vector<std::string> allowed_origins;
    bool fire_and_forget = false, receive_streamable = false, reconnect_after_204 = false;
    std::optional<bool> answer_head_and_options;
    std::uint32_t internal_buffer_size = 0, max_connections = 0;
    std::uint32_t header_read_timeout_ms = 0, idle_timeout_ms = 0, poll_interval_ms = 0;
    bool follow_redirects = true;
    std::uint64_t max_message_bytes = 0;
    std::optional<http_pages::settings> pages;
    std::optional<std::string> group;  // the surface copies it to pages.group

    bool forward_method = false, forward_credentials = false;
    batch_format batch = batch_format::none;
    bool metadata_headers = false, allow_metadata_override = false, ignore_response = false;
    bool reply_needs_address = false;
    sdk::child_field stream_response_to;
    sdk::name_field url_from;
    std::vector<std::string> allowed_hosts;

    static constexpr std::string_view listener_only =
        R"([{"with":{"mode":"poll"},"text":"has no effect with mode: poll"},{"with":{"mode":"sse"},"text":"has no effect with mode: sse"}])";
    static constexpr std::string_view client_only = R"([{"sides":["consumer"],"without":["mode"],"text":"has no effect on a listener"},)"
                                                    R"({"with":{"mode":"listen"},"text":"has no effect on a listener"}])";

    static constexpr std::string_view listens =
        R"([{"listens":true,"one_process":true,"sides":["consumer"],"without":["mode"],"text":"give it a port of its own"},)"
        R"({"listens":true,"one_process":true,"sides":["consumer"],"with":{"mode":"listen"},"text":"give it a port of its own"}])";

    static constexpr auto common_options() {
        using sdk::option;
        return sdk::options(
            option("url", &config::url)
                .required()
                .not_empty()
                .url()
                .comma_list()
                .consumer_alias("listen")
                .uri_driver()
                .suggested("http://127.0.0.1:8080/")
                .warns(listens)
                .doc("The URL to request. On an output, it can be a template or a list of equivalent servers. As `listen`, it is the "
                     "address on which an input accepts connections, such as `0.0.0.0:8080`. A request's metadata is its headers in lower "
                     "case, `http_method`, `http_path` and `http_query`; `parseQuery(meta.http_query).id` is one parameter."),
            option("path", &config::path)
                .warns(net::path_pattern_warnings)
                .doc("The path that a listener accepts. `*` matches one segment, and a final `**` matches the rest. For a client, it is "
                     "the path to request if `url` has none."),
            option("method", &config::method)
                .warns(R"([{"unset":true,"reply_default":"*"}])")
                .doc("The method to send, or the only one that a listener accepts, with `*` for any. By default, a listener accepts POST, "
                     "PUT and PATCH, or any method if its route exists to reply. A poll sends GET, and an output usually POST."),
            option("headers", &config::custom_headers)
                .secret()
                .doc("Headers that are added to each request or, on a listener, to each response. On an output, the values can be "
                     "templates."),
            option("message_id_header", &config::message_id_header)
                .by_default("message-id")
                .doc("The header that carries the message id. An empty name disables it."),
            option("keep_names", &config::keep_names)
                .doc("Received headers and query parameters to keep as they are. Others are masked or renamed if they look like "
                     "credentials, or can delete or expire data. On an output, it also lists the credentials among a message's headers "
                     "that are sent. A final `*` matches any ending."),
            option("request_timeout", &config::request_timeout_ms)
                .duration()
                .by_default(30000)
                .at_least(1)
                .doc("How long a listener waits for the route, or a client for the response. For a stream it limits the time without "
                     "progress."),
            option("concurrency", &config::concurrency)
                .at_least(1)
                .warns(listener_only)
                .doc("The maximum number of requests in flight. For a listener, the default is 100. On an output, it adapts between 20 and "
                     "128 if unset, and 1 sends the requests in order."),
            option("pass_through_status", &config::pass_through_status)
                .by_default(false)
                .warns(listener_only)
                .doc("On an output, a response with any status counts as delivered. On a listener, a failed delivery gives 502 instead of "
                     "500."),
            option("compression_enabled", &config::compression_enabled)
                .by_default(false)
                .warns(listener_only)
                .doc("A listener compresses replies if the client accepts that. An output compresses requests with gzip."),
            option("compression_threshold_bytes", &config::compression_threshold_bytes)
                .by_default(1024)
                .size()
                .warns(listener_only)
                .doc("The size below which a body is not compressed."));
    }

    static constexpr auto input_options() {
        using sdk::option;
        const auto listener_option = [](std::string_view name, auto member) {
            return option(name, member).consumer_only().warns(listener_only);
        };
        return sdk::options(
            option("mode", &config::mode)
                .by_default("listen")
                .value("listen", input_mode::listen)
                .value("poll", input_mode::poll)
                .value("sse", input_mode::sse)
                .consumer_only()
                .warns(
                    R"([{"is":"poll","without":["pages"],"loss":true,"text":"a response that is lost in a crash is not requested again"},)"
                    R"({"is":"sse","local_state":"state_directory","text":"the last event id is saved in the state directory"}])")
                .doc("How the input gets its messages. `listen` accepts requests, `poll` requests `url` at an interval, and `sse` reads "
                     "server-sent events from `url`."),
            option("poll_interval", &config::poll_interval_ms)
                .duration()
                .by_default(3000)
                .at_least(100)
                .consumer_only()
                .warns(client_only)
                .doc("The time between two polls, or before an event stream is reopened."),
            option("pages", &config::pages)
                .consumer_only()
                .warns(http_pages::paging_limit)
                .doc("Makes each poll read a listing to its last page, and saves the position. `url` can then contain `{cursor}`, "
                     "`{limit}` and `{since}`."),
            option("group", &config::group).not_empty().consumer_only().doc("The name under which `pages` saves the position."),
            option("follow_redirects", &config::follow_redirects)
                .by_default(true)
                .consumer_only()
                .warns(client_only)
                .doc("Follows up to ten redirects. Credentials and `headers` are not sent to another origin."),
            option("reconnect_after_204", &config::reconnect_after_204)
                .by_default(false)
                .consumer_only()
                .warns(R"([{"without":["mode"],"text":"has no effect without mode: sse"},)"
                       R"({"with":{"mode":"listen"},"text":"has no effect without mode: sse"},)"
                       R"({"with":{"mode":"poll"},"text":"has no effect without mode: sse"}])")
                .doc("Reopens an event stream after status 204, which otherwise ends the input."),
            option("receive_streamable", &config::receive_streamable)
                .by_default(false)
                .consumer_only()
                .warns(R"([{"stamps":true,"records":true,"matches":"true","text":"http_stream_index"}])")
                .doc("Makes each line of an NDJSON body and each event of an SSE body a message."),
            option("forward_headers", &config::forward_headers)
                .consumer_only()
                .warns(listener_only)
                .doc("The request headers that become metadata, in upper or lower case. A final `*` matches any ending. If unset, all "
                     "headers become metadata."),
            option("fire_and_forget", &config::fire_and_forget)
                .by_default(false)
                .consumer_only()
                .warns(R"([{"is":"true","loss":true,"text":"requests are answered before their messages are delivered"}])")
                .doc("Responds with 202 as soon as a request is queued, without waiting for the output. Delivery is then at most once."),
            listener_option("hmac", &config::hmac).doc("Requires a webhook signature on each request."),
            listener_option("allowed_origins", &config::allowed_origins)
                .doc("The origins, such as `https://example.com`, whose web pages may send requests, or `*` for all. The default is the "
                     "`Access-Control-Allow-Origin` in `headers`, or else the listener's own address."),
            listener_option("answer_head_and_options", &config::answer_head_and_options)
                .doc("Responds to HEAD and OPTIONS without creating a message. It is on, except in a proxy. A proxy with `method` does so "
                     "for OPTIONS, and for HEAD if its method is GET."),
            listener_option("server_protocol", &config::server_protocol)
                .by_default("auto")
                .value("auto", protocols::both)
                .value("http1_only", protocols::http1)
                .value("http2_only", protocols::http2)
                .doc("The HTTP versions to accept. Without TLS, an HTTP/2 client needs prior knowledge."),
            listener_option("internal_buffer_size", &config::internal_buffer_size)
                .by_default(100)
                .at_least(1)
                .doc("How many requests may wait for the route. A further request gets 503 if no room becomes free within a second."),
            listener_option("max_message_bytes", &config::max_message_bytes)
                .by_default("256 MiB")
                .size()
                .at_least(1)
                .doc("The maximum size of a request body, or of one item of a stream, both before and after decompression."),
            listener_option("header_read_timeout", &config::header_read_timeout_ms)
                .duration()
                .by_default(10000)
                .at_least(1)
                .doc("The time limit for the TLS handshake and for the header of a request."),
            listener_option("idle_timeout", &config::idle_timeout_ms)
                .duration()
                .by_default(120000)
                .at_least(1)
                .doc("Closes a connection that sends no request, or does not read its response, for this long."),
            listener_option("max_connections", &config::max_connections)
                .by_default(16384)
                .at_least(1)
                .doc("The maximum number of connections to a listener. Requests on further connections get 503."));
    }

    static constexpr auto client_options() {
        using sdk::option;
        const auto client_option = [](std::string_view name, auto member) { return option(name, member).warns(client_only); };
        return sdk::options(
                   client_option("oauth2", &config::oauth2).doc("Gets a bearer token by the OAuth 2.0 client credentials grant.")) +
               transport_options(client_option);
    }

    static constexpr auto output_options() {
        using sdk::option;
        const auto output_option = [](std::string_view name, auto member) { return option(name, member).publisher_only(); };
        return sdk::options(
            output_option("batch_format", &config::batch)
                .by_default("none")
                .value("none", batch_format::none)
                .value("ndjson", batch_format::ndjson)
                .value("json_array", batch_format::json_array)
                .value("lines", batch_format::lines)
                .doc("Sends the payloads of a batch in one request. `lines` takes one line of text, or any text with `verbatim`, and the "
                     "other formats take JSON. With `none`, each message is a request."),
            output_option("compression", &config::compression_name)
                .value("none")
                .value("gzip")
                .value("zstd")
                .value("lz4")
                .value("snappy")
                .value("brotli")
                .doc("The compression of request bodies. If unset, there is none, except in a `format` that compresses itself inside the "
                     "body, such as `parquet`. Only such a format accepts `snappy` and `brotli`."),
            output_option("expect_continue", &config::expect_continue)
                .by_default(false)
                .doc("Sends `Expect: 100-continue`, and waits up to a second for the server's consent before it sends the body."),
            output_option("metadata_headers", &config::metadata_headers)
                .by_default(true)
                .doc("Sends a message's metadata as request headers."),
            output_option("allow_metadata_override", &config::allow_metadata_override)
                .by_default(false)
                .doc("Lets the metadata `http_method`, `http_path` and `http_query` replace a configured method, path or query."),
            output_option("url_from", &config::url_from)
                .not_empty()
                .doc("A template for the whole URL of each request, such as `${payload:link}`. It must lead to the server of `url` or to "
                     "one "
                     "of `allowed_hosts`."),
            output_option("allowed_hosts", &config::allowed_hosts)
                .doc("Further servers to which `url_from` and its redirects may lead, as `HOST`, `*.DOMAIN` or `http://HOST:PORT`. An "
                     "entry without a scheme means `https`. These servers get no credentials or custom headers."),
            output_option("forward_method", &config::forward_method)
                .by_default(false)
                .doc("Makes the output a proxy. It takes the method, and the path with its query, from the metadata that a listener sets, "
                     "unless they are configured."),
            output_option("forward_credentials", &config::forward_credentials)
                .by_default(false)
                .doc("Sends the headers of a message that look like credentials, and what the route's listener has masked. A `url` without "
                     "a query then gets that of the listener's caller."),
            output_option("reject_statuses", &config::reject_statuses)
                .at_least(300)
                .at_most(599)
                .doc("HTTP statuses that always dead-letter the message, such as 403 from a server that forbids single messages."),
            output_option("ignore_response", &config::ignore_response)
                .by_default(false)
                .doc("Uses only the status of a response. With `false`, the input sends the response as a reply to the message's sender."),
            output_option("reply_needs_address", &config::reply_needs_address)
                .by_default(false)
                .doc("Set by the host: a response is a reply only if the message has the metadata `reply_to`. A route file may not "
                     "contain it."),
            output_option("wait_in_outage", &config::wait_in_outage)
                .by_default(false)
                .doc("Does not count a delivery attempt during an outage, such as a failed connection or the status 401, 407 or 429. It "
                     "does not apply while the caller of a listener waits for the result."),
            output_option("stream_response_to", &config::stream_response_to)
                .child_publisher()
                .doc("An endpoint that receives the items of NDJSON and SSE responses."));
    }

    static constexpr auto options() {
        return common_options() + body_options() + net::settings::options() + input_options() + client_options() + output_options() +
               header_options();
    }

    // Both throw bad_config.
    void check(std::uint32_t side) const;
    // With `path` filled in from either option.
    net::listen_address address() const;

    // For the bodies that a listener is receiving, has queued or is sending.
    std::uint64_t memory_budget() const noexcept { return std::max<std::uint64_t>(max_message_bytes, 64 << 20); }
    std::uint32_t listener_concurrency() const noexcept { return concurrency.value_or(100); }
    bool limits_read_ahead() const noexcept { return !fire_and_forget; }
    bool joins_messages() const noexcept { return format || batch != batch_format::none; }
    bool returns_responses() const noexcept { return !joins_messages() && !ignore_response; }
    http_sink::server server() const;

private:
    void check_format_conflicts(bool is_input) const;
    void check_listener() const;
    void check_pages() const;
    void check_client() const;
    void check_joined_method() const;
    void check_url_from() const;
};

// The URL of an endpoint without a template, with the option `path`.
std::string configured_url(const config& with);

}  // namespace mqb::http
