// The metadata keys that describe a transport or a step, and that no application has sent as a header
// (docs/components/headers-keys-and-ids.md).
#pragma once

#include <mqb/sdk/broker/values.hpp>

#include <algorithm>
#include <span>

namespace mqb::sdk::broker {

// Threads: all [any].
inline bool is_listed_key(std::string_view key, std::span<const std::string_view> names) noexcept {
    // It runs for each header of each message, and the last byte saves most calls of memcmp.
    return std::ranges::any_of(names, [key](std::string_view name) {
        return name.size() == key.size() && (key.empty() || name.back() == key.back()) && name == key;
    });
}

// NAME for the key PROTOCOL.header.NAME, and otherwise empty.
inline std::string_view unescaped_name(std::string_view key) noexcept {
    static constexpr std::string_view protocols[] = {"kafka", "amqp", "amqp1", "mqtt",     "nats",   "redis",
                                                     "aws",   "grpc", "ibmmq", "messageq", "zeromq", "http"};
    constexpr std::string_view infix = ".header.";
    const std::size_t start = key.find(infix);
    if (start == std::string_view::npos || !is_listed_key(key.substr(0, start), protocols)) return {};
    return key.substr(start + infix.size());
}

// Whole prefixes are listed only where an application is unlikely to use them.
inline bool is_internal_key(std::string_view key) noexcept {
    static constexpr std::string_view names[] = {
        // Steps and formats
        keys::original_format, "mq_bridge.payload_bytes", "mq_bridge.topic", "cache.found", "sqlx.found", "mongodb.found",
        "clickhouse.found", "mqb.types", "mqb.failed_step", "mqb.step_error",
        // Brokers
        "amqp_message_id", "amqp.app_id", "amqp.user_id", "amqp.expiration", "mqtt.retain", "mqtt.payload_format", "nats.msg_id",
        // Connections
        "grpc.id", "grpc.service", "grpc.method", "grpc.response_index", "grpc.ack_guarantee", "ws_message_type", "ws_path", "ws_query",
        "ws_peer_addr"};
    static constexpr std::string_view prefixes[] = {"amqp1.",           "aws.type.",           "ws_header.",
                                                    "mq_bridge.retry.", "ibmmq.property.jms.", "ibmmq.property.mcd."};
    if (std::ranges::none_of(key, [](char sign) { return sign == '.' || sign == '_'; })) return false;  // most headers
    if (is_listed_key(key, names)) return true;
    if (std::ranges::any_of(prefixes, [key](std::string_view prefix) { return key.starts_with(prefix); })) return true;
    if (key.starts_with("ibmmq.")) return !key.starts_with("ibmmq.property.") && !key.starts_with("ibmmq.unconverted");
    return key.starts_with("lookup.") && key.ends_with(".found");
}

// Whether the key is a header that web servers add to a response, and the message is such a response.
inline bool describes_http_response(std::string_view key, metadata_view metadata) noexcept {
    static constexpr std::string_view names[] = {// Caching
                                                 "date", "etag", "last-modified", "cache-control", "expires", "age", "vary", "pragma",
                                                 // The server and its policies
                                                 "server", "via", "alt-svc", "accept-ranges", "x-powered-by", "strict-transport-security",
                                                 "content-security-policy", "referrer-policy", "x-content-type-options", "x-frame-options",
                                                 "x-xss-protection"};
    if (!is_listed_key(key, names) && !key.starts_with("access-control-")) return false;
    return metadata.get("http_status_code") && metadata.get("http_version");
}

// For a message that was received over HTTP. A receiver needs a status that is no success, and the numbers of a relayed stream.
inline bool describes_http_exchange(const metadata_entry& entry, metadata_view metadata) noexcept {
    static constexpr std::string_view names[] = {
        // The endpoint's metadata
        "http_method", "http_path", "http_query", "http_version", "tls_cipher_suite", "tls_protocol_version", "message-id",
        // Headers that a client library adds
        "host", "user-agent", "accept", "accept-encoding", "content-length", "transfer-encoding", "connection", "keep-alive", "te",
        "expect", "upgrade", "trailer", "proxy-connection", "http2-settings"};
    const std::string_view key = entry.key();
    if (key == "http_status_code") return entry.value().starts_with('2');
    if (key.starts_with("http_stream_")) return !metadata.get("http_stream_end");
    return is_listed_key(key, names) || describes_http_response(key, metadata);
}

}  // namespace mqb::sdk::broker
