// The outcome of a gRPC call.
#pragma once

#include <string>
#include <string_view>

namespace mqb::grpc {

enum class status_code {
    ok,
    cancelled,
    unknown,
    invalid_argument,
    deadline_exceeded,
    not_found,
    already_exists,
    permission_denied,
    resource_exhausted,
    failed_precondition,
    aborted,
    out_of_range,
    unimplemented,
    internal,
    unavailable,
    data_loss,
    unauthenticated
};

struct call_status {
    status_code code = status_code::ok;
    std::string message;
    bool is_remote = false;  // the server sent it as `grpc-status`

    bool is_ok() const noexcept { return code == status_code::ok; }
    // True if the server refused the content of the request, so that sending it again cannot succeed. An outage, a quota, an expired
    // credential and a missing method are not rejections.
    bool is_rejection() const noexcept;
    // "UNAVAILABLE: the connection was closed"
    std::string text() const;
};

// Reads the headers `grpc-status` and `grpc-message`. The message is shortened, and has no control characters.
call_status parse_status(std::string_view code, std::string_view message);
// For a response that has no `grpc-status`, such as the error page of a proxy.
call_status status_of_http(std::string_view http_status);
// The value of `grpc-message`.
std::string encode_status_message(std::string_view message);

}  // namespace mqb::grpc
