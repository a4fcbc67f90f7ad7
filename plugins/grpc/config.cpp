#include "config.hpp"

#include "net/headers.hpp"
#include "transport/client.hpp"

#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::grpc {

namespace {

std::string checked_header_name(std::string_view option, std::string_view given, bool is_binary) {
    std::string name;
    net::assign_lower_case(name, given);
    if (name.empty() || name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-.") != std::string::npos)
        throw sdk::bad_config(option, ": the name \"", given, "\" must consist of letters, digits, `_`, `-` and `.`");
    const bool is_reserved = (name.starts_with("grpc-") && !is_binary) || name == "content-type" || net::is_connection_header(name);
    if (is_reserved) throw sdk::bad_config(option, ": the name \"", given, "\" is reserved by gRPC; choose another");
    if (name.ends_with("-bin") != is_binary)
        throw sdk::bad_config(option, ": rename \"", given, "\"; names end in -bin in binary_metadata, and only there");
    return name;
}

void add_text_header(header_list& headers, std::string_view option, std::string_view name, std::string_view value) {
    const auto is_printable = [](char character) { return character >= ' ' && character <= '~'; };
    if (!std::ranges::all_of(value, is_printable)) throw sdk::bad_config(option, ": the value of \"", name, "\" must be printable ASCII");
    headers.emplace_back(checked_header_name(option, name, false), net::trim_spaces(value));
}

void check_subscribers(const std::vector<std::string>& names) {
    if (names.empty() || names.size() > config::max_subscribers)
        throw sdk::bad_config("subscribers: list at least one name and at most ", config::max_subscribers);
    for (const std::string& name : names)
        if (name.empty() || name.size() > 1024) throw sdk::bad_config("subscribers: each name must have 1 to 1024 bytes");
}

}  // namespace

std::chrono::milliseconds config::request_timeout() const noexcept {
    return std::chrono::milliseconds(request_timeout_ms.value_or(timeout_ms.value_or(30'000)));
}

transport_options config::transport() const {
    using std::chrono::milliseconds;
    return {.max_receive_bytes = max_message_bytes,
            .stream_window = initial_stream_window_size,
            .connection_window = initial_connection_window_size,
            .max_concurrent_calls = concurrency_limit_per_connection,
            .connect_timeout = milliseconds(connect_timeout_ms.value_or(timeout_ms.value_or(10'000))),
            .keepalive_interval = milliseconds(http2_keepalive_interval_ms),
            .keepalive_timeout = milliseconds(http2_keepalive_timeout_ms),
            .sends_gzip = !server_mode && compression == "gzip"};
}

void config::check(std::uint32_t /*side*/) const {
    headers();
    if (is_dynamic()) protobuf_json::check_style(*this, source_types);
    if (subscribers) check_subscribers(subscribers.value());
    const bool names_method = service_name || method_name;
    if (server_mode) {
        if (names_method) throw sdk::bad_config("server_mode serves only mqbridge.Bridge; remove service_name and method_name");
        return tls.check_server(local().has_tls_scheme);
    }
    client_target::parse(url, tls);
    if (names_method && !is_dynamic()) throw sdk::bad_config("to call method_name, set descriptor_set_path or `reflection: true`");
    if (is_dynamic() && !(service_name && method_name)) throw sdk::bad_config("set service_name and method_name to the method to call");
}

header_list config::headers() const {
    header_list list;
    for (const auto& [name, value] : metadata) add_text_header(list, "headers", name, value);
    for (const auto& [name, bytes] : binary_metadata) {
        std::string value;
        sdk::append_base64(value, std::string(bytes.begin(), bytes.end()));
        list.emplace_back(checked_header_name("binary_metadata", name, true), std::move(value));
    }
    if (token) add_text_header(list, "token", "authorization", "Bearer " + token.value());
    if (api_key) add_text_header(list, "api_key", api_key_name, api_key.value());
    return list;
}

net::listen_address config::local() const {
    try {
        net::listen_address address = net::listen_address::parse(url, url.starts_with("grpc") ? "grpc" : "http", std::nullopt);
        if (address.path.empty()) return address;
    } catch (const sdk::failure&) {
        // Its advice names an option that this endpoint does not have.
    }
    throw sdk::bad_config("url: with server_mode, expected the address to listen on, such as 0.0.0.0:50051");
}

}  // namespace mqb::grpc
