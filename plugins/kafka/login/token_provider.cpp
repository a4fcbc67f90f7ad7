#include "token_provider.hpp"

#include "msk_iam.hpp"

#include <mqb/sdk/broker/secrets.hpp>

#include <future>

namespace mqb::kafka {

namespace {

class file_provider final : public token_provider {
public:
    explicit file_provider(std::string path) : path_(std::move(path)) {}

    // Every error is retryable, because the program that writes the file may not have finished.
    std::string current() override {
        std::string token = broker::secrets_detail::read_secret(path_);
        token.erase(token.find_last_not_of(" \t\r\n") + 1);
        if (token.empty()) throw sdk::retry_later("token_file: '", path_, "' is empty");
        const auto is_token_character = [](char c) { return c > ' ' && c < 0x7f && c != '"'; };
        if (!std::ranges::all_of(token, is_token_character))
            throw sdk::retry_later("token_file: '", path_, "' must contain only the token, without \"Bearer\" or JSON around it");
        return token;
    }

private:
    const std::string path_;
};

// The HTTP client's thread uses the members only while current() waits for it.
class oauth2_provider final : public token_provider {
public:
    using outcome = http_client::token_result;

    explicit oauth2_provider(const config& settings)
        : config_(settings), source_(config_.oauth2.value(), std::chrono::milliseconds(config_.connect_timeout_ms),
                                     [this](const outcome& result) { finish(result); }),
          http_(http_options(config_)) {
        http_.open();
    }

    std::string current() override {
        if (has_failed_) broker::reread_secrets(config_);
        pending_ = std::promise<outcome>();
        std::future<outcome> future = pending_.get_future();
        http_.post([this] {
            try {
                source_.get(http_);
            } catch (const std::exception& failed) { finish({.error = failed.what()}); }
        });
        const outcome result = future.get();
        has_failed_ = result.authorization.empty();
        if (!has_failed_) return result.authorization.substr(std::string_view("Bearer ").size());
        if (result.is_refused) throw sdk::bad_config("oauth2: ", result.error);
        throw sdk::retry_later("oauth2: ", result.error, result.has_certificate_error ? "; check oauth2.ca_file" : "");
    }

private:
    static http_client::client_options http_options(const config& settings) {
        http_client::client_options options;
        options.ca_file = settings.oauth2.value().ca_file;
        options.connect_timeout = std::chrono::milliseconds(settings.connect_timeout_ms);
        return options;
    }

    void finish(const outcome& result) {
        std::promise<outcome> promise = std::move(pending_);  // the waiter may replace the member at once
        promise.set_value(result);
    }

    config config_;
    std::promise<outcome> pending_;
    http_client::token_source source_;
    http_client::client http_;
    bool has_failed_ = false;
};

}  // namespace

std::unique_ptr<token_provider> make_token_provider(sdk::host_ref host, const config& settings) {
    if (settings.oauth2) return std::make_unique<oauth2_provider>(settings);
    if (settings.msk_iam) return make_msk_iam_provider(host, settings);
    return std::make_unique<file_provider>(settings.token_file.value());
}

}  // namespace mqb::kafka
