#include "server/access.hpp"

#include "net/headers.hpp"

namespace mqb::http {

access_check::access_check(config settings, std::function<void(std::string_view)> warn)
    : settings_(std::move(settings)), warn_(std::move(warn)), secrets_(settings_.secret_files, net::secret_watch::role::listener) {
    apply_settings();
}

bool access_check::refresh() {
    const auto check = [](const config& candidate) {
        candidate.check(MQB_SIDE_CONSUMER);
        if (candidate.hmac) (void)signature_check(*candidate.hmac);
    };
    if (!secrets_.refresh(settings_, check, warn_)) return false;
    apply_settings();
    return true;
}

bool access_check::authorizes(sdk::metadata_view headers) {
    if (!requires_authorization()) return true;
    const std::string_view authorization = net::value_of(headers, "authorization");
    const auto is_accepted = [&] { return !secrets_.is_revoked() && net::is_authorized(authorization, authorizations_); };
    if (is_accepted()) return true;
    refresh();
    return is_accepted();
}

std::string_view access_check::verify_signature(sdk::metadata_view headers, std::string_view body) {
    if (!signatures_) return {};
    if (secrets_.is_revoked()) refresh();
    if (secrets_.is_revoked()) return "The signature cannot be verified";
    const auto now = std::chrono::system_clock::now();
    const std::string_view reason = signatures_->verify(headers, body, now);
    if (reason.empty() || !refresh()) return reason;
    return signatures_->verify(headers, body, now);
}

void access_check::apply_settings() {
    authorizations_ = settings_.accepted_authorizations();
    if (settings_.hmac) signatures_ = signature_check(*settings_.hmac);
    response_headers_.clear();
    std::string lower;
    for (const auto& [name, value] : settings_.custom_headers) {
        net::assign_lower_case(lower, name);
        response_headers_.text(lower, value);
    }
}

}  // namespace mqb::http
