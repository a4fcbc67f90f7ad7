// AWS Signature Version 4.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>

namespace mqb::aws {

using wall_clock = std::chrono::system_clock;

struct credentials {
    std::string access_key, secret_key, session_token = {};
    std::optional<wall_clock::time_point> expiry = {};
};

using parameters = std::map<std::string, std::string>;

// For a query, in the order that the signature needs.
std::string encode_parameters(const parameters& all);
// For a request body, in which a space is +.
std::string encode_form(const parameters& all);
std::string sha256_hex(std::string_view bytes);

struct signed_parts {
    std::string_view method, path, query;  // as they are sent
    std::string_view payload_hash, region, service;
};

// `headers` has lower-case names and includes `host`. Adds the date, the session token and `authorization`.
void sign(const signed_parts& request, const credentials& as, wall_clock::time_point now, parameters& headers);

// A GET of the path /.
struct presigned_request {
    std::string_view host, region, service;
    parameters query;
    std::chrono::seconds lifetime;
};

// Returns an https URL that has the signature in its query.
std::string presign(const presigned_request& request, const credentials& as, wall_clock::time_point now);

}  // namespace mqb::aws
