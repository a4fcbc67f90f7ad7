#include "body_digest.hpp"

#include "net/headers.hpp"

#include <mqb/sdk/base64.hpp>

#include <openssl/evp.h>

namespace mqb::http {

namespace {

// The digest is in base64, and may be enclosed in colons.
bool digest_differs(std::string_view digest, const EVP_MD* algorithm, std::string_view body) {
    std::array<std::uint8_t, EVP_MAX_MD_SIZE> bytes{};
    unsigned size = 0;
    if (EVP_Digest(body.data(), body.size(), bytes.data(), &size, algorithm, nullptr) != 1) return false;
    const bool is_hexadecimal = digest.size() == 2 * size;
    std::string expected;
    sdk::append_base64(expected, sdk::view(sdk::byte_view(bytes.data(), size)));
    return !is_hexadecimal && digest.find(expected) == std::string_view::npos;
}

// Only the first known algorithm is verified, which bounds the work.
bool is_stale_digest(std::string_view name, std::string_view value, std::string_view body) {
    if (name == "content-md5") return digest_differs(value, EVP_md5(), body);
    while (!value.empty()) {
        std::string_view digest = net::pop_element(value);
        const std::string algorithm = net::upper_case(net::pop_element(digest, '='));
        if (algorithm == "SHA-256") return digest_differs(digest, EVP_sha256(), body);
        if (algorithm == "SHA-512") return digest_differs(digest, EVP_sha512(), body);
        if (algorithm == "SHA") return digest_differs(digest, EVP_sha1(), body);
        if (algorithm == "MD5") return digest_differs(digest, EVP_md5(), body);
    }
    return false;
}

}  // namespace

void drop_stale_digests(sdk::metadata_block& headers, std::string_view body, sdk::broker::omissions& left_out) {
    for (const std::string_view name : {"content-md5", "content-digest", "repr-digest", "digest"}) {
        const auto header = headers.view().get(name);
        if (!header) continue;
        const bool covers_other_parts = !name.starts_with("content-") && headers.view().get("content-range");
        if (covers_other_parts || !is_stale_digest(name, header->value(), body)) continue;
        sdk::metadata_block remaining;
        remaining.append_without(headers.view(), [name](std::string_view key) { return key == name; });
        headers = std::move(remaining);
        left_out.add(name, "it does not match the body");
    }
}

}  // namespace mqb::http
