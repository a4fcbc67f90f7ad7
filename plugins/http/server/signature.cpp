#include "server/signature.hpp"

#include "net/headers.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/broker/values.hpp>

#include <openssl/evp.h>

namespace mqb::http {

namespace {

// What a request says about its signature.
struct signature_claim {
    std::optional<std::string_view> timestamp;
    std::string signed_prefix;
    std::vector<std::string_view> signatures;  // several while a secret is being rotated
};

std::vector<std::string_view> values_after(std::string_view prefix, std::string_view list, char separator) {
    std::vector<std::string_view> values;
    while (!list.empty())
        if (const std::string_view element = net::pop_element(list, separator); element.starts_with(prefix))
            values.push_back(element.substr(prefix.size()));
    return values;
}

signature_claim claim_of(const hmac_settings& with, sdk::metadata_view headers) {
    const auto header = [&](std::string_view name) { return net::value_of(headers, name); };
    switch (with.scheme) {
        case signature_scheme::stripe: {
            const std::vector<std::string_view> times = values_after("t=", header("stripe-signature"), ',');
            const std::string_view time = times.empty() ? "" : times.front();
            return {time, sdk::join(time, '.'), values_after("v1=", header("stripe-signature"), ',')};
        }
        case signature_scheme::slack: {
            const std::string_view time = header("x-slack-request-timestamp");
            return {time, sdk::join("v0:", time, ':'), values_after("v0=", header("x-slack-signature"), ',')};
        }
        case signature_scheme::standard_webhooks: {
            const std::string family = header("webhook-signature").empty() ? "svix-" : "webhook-";
            const std::string_view time = header(family + "timestamp");
            return {time, sdk::join(header(family + "id"), '.', time, '.'), values_after("v1,", header(family + "signature"), ' ')};
        }
        case signature_scheme::body: break;
    }
    std::string_view value = header(with.header);
    if (value.starts_with(with.algorithm + '=')) value.remove_prefix(with.algorithm.size() + 1);
    return {std::nullopt, "", values_after("", value, ',')};
}

}  // namespace

signature_check::signature_check(hmac_settings with) : settings_(std::move(with)) {
    net::assign_lower_case(settings_.header, std::string(settings_.header));
    if (settings_.scheme == signature_scheme::body) return;
    if (settings_.header != "x-hub-signature-256" || settings_.algorithm != "sha256" || settings_.encoding != "hex")
        throw sdk::bad_config("hmac: header, algorithm and encoding apply only to the scheme `body`; remove them");
    if (settings_.scheme != signature_scheme::standard_webhooks) return;
    settings_.encoding = "base64";
    const std::string encoded = settings_.secret.substr(settings_.secret.starts_with("whsec_") ? 6 : 0);
    const std::optional<std::size_t> size = sdk::read_base64(settings_.secret.data(), encoded);
    if (size.value_or(0) == 0) throw sdk::bad_config("hmac.secret: the scheme standard_webhooks needs a base64 secret, such as whsec_…");
    settings_.secret.resize(*size);
}

std::string_view signature_check::verify(sdk::metadata_view headers, std::string_view body,
                                         std::chrono::system_clock::time_point now) const {
    const signature_claim claim = claim_of(settings_, headers);
    if (claim.signatures.empty()) return "The request has no signature";
    if (claim.timestamp) {
        const std::int64_t signed_at = sdk::broker::number_in<std::uint32_t>(*claim.timestamp).value_or(0);
        if (std::chrono::abs(now.time_since_epoch() - std::chrono::seconds(signed_at)) > std::chrono::milliseconds(settings_.tolerance_ms))
            return "The signature's timestamp is missing or outside the tolerance";
    }
    const std::string expected = sign(claim.signed_prefix, body);
    std::string lower;
    for (std::string_view given : claim.signatures) {
        if (settings_.encoding == "hex") net::assign_lower_case(lower, given), given = lower;
        if (net::equals_secret(given, expected)) return {};
    }
    return "The signature does not match";
}

std::string signature_check::sign(std::string_view prefix, std::string_view body) const {
    const sdk::byte_view secret = sdk::bytes_of(settings_.secret);
    const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
        EVP_PKEY_new_raw_private_key(EVP_PKEY_HMAC, nullptr, secret.data(), secret.size()), EVP_PKEY_free);
    const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
    std::array<std::uint8_t, EVP_MAX_MD_SIZE> digest{};
    std::size_t size = digest.size();
    if (!key || !context ||
        EVP_DigestSignInit(context.get(), nullptr, EVP_get_digestbyname(settings_.algorithm.c_str()), nullptr, key.get()) != 1 ||
        EVP_DigestSignUpdate(context.get(), prefix.data(), prefix.size()) != 1 ||
        EVP_DigestSignUpdate(context.get(), body.data(), body.size()) != 1 || EVP_DigestSignFinal(context.get(), digest.data(), &size) != 1)
        throw std::runtime_error("OpenSSL cannot compute the HMAC");
    const sdk::byte_view bytes(digest.data(), size);
    std::string text;
    if (settings_.encoding == "base64") return sdk::append_base64(text, sdk::view(bytes)), text;
    return base::to_hex(bytes);
}

}  // namespace mqb::http
