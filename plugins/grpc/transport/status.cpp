#include "transport/status.hpp"

#include <mqb/base/url.hpp>
#include <mqb/base/utf8.hpp>

#include <array>

namespace mqb::grpc {

namespace {

constexpr std::size_t max_status_message_bytes = 1024;
constexpr std::array<std::string_view, 17> status_names = {
    "OK",        "CANCELLED",      "UNKNOWN",           "INVALID_ARGUMENT",   "DEADLINE_EXCEEDED",
    "NOT_FOUND", "ALREADY_EXISTS", "PERMISSION_DENIED", "RESOURCE_EXHAUSTED", "FAILED_PRECONDITION",
    "ABORTED",   "OUT_OF_RANGE",   "UNIMPLEMENTED",     "INTERNAL",           "UNAVAILABLE",
    "DATA_LOSS", "UNAUTHENTICATED"};

std::string decode_status_message(std::string_view encoded) {
    std::string message = base::percent_decoded(encoded);
    for (char& character : message)
        if (static_cast<unsigned char>(character) < ' ') character = ' ';
    return std::string(base::utf8_prefix(message, max_status_message_bytes));
}

}  // namespace

bool call_status::is_rejection() const noexcept {
    if (!is_remote) return false;
    switch (code) {
        case status_code::invalid_argument:
        case status_code::not_found:
        case status_code::already_exists:
        case status_code::failed_precondition:
        case status_code::out_of_range: return true;
        case status_code::resource_exhausted:
            // gRPC libraries use one code for an exceeded quota and for an oversized message.
            return message.find("larger than max") != std::string::npos || message.find("exceeds maximum size") != std::string::npos;
        default: return false;
    }
}

std::string call_status::text() const {
    const std::string name(status_names.at(static_cast<std::size_t>(code)));
    return message.empty() ? name : name + ": " + message;
}

call_status parse_status(std::string_view code, std::string_view message) {
    const unsigned number = base::parse_integer<unsigned>(code).value_or(status_names.size());
    const bool is_known = number < status_names.size();
    return {is_known ? static_cast<status_code>(number) : status_code::unknown, decode_status_message(message), true};
}

call_status status_of_http(std::string_view http_status) {
    status_code code = status_code::unknown;
    if (http_status == "400") code = status_code::internal;
    if (http_status == "401") code = status_code::unauthenticated;
    if (http_status == "403") code = status_code::permission_denied;
    if (http_status == "404") code = status_code::unimplemented;
    if (http_status == "429" || http_status == "502" || http_status == "503" || http_status == "504") code = status_code::unavailable;
    return {code, "the response has HTTP status " + std::string(http_status) + " and no gRPC status"};
}

std::string encode_status_message(std::string_view message) {
    std::string encoded;
    base::append_percent_encoded(encoded, base::utf8_prefix(message, max_status_message_bytes),
                                 [](char byte) { return byte > ' ' && byte <= '~' && byte != '%'; });
    return encoded;
}

}  // namespace mqb::grpc
