#include "token_provider.hpp"

#include "connection_string.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/broker/secrets.hpp>

#include <openssl/hmac.h>

namespace mqb::amqp1 {

namespace {

// The key is used as text, although it looks like base64.
std::string shared_access_signature(const connection_string& policy, const std::string& audience, std::int64_t expiry) {
    const std::string resource = base::percent_encoded(audience);
    const std::string content = sdk::join(resource, '\n', expiry);
    std::array<std::uint8_t, 32> digest{};
    const int key_size = static_cast<int>(policy.key.size());
    if (!HMAC(EVP_sha256(), policy.key.data(), key_size, sdk::bytes_of(content).data(), content.size(), digest.data(), nullptr))
        throw sdk::retry_later("cannot sign a token");
    std::string signature;
    sdk::append_base64(signature, sdk::view(sdk::byte_view(digest)));
    return sdk::join("SharedAccessSignature sr=", resource, "&sig=", base::percent_encoded(signature), "&se=", expiry,
                     "&skn=", base::percent_encoded(policy.key_name));
}

}  // namespace

void token_provider::refresh() {
    broker::reread_secrets(config_);
    login_ = config_.azure_login();
    const auto now = std::chrono::system_clock::now();
    const std::chrono::milliseconds lifetime(login_.token_lifetime_ms.value_or(3'600'000));
    if (now + lifetime / 2 >= signature_expiry_) signature_expiry_ = std::chrono::ceil<std::chrono::seconds>(now + lifetime);
    if (login_.oauth2) fetched_token_ = fetch();
}

std::string token_provider::token_for(const std::string& audience) const {
    if (!login_.connection_string) return login_.token.value_or(fetched_token_);
    const connection_string policy = connection_string::parse(*login_.connection_string);
    if (!policy.signature.empty()) return policy.signature;
    return shared_access_signature(policy, audience, signature_expiry_.time_since_epoch().count());
}

std::string token_provider::fetch() {
    if (!oauth2_) {
        http_client::client_options options;
        options.connect_timeout = std::chrono::milliseconds(config_.connect_timeout_ms);
        oauth2_.emplace(*login_.oauth2, options,
                        http_client::blocking_token_source::error_policy{.option = config_.oauth2 ? "oauth2" : "azure.oauth2"});
    }
    return oauth2_->token();
}

}  // namespace mqb::amqp1
