#include "config.hpp"

#include <mqb/sdk/utf8.hpp>

#include <algorithm>

namespace mqb::elasticsearch {

bool is_index_name(std::string_view name) noexcept {
    constexpr std::size_t max_bytes = 255;
    if (name.empty() || name.size() > max_bytes || name == "." || name == "..") return false;
    if (name.find_first_of("_-+") == 0 || name.find_first_of(R"(\/*?"<>|,#:)") != std::string_view::npos) return false;
    const auto is_forbidden = [](unsigned char byte) { return byte <= ' ' || (byte >= 'A' && byte <= 'Z'); };
    return std::ranges::none_of(name, is_forbidden) && sdk::is_utf8(name);
}

http_sink::server config::server() const {
    http_sink::server destination = http_sink::parse_servers(url);
    for (const std::string scheme : {"elasticsearch", "opensearch"}) {  // of a URI for `transfer`
        if (url.starts_with(scheme + "://")) destination.url.replace(0, scheme.size(), "http");
        if (url.starts_with(scheme + '+')) destination.url.erase(0, scheme.size() + 1);
    }
    if (api_key) destination.credentials.emplace("authorization", "ApiKey " + api_key.value());
    return destination;
}

void config::check(std::uint32_t) const {
    check_client(server());
    auth.check_with(*this, server());
    if (!index.has_tokens() && !is_index_name(index)) throw sdk::bad_config("index: ", index_name_rule);
    const std::pair<bool, std::string_view> errors[] = {
        {compression != codec::compression::none && compression != codec::compression::gzip, "compression: must be none or gzip"},
        {mirror && mode != action::index, "mirror: needs mode: index, because the other modes keep values that the source has removed"},
        {mirror && routing.has_tokens(),
         "mirror: cannot be combined with a template in routing, because a changed value would leave a stale document"},
        {mirror && !reject_statuses.empty(), "mirror: cannot be combined with reject_statuses, because a mirror has no dead letters"},
        {version_field.is_set() && mode != action::index, "version_field: needs mode: index"},
        {version_type && !version_field.is_set(), "version_type: needs version_field"},
        {pipeline && mode == action::update, "pipeline: needs mode: index or create, because the server does not run it on updates"},
        {operation.is_set() && format == changes::format::debezium, "operation: remove it, because a Debezium event names its operation"},
        {generate_ids && needs_document_ids(),
         "generate_ids: cannot be combined with key, version_field, operation, mirror, mode: update or on_delete: delete"},
    };
    for (const auto& [applies, text] : errors)
        if (applies) throw sdk::bad_config(text);
}

}  // namespace mqb::elasticsearch
