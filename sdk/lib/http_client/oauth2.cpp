#include "http_client/oauth2.hpp"

#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/broker/settings.hpp>

#include <algorithm>

namespace mqb::http_client {

namespace {

std::string form_encoded(const std::string& text) {
    const std::unique_ptr<char, decltype(&curl_free)> encoded(curl_easy_escape(nullptr, text.c_str(), 0), curl_free);
    if (!encoded) throw std::bad_alloc();
    return encoded.get();
}

bool is_printable(std::string_view text) {
    return !text.empty() && std::ranges::all_of(text, [](char c) { return c >= ' ' && c < 0x7f; });
}

}  // namespace

token_source::token_source(const oauth2_settings& settings, std::chrono::milliseconds timeout, result_callback on_token)
    : settings_(settings), on_token_(std::move(on_token)) {
    request.method = "POST";
    request.timeout = timeout;
    request.max_response_bytes = 1 << 20;
}

token_source::token_source(const oauth2_settings& settings, std::chrono::milliseconds timeout, callback on_token)
    : token_source(settings, timeout,
                   [on_token = std::move(on_token)](const token_result& result) { on_token(result.authorization, result.error); }) {}

void token_source::get(client& through) {
    if (!authorization_.empty() && clock::now() < renew_at_) return on_token_({.authorization = authorization_});
    if (is_running()) return;
    const std::string id = form_encoded(settings_.client_id), secret = form_encoded(settings_.client_secret);
    request.url = settings_.token_url;
    request.headers.clear();
    request.headers.text("content-type", "application/x-www-form-urlencoded").text("accept", "application/json");
    form_ = "grant_type=client_credentials";
    if (settings_.scope) form_ += "&scope=" + form_encoded(*settings_.scope);
    for (const auto& [name, value] : settings_.parameters) form_ += sdk::join('&', form_encoded(name), '=', form_encoded(value));
    if (settings_.client_auth == "body") {
        form_ += sdk::join("&client_id=", id);
        if (!secret.empty() || !settings_.parameters.contains("client_assertion")) form_ += "&client_secret=" + secret;
    } else {
        std::string basic = "Basic ";
        sdk::append_base64(basic, sdk::join(id, ':', secret));
        request.headers.text("authorization", basic);
    }
    request.body = form_;
    through.start(*this);
}

void token_source::invalidate(const std::string& authorization) {
    if (authorization == authorization_) authorization_.clear();
}

void token_source::on_done() {
    authorization_.clear();
    token_result result = read_response();
    if (!result.error.empty()) result.error.insert(0, "cannot get an OAuth2 token: ");
    on_token_(result);
}

// Of the body, only the error code is repeated, because the rest may contain credentials.
token_result token_source::read_response() {
    if (response.failure != fault::none) return {.error = response.error, .has_certificate_error = response.has_certificate_error};
    const bool is_refused = response.status == 400 || response.status == 401;  // RFC 6749, section 5.2
    sdk::json_value body;
    try {
        body = sdk::parse_json(response.body);
    } catch (const sdk::json_error&) {
        return {.error = sdk::join("status ", response.status, " with a body that is not JSON"), .is_refused = is_refused};
    }
    if (!response.is_success()) {
        const sdk::json_value* const code = body.find("error");
        const std::string detail = code != nullptr && is_printable(code->text) ? ": " + code->text.substr(0, 80) : "";
        return {.error = sdk::join("status ", response.status, detail),
                .is_refused = is_refused,
                .has_certificate_error = sdk::broker::is_certificate_error(detail)};
    }
    const sdk::json_value* const token = body.find("access_token");
    if (token == nullptr || !is_printable(token->text)) return {.error = "the response has no valid access_token"};
    const sdk::json_value* const expires_in = body.find("expires_in");
    const long seconds = expires_in != nullptr ? std::strtol(expires_in->text.c_str(), nullptr, 10) : 0;  // some servers send a string
    const std::chrono::milliseconds lifetime = std::chrono::seconds(seconds > 0 ? std::min(seconds, 86400L) : 3600);
    renew_at_ = clock::now() + lifetime - std::min<std::chrono::milliseconds>(lifetime / 2, std::chrono::minutes(1));
    authorization_ = "Bearer " + token->text;
    return {.authorization = authorization_};
}

}  // namespace mqb::http_client
