#include "authorizer.hpp"

namespace mqb::amqp1 {

authorizer::authorizer(sdk::host_ref host, connection& transport, token_provider& tokens)
    : host_(host), connection_(transport), tokens_(tokens), node_(transport, "$cbs", "cbs-" + broker::unique_name()) {}

authorizer::claim authorizer::authorize(const std::string& entity) {
    const std::string audience = sdk::join("sb://", connection_.host_name(), '/', entity);
    claim& token = claims_[audience];
    if (!token) token = std::make_shared<std::string>();
    token->clear();  // the server may have dropped it
    put_token(audience, *token);
    return token;
}

// After a failure the old token stays valid for a while. The server detaches the links when it expires.
void authorizer::renew() {
    if (!renewed_.is_due(renewal_interval())) return;
    std::erase_if(claims_, [](const auto& entry) { return entry.second.use_count() == 1; });
    try {
        tokens_.refresh();
        for (const auto& [audience, token] : claims_) put_token(audience, *token);
        is_failing_ = false;
    } catch (const sdk::failure& failure) {
        if (failure.answer == sdk::status::disconnected || !connection_.is_open()) throw;
        if (!std::exchange(is_failing_, true)) host_.warning("cannot renew the token: ", failure.what());
        renewed_.restart();
    }
}

void authorizer::put_token(const std::string& audience, std::string& presented) {
    std::string token = tokens_.token_for(audience);
    if (token.empty()) throw sdk::retry_later("azure.token: is empty");
    if (token == presented) return;
    const char* const type = token.starts_with("SharedAccessSignature ") ? "servicebus.windows.net:sastoken" : "jwt";
    const owned_message request = new_message();
    put_string_map(pn_message_properties(request.get()), {{"operation", "put-token"}, {"type", type}, {"name", audience}});
    put_string(pn_message_body(request.get()), token);
    const management_response response = node_.call(request);
    if (!response.is_success()) {
        const std::string reason =
            sdk::join(connection_.address(), " refused the token for ", broker::quoted(audience), ": ", response.text());
        if (response.status == 404 || response.status == 410) throw token_refusal(reason, {"amqp:not-found", response.text()});
        if (response.status < 400 || response.status > 403) throw sdk::retry_later(reason);
        throw token_refusal(reason, {"amqp:unauthorized-access", response.text()});
    }
    presented = std::move(token);
}

}  // namespace mqb::amqp1
