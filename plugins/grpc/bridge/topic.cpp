#include "bridge/topic.hpp"

#include "net/headers.hpp"
#include "net/listener_access.hpp"

namespace mqb::grpc::bridge {

std::string_view topic_name(std::string_view given) noexcept {
    const std::string_view trimmed = net::trim_spaces(given);
    return trimmed.empty() ? "default" : trimmed;
}

topic::topic(sdk::host_ref log, const config& settings, std::vector<std::string> durable_names)
    : host(log), name(topic_name(settings.topic)), timeout(settings.request_timeout()), subscribers(log, std::move(durable_names)),
      settings_(settings), secrets_(settings.secret_files, net::secret_watch::role::listener) {
    if (!settings.token && !settings.api_key && !settings.tls.ca_file) net::warn_of_open_address(log, settings.local());
}

bool topic::admits(const header_list& headers) const {
    const auto value_of = [&](std::string_view wanted) -> std::string_view {
        for (const auto& [key, value] : headers)
            if (net::equals_ignoring_case(key, wanted)) return value;
        return {};
    };
    if (secrets_.is_revoked()) return false;
    if (settings_.api_key && !net::equals_secret(value_of(settings_.api_key_name), settings_.api_key.value())) return false;
    return !settings_.token || net::is_authorized(value_of("authorization"), {"Bearer " + settings_.token.value()});
}

void topic::tick(std::chrono::steady_clock::time_point now) {
    const auto check = [](const config& candidate) { candidate.headers(); };
    secrets_.refresh(settings_, check, [this](std::string_view text) { host.warning(text); });
    subscribers.tick(now);
    on_tick(now);
}

}  // namespace mqb::grpc::bridge
