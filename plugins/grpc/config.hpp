// The options of the grpc endpoint.
#pragma once

#include "net/listen_address.hpp"
#include "net/settings.hpp"
#include "protobuf_json/style_options.hpp"
#include "transport/call.hpp"

namespace mqb::grpc {

struct config : protobuf_json::json_style {
    std::string url, topic, api_key_name, compression;
    std::optional<std::string> group, token, api_key, descriptor_set_path, service_name, method_name;
    std::optional<std::vector<std::uint8_t>> descriptor_set_bytes;
    std::map<std::string, std::string> metadata;
    std::map<std::string, std::vector<std::uint8_t>> binary_metadata;
    std::optional<std::vector<std::string>> subscribers;
    std::optional<bool> resume;  // only the surface reads it
    net::tls_settings tls;
    sdk::json_value request;
    sdk::json_value secret_files = {};  // for net::secret_watch
    std::optional<std::uint64_t> max_encoding_message_size;
    std::uint64_t max_message_bytes = 0;
    std::optional<std::uint32_t> timeout_ms, connect_timeout_ms, request_timeout_ms, idle_stream_timeout_ms, overall_timeout_ms;
    std::uint32_t initial_stream_window_size = 0, initial_connection_window_size = 0, concurrency_limit_per_connection = 0;
    std::uint32_t http2_keepalive_interval_ms = 0, http2_keepalive_timeout_ms = 0;
    bool server_mode = false, reflection = false, source_types = false, ignore_response = false;

    static constexpr std::size_t max_subscribers = 64;
    static constexpr std::string_view client_only = R"([{"with":{"server_mode":true},"text":"has no effect with server_mode"}])";

    static constexpr auto address_options() {
        using sdk::option;
        return sdk::options(
            option("url", &config::url)
                .required()
                .not_empty()
                .alias("listen")
                .uri_driver()
                .suggested("http://127.0.0.1:50051")
                .warns(R"([{"listens":true,"one_process":true,"with":{"server_mode":true},"text":"give it a port of its own"}])")
                .doc("The server's URL, with `https://` or `grpcs://` for TLS. As `listen`, or with `server_mode: true`, it is the address "
                     "on which the endpoint serves the Bridge service, such as `0.0.0.0:50051`."),
            option("server_mode", &config::server_mode)
                .by_default(false)
                .doc("Serves the Bridge service instead of calling it. An input accepts publishers, and an output accepts subscribers."),
            option("topic", &config::topic)
                .by_default("default")
                .warns(R"([{"with":{"method_name":"*"},"text":"has no effect with method_name"}])")
                .doc("The topic of the Bridge service. Endpoints with different topics can listen on one address."),
            option("group", &config::group)
                .alias("consumer_id")
                .not_empty()
                .consumer_only()
                .warns(
                    R"([{"with":{"server_mode":true},"text":"has no effect with server_mode"},)"
                    R"({"limit":true,"without":["server_mode","method_name"],"text":"the guarantee holds only if the server is durable, )"
                    R"(as a grpc output is for the names in its `subscribers`; mq-bridge and a grpc input are not. )"
                    R"(The input asks the server when it connects"},)"
                    R"({"unset":true,"loss":true,"without":["server_mode","method_name"]},)"
                    R"({"with":{"method_name":"*"},"text":"has no effect with method_name"}])")
                .doc("The name under which the server keeps this subscriber's unacknowledged messages. The default is the route's name. "
                     "Each run has a random name with `resume: false`, and by default in `transfer`."),
            option("resume", &config::resume).consumer_only().doc("Whether the server keeps the messages of this subscriber between runs."),
            option("subscribers", &config::subscribers)
                .publisher_only()
                .warns(R"([{"without":["server_mode"],"text":"has no effect without server_mode"},)"
                       R"({"unset":true,"limit":true,"sides":["publisher"],"with":{"server_mode":true},"text":"each message reaches )"
                       R"(at least one subscriber; to keep it for a disconnected one across a restart, list its group here"}])")
                .doc("On an output that listens, the subscribers that must acknowledge every message, each by the name that its input has "
                     "as `group`. The route waits while one is disconnected."),
            option("tls", &config::tls)
                .doc("TLS settings: `required`, `ca_file`, `cert_file`, `key_file`, `cert_password` and `accept_invalid_certs`."),
            option("token", &config::token)
                .not_empty()
                .secret()
                .doc("A token for bearer authentication. A server requires it, and a client sends it."),
            option("api_key", &config::api_key).not_empty().secret().doc("An API key. A server requires it, and a client sends it."),
            option("api_key_name", &config::api_key_name).by_default("x-api-key").doc("The header that carries `api_key`."),
            option("headers", &config::metadata).secret().warns(client_only).doc("Headers that a client adds to each call."),
            option("binary_metadata", &config::binary_metadata)
                .secret()
                .warns(client_only)
                .doc("Binary headers that a client adds to each call. Names end in `-bin`, and values are lists of bytes."));
    }

    static constexpr auto method_options() {
        using sdk::option;
        return sdk::options(
            option("descriptor_set_path", &config::descriptor_set_path)
                .warns(client_only)
                .not_empty()
                .doc("A file from `protoc --include_imports --descriptor_set_out` that describes the service to call."),
            option("descriptor_set_bytes", &config::descriptor_set_bytes)
                .warns(client_only)
                .doc("The content of a descriptor set, as a list of bytes."),
            option("reflection", &config::reflection)
                .warns(client_only)
                .by_default(false)
                .doc("Gets the description of the service to call from the server, by gRPC reflection, instead of from a descriptor set."),
            option("service_name", &config::service_name).not_empty().doc("The full name of the service to call, such as `shop.Orders`."),
            option("method_name", &config::method_name)
                .not_empty()
                .warns(R"([{"limit":true,"sides":["publisher"],"text":"if the method takes a stream, OK is taken to confirm every message )"
                       R"(of the call; set batch_size: 1 if the server may respond OK without reading them all"}])")
                .doc("The method of `service_name` to call."),
            option("request", &config::request)
                .consumer_only()
                .warns(R"([{"without":["method_name"],"text":"has no effect without method_name"}])")
                .doc("The request with which an input calls `method_name`, in Protobuf's JSON form."));
    }

    static constexpr auto response_options() {
        const auto method_only = [](auto entry) {
            return entry.warns(R"([{"without":["method_name"],"text":"has no effect without method_name"}])");
        };
        const auto types_option =
            method_only(sdk::option("source_types", &config::source_types))
                .by_default(false)
                .consumer_only()
                .doc("Passes the types of the responses to the output, in the metadata `mqb.types`. It needs `default_values`.");
        const auto reply_option =
            sdk::option("ignore_response", &config::ignore_response)
                .by_default(false)
                .publisher_only()
                .doc("Uses only the status of a response. With `false`, the input sends the response as a reply to the message's sender.");
        return protobuf_json::style_options({.default_values = true, .proto_names = true, .int64_numbers = true}, method_only) +
               sdk::options(types_option, reply_option);
    }

    static constexpr auto limit_options() {
        using sdk::option;
        constexpr double max_size = INT32_MAX;
        return sdk::options(
            option("timeout", &config::timeout_ms)
                .duration()
                .at_least(1)
                .doc("The time limit that `connect_timeout` and `request_timeout` use if they are not set."),
            option("connect_timeout", &config::connect_timeout_ms)
                .duration()
                .at_least(1)
                .doc("The time limit for opening a connection. The default is 10 seconds."),
            option("request_timeout", &config::request_timeout_ms)
                .duration()
                .at_least(1)
                .doc("How long to wait for a response or an acknowledgement. The default is 30 seconds."),
            option("idle_stream_timeout", &config::idle_stream_timeout_ms)
                .duration()
                .at_least(1)
                .warns(R"([{"sides":["consumer"],"with":{"server_mode":true},"text":"has no effect with server_mode"},)"
                       R"({"sides":["publisher"],"text":"has no effect on an output; use request_timeout"}])")
                .doc("Ends an input's call whose response stream is silent for this long."),
            option("overall_timeout", &config::overall_timeout_ms)
                .duration()
                .at_least(1)
                .warns(client_only)
                .doc("The deadline of a whole streaming call."),
            option("compression", &config::compression)
                .by_default("none")
                .value("none")
                .value("gzip")
                .warns(client_only)
                .doc("How a client compresses its requests. mq-bridge does not accept `gzip`."),
            option("max_message_bytes", &config::max_message_bytes)
                .by_default("4 MiB")
                .size()
                .at_least(1)
                .at_most(max_size)
                .doc("The maximum size of a received message. A larger one ends its call with OUT_OF_RANGE."),
            option("max_encoding_message_size", &config::max_encoding_message_size)
                .size()
                .at_least(1)
                .at_most(max_size)
                .doc(
                    "The maximum size of a sent message. A larger one fails permanently. On an output that listens, the default is 4 MiB."),
            option("initial_stream_window_size", &config::initial_stream_window_size)
                .by_default(1 << 20)
                .at_least(1)
                .at_most(max_size)
                .doc("The HTTP/2 receive window of a call, in bytes."),
            option("initial_connection_window_size", &config::initial_connection_window_size)
                .by_default(4 << 20)
                .at_least(1)
                .at_most(max_size)
                .doc("The HTTP/2 receive window of a connection, in bytes."),
            option("concurrency_limit_per_connection", &config::concurrency_limit_per_connection)
                .by_default(256)
                .at_least(1)
                .warns(R"([{"without":["server_mode"],"text":"has no effect without server_mode"}])")
                .doc("How many calls a server accepts at once on one connection."),
            option("http2_keepalive_interval", &config::http2_keepalive_interval_ms)
                .duration()
                .by_default(300'000)
                .doc("A connection that is silent for this long is pinged; `0s` disables pings. Many servers refuse more frequent pings."),
            option("http2_keepalive_timeout", &config::http2_keepalive_timeout_ms)
                .duration()
                .by_default(20'000)
                .at_least(1)
                .doc("A connection is closed if a ping has no response for this long."));
    }

    static constexpr auto options() { return address_options() + method_options() + response_options() + limit_options(); }

    // True if the endpoint calls a described method instead of the Bridge service.
    bool is_dynamic() const noexcept { return !server_mode && (descriptor_set_path || descriptor_set_bytes || reflection); }
    std::chrono::milliseconds request_timeout() const noexcept;
    transport_options transport() const;

    // All throw bad_config.
    void check(std::uint32_t side) const;
    header_list headers() const;  // of a client's calls
    net::listen_address local() const;
};

}  // namespace mqb::grpc
