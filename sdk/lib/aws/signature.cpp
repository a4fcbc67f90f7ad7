#include "signature.hpp"

#include <mqb/base/time_printer.hpp>
#include <mqb/base/url.hpp>
#include <mqb/sdk/text.hpp>

#include <openssl/hmac.h>
#include <openssl/sha.h>
#include <array>
#include <ctime>

namespace mqb::aws {

namespace {

using digest = std::array<std::uint8_t, SHA256_DIGEST_LENGTH>;

digest hmac(sdk::byte_view key, std::string_view text) {
    digest out{};
    HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), sdk::bytes_of(text).data(), text.size(), out.data(), nullptr);
    return out;
}

std::string timestamp_of(wall_clock::time_point now) {
    std::string time;
    base::append_date_time(time, wall_clock::to_time_t(now), 'T', base::time_style::compact);
    return time + 'Z';
}

std::string scope_of(std::string_view time, std::string_view region, std::string_view service) {
    return sdk::join(time.substr(0, 8), '/', region, '/', service, "/aws4_request");
}

std::string signature_of(std::string_view canonical, const credentials& as, std::string_view time, std::string_view region,
                         std::string_view service) {
    digest key = hmac(sdk::bytes_of("AWS4" + as.secret_key), time.substr(0, 8));
    for (const std::string_view part : {region, service, std::string_view("aws4_request")}) key = hmac(key, part);
    return base::to_hex(
        hmac(key, sdk::join("AWS4-HMAC-SHA256\n", time, '\n', scope_of(time, region, service), '\n', sha256_hex(canonical))));
}

}  // namespace

std::string encode_parameters(const parameters& all) {
    parameters encoded;
    for (const auto& [name, value] : all) encoded.emplace(base::percent_encoded(name), base::percent_encoded(value));
    std::string out;
    for (const auto& [name, value] : encoded) out.append(out.empty() ? "" : "&").append(name).append("=").append(value);
    return out;
}

std::string encode_form(const parameters& all) {
    const std::string query = encode_parameters(all);
    std::string form;
    for (std::size_t at = 0; at < query.size(); ++at) form += query.compare(at, 3, "%20") == 0 ? (at += 2, '+') : query[at];
    return form;
}

std::string sha256_hex(std::string_view bytes) {
    digest out{};
    SHA256(sdk::bytes_of(bytes).data(), bytes.size(), out.data());
    return base::to_hex(out);
}

void sign(const signed_parts& request, const credentials& as, wall_clock::time_point now, parameters& headers) {
    const std::string time = timestamp_of(now);
    headers["x-amz-date"] = time;
    if (!as.session_token.empty()) headers["x-amz-security-token"] = as.session_token;

    std::string lines, names;
    for (const auto& [name, value] : headers) {
        lines += sdk::join(name, ':', value, '\n');
        names.append(names.empty() ? "" : ";").append(name);
    }
    const std::string canonical =
        sdk::join(request.method, '\n', request.path, '\n', request.query, '\n', lines, '\n', names, '\n', request.payload_hash);
    const std::string scope = scope_of(time, request.region, request.service);
    const std::string signature = signature_of(canonical, as, time, request.region, request.service);
    headers["authorization"] =
        sdk::join("AWS4-HMAC-SHA256 Credential=", as.access_key, '/', scope, ", SignedHeaders=", names, ", Signature=", signature);
}

std::string presign(const presigned_request& request, const credentials& as, wall_clock::time_point now) {
    const std::string time = timestamp_of(now);
    parameters query = request.query;
    query["X-Amz-Algorithm"] = "AWS4-HMAC-SHA256";
    query["X-Amz-Credential"] = sdk::join(as.access_key, '/', scope_of(time, request.region, request.service));
    query["X-Amz-Date"] = time;
    query["X-Amz-Expires"] = std::to_string(request.lifetime.count());
    query["X-Amz-SignedHeaders"] = "host";
    if (!as.session_token.empty()) query["X-Amz-Security-Token"] = as.session_token;
    const std::string encoded = encode_parameters(query);
    const std::string canonical = sdk::join("GET\n/\n", encoded, "\nhost:", request.host, "\n\nhost\n", sha256_hex(""));
    const std::string signature = signature_of(canonical, as, time, request.region, request.service);
    return sdk::join("https://", request.host, "/?", encoded, "&X-Amz-Signature=", signature);
}

}  // namespace mqb::aws
