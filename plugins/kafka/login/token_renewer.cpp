#include "token_renewer.hpp"

namespace mqb::kafka {

token_renewer::token_renewer(sdk::host_ref host, const config& settings, rd_kafka_t* handle)
    : host_(host), handle_(handle), extensions_(settings.sasl_extensions), provider_(make_token_provider(host, settings)) {
    task_.start([this] { run(); });
}

void token_renewer::require_token() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return has_tried_; });
    if (failure_) throw sdk::failure(failure_.value());
}

void token_renewer::run() {
    constexpr std::chrono::seconds min_backoff{1}, max_backoff{10};
    std::chrono::seconds backoff{0};
    do {
        const std::optional<sdk::failure> failure = renew();
        backoff = failure ? std::clamp(2 * backoff, min_backoff, max_backoff) : std::chrono::seconds(0);
        const std::lock_guard lock(mutex_);
        // require_token() reports the first failure, and a single later one may be a file that is being replaced.
        if (failure && failure_) host_.warning("the login token could not be renewed: ", failure.value().what());
        failure_ = failure;
        has_tried_ = true;
        changed_.notify_all();
    } while (task_.pause(backoff.count() != 0 ? backoff : provider_->period()));
}

std::optional<sdk::failure> token_renewer::renew() {
    try {
        std::string token = provider_->current();
        if (token != installed_) install(token);
        installed_ = std::move(token);
        return {};
    } catch (const sdk::failure& failed) {
        return failed;  // with its status
    } catch (const std::exception& failed) { return sdk::retry_later(failed.what()); }
}

void token_renewer::install(const std::string& token) const {
    std::vector<const char*> extensions;
    for (const auto& [name, value] : extensions_) {
        extensions.push_back(name.c_str());
        extensions.push_back(value.c_str());
    }
    // The broker takes the expiry and the principal from the token. This expiry only schedules librdkafka's refresh event.
    const auto expiry = std::chrono::system_clock::now().time_since_epoch() + std::chrono::years(1);
    const auto expiry_ms = std::chrono::duration_cast<std::chrono::milliseconds>(expiry).count();
    char reason[512];
    const rd_kafka_resp_err_t error = rd_kafka_oauthbearer_set_token(handle_, token.c_str(), expiry_ms, "mqbridge", extensions.data(),
                                                                     extensions.size(), reason, sizeof reason);
    if (error) throw sdk::bad_config("sasl_extensions: ", std::string_view(reason));  // the providers have checked the token
}

}  // namespace mqb::kafka
