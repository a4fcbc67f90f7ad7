#include "service.hpp"

#include "http_client/status.hpp"

#include <mqb/base/time_printer.hpp>
#include <mqb/base/url.hpp>
#include <mqb/sdk/base64.hpp>

#include <openssl/hmac.h>

namespace mqb::object_store::azure {

namespace {

http_client::client_options client_options_of(const aws::settings& source) {
    source.check_files();
    http_client::client_options options;
    options.ca_file = source.tls.ca_file;
    options.cert_file = source.tls.cert_file;
    options.key_file = source.tls.key_file;
    options.key_password = source.tls.cert_password;
    options.verifies_server = !source.tls.accept_invalid_certs;
    options.connect_timeout = std::chrono::milliseconds(source.connect_timeout_ms);
    return options;
}

std::string string_to_sign(const account& target, const aws::request& request, aws::parameters headers, std::size_t body_bytes) {
    if (body_bytes > 0) headers["content-length"] = std::to_string(body_bytes);
    std::string text = request.method + '\n';
    for (const char* const name : {"content-encoding", "content-language", "content-length", "content-md5", "content-type", "date",
                                   "if-modified-since", "if-match", "if-none-match", "if-unmodified-since", "range"})
        text += headers[name] + '\n';
    for (const auto& [name, value] : headers)
        if (name.starts_with("x-ms-")) text += sdk::join(name, ':', value, '\n');
    const std::string url = target.endpoint + base::percent_encoded(request.path, "/");
    text += sdk::join('/', target.name, base::split_url(url).target);
    for (const auto& [name, value] : request.query) text += sdk::join('\n', base::lower_case(name), ':', value);
    return text;
}

std::string shared_key(const account& target, const std::string& text) {
    std::array<std::uint8_t, 32> digest{};
    const int key_size = static_cast<int>(target.key.size());
    if (HMAC(EVP_sha256(), target.key.data(), key_size, sdk::bytes_of(text).data(), text.size(), digest.data(), nullptr) == nullptr)
        throw sdk::disconnected("cannot sign a request");
    std::string header = sdk::join("SharedKey ", target.name, ':');
    sdk::append_base64(header, sdk::view(sdk::byte_view(digest)));
    return header;
}

// The detail is kept only if it is about a time, because others repeat the signature.
std::string explanation_of(const pugi::xml_node& error) {
    const std::string_view detail = error.child_value("AuthenticationErrorDetail");
    const bool is_about_time =
        detail.starts_with("Request date") || detail.starts_with("Signature not valid in") || detail.starts_with("Signed expiry");
    const std::string_view message = is_about_time ? detail : error.child_value("Message");
    return message.empty() ? "" : sdk::join(": ", message.substr(0, message.find('\n')));
}

}  // namespace

service::service(account target, const aws::settings& options, aws::endpoint_state& state)
    : account_(std::move(target)), timeout_(options.request_timeout_ms), state_(state),
      transport_(client_options_of(options), state.is_interrupted) {
    if (options.tls.is_on() && !account_.endpoint.starts_with("https://"))
        throw sdk::bad_config("azure: the endpoint must begin with https://, because tls is set");
    if (account_.client) tokens_.emplace(*account_.client, client_options_of(options));
}

// Reconnecting reads the secrets again and fetches a new token.
sdk::status service::refused_login() const noexcept {
    return state_.waits_for_login() ? sdk::status::disconnected : sdk::status::bad_config;
}

std::string service::authorization(const aws::request& request, const aws::parameters& headers, std::size_t body_bytes) {
    if (!account_.key.empty()) return shared_key(account_, string_to_sign(account_, request, headers, body_bytes));
    if (!account_.token.empty()) return "Bearer " + account_.token;
    if (!tokens_) return {};
    try {
        return tokens_->authorization();
    } catch (const sdk::failure& error) {
        throw aws::service_error(error.answer == sdk::status::bad_config ? refused_login() : error.answer, error.what());
    }
}

std::string service::signed_url(std::string_view path, aws::parameters query) const {
    query.insert(account_.signature.begin(), account_.signature.end());
    return sdk::join(account_.endpoint, base::percent_encoded(path, "/"), query.empty() ? "" : "?", aws::encode_parameters(query));
}

service::call service::start(aws::request request, std::string subject) {
    constexpr std::size_t max_other_bytes = 64 << 20, slowest_bytes_per_ms = 64;
    auto exchange = std::make_shared<aws::transport::exchange>();
    exchange->body_owner = request.body;
    exchange->expected_bytes = request.expected_bytes;
    http_client::request& http = exchange->request;
    if (request.body) http.body = std::string_view(*request.body).substr(request.body_offset, request.body_size);

    aws::parameters headers = request.headers;
    headers.emplace("x-ms-version", "2021-12-02");
    headers.emplace("x-ms-date", base::http_date(std::time(nullptr)));
    headers.emplace("authorization", authorization(request, headers, http.body.size()));
    for (const auto& [name, value] : headers)
        if (!value.empty()) http.headers.text(name, value);

    http.method = request.method;
    http.url = signed_url(request.path, request.query);
    http.timeout = timeout_ + std::chrono::milliseconds((http.body.size() + request.expected_bytes) / slowest_bytes_per_ms);
    http.max_response_bytes = request.expected_bytes + max_other_bytes;
    transport_.start(exchange);
    return {std::move(request), std::move(subject), std::move(exchange)};
}

http_client::response service::finish(call pending) {
    constexpr int max_attempts = 4;
    for (int attempt = 1;; ++attempt) {
        transport_.wait(*pending.exchange);
        http_client::response& response = pending.exchange->response;
        const bool is_complete = response.failure == http_client::fault::none;
        if (is_complete && response.is_success()) {
            state_.has_logged_in = true;
            return std::move(response);
        }
        const bool may_pass = is_complete ? http_client::is_retryable_status(response.status) : attempt == 1;
        if (!may_pass || attempt == max_attempts) throw error_of(pending);
        std::this_thread::sleep_for(std::chrono::milliseconds(50 << attempt));
        pending = start(pending.request, pending.subject);
    }
}

aws::service_error service::error_of(const call& failed) const {
    const http_client::response& response = failed.exchange->response;
    std::string text = sdk::join(failed.subject, ": ", aws::authority_of(account_.endpoint));
    if (response.failure != http_client::fault::none) {
        return {response.has_certificate_error ? refused_login() : sdk::status::disconnected, sdk::join(text, ": ", response.error)};
    }
    pugi::xml_document document;
    document.load_buffer(response.body.data(), response.body.size());
    const pugi::xml_node error = document.child("Error");
    const std::string code(error.empty() ? aws::header_of(response, "x-ms-error-code") : error.child_value("Code"));
    const int status = response.status;
    sdk::append_as_utf8(sdk::join(" responded with status ", status, code.empty() ? "" : ", ", code, explanation_of(error)).substr(0, 400),
                        text);

    if (code == "AuthorizationPermissionMismatch" || code == "AuthorizationResourceTypeMismatch")
        return {sdk::status::bad_config, text, "AccessDenied", status};
    if (status == 401 || status == 403) return {refused_login(), text, code, status};
    // Another writer's commit to the same blob discards the blocks that this one has staged.
    if (status < 200 || code == "InvalidBlockList") return {sdk::status::disconnected, text, code, status};
    return {http_client::is_retryable_status(status) ? sdk::status::retry : sdk::status::bad_config, text, code, status};
}

}  // namespace mqb::object_store::azure
