#include "token_client.hpp"

#include "aws/profile.hpp"

namespace mqb::object_store::azure {

token_client::token_client(const application& client, const http_client::client_options& options)
    : assertion_file_(client.assertion_file),
      settings_{client.token_url, client.client_id, client.client_secret, "body", "https://storage.azure.com/.default", {}},
      source_(settings_, options.connect_timeout,
              [this](const http_client::token_result& result) { std::exchange(outcome_, {}).set_value(result); }),
      http_(options) {
    http_.open();
}

// The platform replaces the file before the token in it expires.
void token_client::read_assertion() {
    const std::optional<std::string> text = aws::read_small_file(assertion_file_);
    if (!text) throw sdk::bad_config("azure.federated_token_file: cannot read '", assertion_file_, "'");
    settings_.parameters["client_assertion_type"] = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer";
    settings_.parameters["client_assertion"] = *text;
}

// The timeout of the token request bounds the wait.
std::string token_client::authorization() {
    if (!assertion_file_.empty()) read_assertion();
    std::future<http_client::token_result> pending = outcome_.get_future();
    http_.post([this] {
        try {
            source_.get(http_);
        } catch (const std::exception& error) { std::exchange(outcome_, {}).set_value({.error = error.what()}); }
    });
    const http_client::token_result result = pending.get();
    if (!result.authorization.empty()) return result.authorization;
    if (result.is_refused) throw sdk::bad_config("azure: ", result.error, "; check tenant_id, client_id and the client's credential");
    if (result.has_certificate_error) throw sdk::bad_config("azure: ", result.error);
    throw sdk::disconnected("azure: ", result.error);
}

}  // namespace mqb::object_store::azure
